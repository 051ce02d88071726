package io.millrace.cluster.membership;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Disk;
import io.millrace.metadata.DiskUse;
import io.millrace.protocol.message.DirectorySpace;
import io.millrace.storage.directory.LogDirectories;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.health.DiskReserve;
import io.millrace.storage.log.PartitionLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Adds the use of this broker's disks to a heartbeat now and then, for the balancer. Nothing here
/// touches a disk, which may hang.
final class DiskUseReports {
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  /// A smaller replica costs next to nothing to move.
  private static final long MIN_BYTES = 1 << 20;

  private final LogDirectories directories;
  private final Clock clock;
  private Deadline due;

  DiskUseReports(LogDirectories directories, Clock clock) {
    this.directories = directories;
    this.clock = clock;
    this.due = clock.deadlineIn(Duration.ZERO);
  }

  /// Returns a report if one is due.
  Optional<DiskUse> next() {
    if (!clock.isPast(due)) {
      return Optional.empty();
    }

    long total = 0;
    long used = 0;
    List<Map.Entry<DiskUse.Replica, Long>> sizes = new ArrayList<>();
    List<DirectorySpace> spaces = new ArrayList<>();
    List<String> fileSystems = new ArrayList<>();
    for (LogDirectory directory : directories.online()) {
      DiskReserve reserve = directory.home().reserve();
      Disk.Space space = reserve.space();
      String fileSystem = reserve.fileSystem();
      if (!fileSystems.contains(fileSystem)) {
        fileSystems.add(fileSystem);
        total += space.totalBytes();
        used += space.totalBytes() - space.usableBytes();
      }
      spaces.add(
          new DirectorySpace(
              directory.directoryId(),
              space.totalBytes(),
              space.usableBytes(),
              reserve.sizeInBytes(),
              fileSystems.indexOf(fileSystem)));
      for (PartitionLog log : directory.logs()) {
        long size = log.sizeInBytes();
        if (size >= MIN_BYTES) {
          sizes.add(
              Map.entry(new DiskUse.Replica(log.topicId(), log.partition().partition()), size));
        }
      }
    }
    if (total == 0) {
      return Optional.empty(); // no disk has been checked yet
    }
    due = clock.deadlineIn(INTERVAL);
    sizes.sort(Map.Entry.<DiskUse.Replica, Long>comparingByValue().reversed());
    Map<DiskUse.Replica, Long> largest = new LinkedHashMap<>();
    sizes.stream()
        .limit(DiskUse.MAX_REPLICAS)
        .forEach(each -> largest.put(each.getKey(), each.getValue()));
    return Optional.of(new DiskUse(total, used, largest, spaces));
  }
}
