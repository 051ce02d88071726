package io.millrace.metadata;

import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.DirectorySpace;
import io.millrace.protocol.message.ReplicaSize;
import io.millrace.protocol.message.ReportedDiskUse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// What a broker reports of its disks for balancing. It is not stored.
///
/// @param largest the sizes in bytes of its largest replicas; the others count as empty
/// @param spaces that of each online directory; empty if its version reports only the sums
public record DiskUse(
    long totalBytes, long usedBytes, Map<Replica, Long> largest, List<DirectorySpace> spaces) {
  public static final DiskUse UNKNOWN = new DiskUse(0, 0, Map.of(), List.of());
  public static final int MAX_REPLICAS = 1_000;

  public record Replica(Uuid topicId, int partition) {}

  /// -1 if unknown.
  public int percent() {
    return totalBytes <= 0 ? -1 : (int) (100.0 * usedBytes / totalBytes);
  }

  /// Whether replicas that are not among the largest may be large too.
  public boolean isTruncated() {
    return largest.size() >= MAX_REPLICAS;
  }

  public ReportedDiskUse toMessage() {
    List<ReplicaSize> sizes = new ArrayList<>();
    largest.forEach(
        (replica, size) -> sizes.add(new ReplicaSize(replica.topicId, replica.partition, size)));
    return new ReportedDiskUse(totalBytes, usedBytes, sizes);
  }

  public static DiskUse of(ReportedDiskUse reported, List<DirectorySpace> spaces) {
    Map<Replica, Long> largest = new LinkedHashMap<>();
    reported.largest().stream()
        .limit(MAX_REPLICAS)
        .forEach(each -> largest.put(new Replica(each.topicId(), each.partition()), each.bytes()));
    return new DiskUse(reported.totalBytes(), reported.usedBytes(), largest, spaces);
  }
}
