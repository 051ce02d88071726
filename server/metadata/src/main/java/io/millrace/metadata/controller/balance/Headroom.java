package io.millrace.metadata.controller.balance;

import io.millrace.metadata.DiskUse;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.DirectorySpace;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The space that moves may still take on each disk of one broker. The rest is for new records: a
/// broker that reaches its reserve purges deleted topics, and then refuses producers.
///
/// Space that a move frees counts only once it is reported, because the move may end last.
final class Headroom {
  /// Moves fill a disk up to here, unless `balancer.disk.percent` is higher.
  static final int MAX_PERCENT = 90;

  /// Deleted topics are purged below one and a half reserves.
  private static final int RESERVES = 2;

  /// Empty if the broker has reported nothing.
  private final Collection<FileSystem> disks;

  private final Map<Uuid, FileSystem> byDirectory = new HashMap<>();

  private final int maxPercent;

  private static final class FileSystem {
    /// That of its first directory.
    final DirectorySpace space;

    long usableBytes;

    FileSystem(DirectorySpace space) {
      this.space = space;
      this.usableBytes = space.usableBytes();
    }

    boolean keepsReserve(long bytes) {
      return usableBytes - bytes >= RESERVES * space.reserveBytes();
    }

    double percentWith(long bytes) {
      return 100.0 * (space.totalBytes() - usableBytes + bytes) / space.totalBytes();
    }
  }

  Headroom(DiskUse use, int diskPercent) {
    List<DirectorySpace> spaces =
        use.spaces().isEmpty()
            ? List.of(
                new DirectorySpace(
                    Uuid.ZERO, use.totalBytes(), use.totalBytes() - use.usedBytes(), 0, 0))
            : use.spaces();
    Map<Integer, FileSystem> byNumber = new TreeMap<>();
    for (DirectorySpace each : spaces) {
      if (each.totalBytes() > 0) {
        byDirectory.put(
            each.directory(),
            byNumber.computeIfAbsent(each.fileSystem(), _ -> new FileSystem(each)));
      }
    }
    this.disks = byNumber.values();
    this.maxPercent = Math.max(MAX_PERCENT, diskPercent);
  }

  /// The directories that have too little space for any move. Their brokers stop the copies.
  static Stream<Uuid> exhausted(DiskUse use) {
    return use.spaces().stream()
        .filter(each -> each.totalBytes() > 0 && !new FileSystem(each).keepsReserve(0))
        .map(DirectorySpace::directory);
  }

  /// Whether one of the disks has room for a replica of this size.
  boolean fits(long bytes) {
    return disks.isEmpty() || emptiestFor(bytes).isPresent();
  }

  /// Whether a replica that is too small to be reported fits. Only the reserve stops it, so a
  /// cluster on disks that other programs have filled can still be drained.
  boolean fitsSmall() {
    return disks.isEmpty() || disks.stream().anyMatch(each -> each.keepsReserve(0));
  }

  /// Takes the space on the emptiest disk that has room. Returns its directory if there was a
  /// choice.
  Optional<Uuid> take(long bytes) {
    Optional<Uuid> chosen = emptiestFor(bytes).map(each -> each.space.directory());
    chosen.ifPresent(directory -> take(directory, bytes));
    return chosen.filter(_ -> disks.size() > 1);
  }

  /// Takes the space for a replica that has its directory already.
  void take(Uuid directory, long bytes) {
    disks.stream()
        .filter(each -> disks.size() == 1 || each.equals(byDirectory.get(directory)))
        .forEach(each -> each.usableBytes -= bytes);
  }

  private Optional<FileSystem> emptiestFor(long bytes) {
    return disks.stream()
        .filter(each -> each.keepsReserve(bytes) && each.percentWith(bytes) <= maxPercent)
        .min(Comparator.comparingDouble(each -> each.percentWith(bytes)));
  }
}
