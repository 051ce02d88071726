package io.millrace.quorum;

import io.millrace.host.Disk;
import io.millrace.host.Host;
import java.io.IOException;
import java.nio.file.Path;

/// The state of a directory whose node makes itself a voter of a running quorum. Until it is one,
/// the directory has a mark, and the node must not take the configured voters for the quorum's.

public final class Joining {
  static final String MARK = "joining";

  private Joining() {}

  /// Whether the node has never taken part in the quorum with this directory, so that the directory
  /// may be replaced.
  public static boolean isUnused(Host host, QuorumSettings settings) throws IOException {
    return !host.disk().exists(settings.directory())
        || !Founders.open(host, settings.directory(), settings.self().nodeId()).isComplete();
  }

  /// Creates the directory, in place of an unused one.
  ///
  /// @param settings without voters
  public static void begin(Host host, QuorumSettings settings) throws IOException {
    Disk disk = host.disk();
    Path discarded = settings.directory().resolveSibling(QuorumSettings.DIRECTORY + ".part");
    if (disk.exists(settings.directory())) {
      // Renamed first, because a half-deleted directory would count as damaged.
      if (disk.exists(discarded)) {
        QuorumDirectory.delete(disk, discarded);
      }
      disk.rename(settings.directory(), discarded);
    }
    QuorumDirectory.create(host, settings, null, true);
  }

  public static boolean isInProgress(Disk disk, Path directory) throws IOException {
    return disk.exists(directory.resolve(MARK));
  }

  public static void end(Disk disk, Path directory) throws IOException {
    disk.delete(directory.resolve(MARK));
    disk.forceDirectory(directory);
  }
}
