package io.millrace.metadata;

import io.millrace.protocol.OwnField;
import io.millrace.protocol.RawTaggedField;
import io.millrace.protocol.Uuid;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What a broker reports of its disks for balancing. It is not stored.
///
/// @param largest the sizes in bytes of its largest replicas; the others count as empty
public record DiskUse(long totalBytes, long usedBytes, Map<Replica, Long> largest) {
  public static final DiskUse UNKNOWN = new DiskUse(0, 0, Map.of());
  public static final int MAX_REPLICAS = 1_000;

  private static final int HEADER_BYTES = 8 + 8;
  private static final int REPLICA_BYTES = 16 + 4 + 8;

  public record Replica(Uuid topicId, int partition) {}

  /// -1 if unknown.
  public int percent() {
    return totalBytes <= 0 ? -1 : (int) (100.0 * usedBytes / totalBytes);
  }

  /// The tagged field [OwnField#DISK_USE].
  public List<RawTaggedField> toFields() {
    ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + largest.size() * REPLICA_BYTES);
    bytes.putLong(totalBytes).putLong(usedBytes);
    largest.forEach(
        (replica, size) ->
            bytes
                .putLong(replica.topicId.mostSignificantBits())
                .putLong(replica.topicId.leastSignificantBits())
                .putInt(replica.partition)
                .putLong(size));
    return OwnField.DISK_USE.of(bytes.flip());
  }

  public static Optional<DiskUse> in(List<RawTaggedField> fields) {
    ByteBuffer bytes = OwnField.DISK_USE.bytesIn(fields);
    if (bytes.remaining() < HEADER_BYTES) {
      return Optional.empty();
    }
    long total = bytes.getLong();
    long used = bytes.getLong();
    Map<Replica, Long> largest = new LinkedHashMap<>();
    while (bytes.remaining() >= REPLICA_BYTES && largest.size() < MAX_REPLICAS) {
      largest.put(
          new Replica(new Uuid(bytes.getLong(), bytes.getLong()), bytes.getInt()), bytes.getLong());
    }
    return Optional.of(new DiskUse(total, used, largest));
  }
}
