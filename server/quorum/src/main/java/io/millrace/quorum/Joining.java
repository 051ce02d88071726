package io.millrace.quorum;

import io.millrace.host.Disk;
import io.millrace.host.Host;
import java.io.IOException;
import java.nio.file.Path;

/// The state of a directory whose node makes itself a voter of a running quorum. Until it is one,
/// the directory has a mark, and the node must not take the configured voters for the quorum's.

public final class Joining {
  static final String MARK = "joining";
  private static final String REFUSED = "join-refused";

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

  /// Notes that the leader keeps refusing this node, and throws. A node that went on asking, also
  /// after a restart, would take the place of its namesake at that one's next restart.
  public static void giveUp(Disk disk, Path directory) throws IOException {
    disk.open(directory.resolve(REFUSED), Disk.OpenMode.CREATE_IF_MISSING).close();
    disk.forceDirectory(directory);
    checkNotRefused(disk, directory);
  }

  public static void checkNotRefused(Disk disk, Path directory) throws IOException {
    if (disk.exists(directory.resolve(REFUSED))) {
      throw new IOException(
          "the leader has refused this node as a voter, for the reason in this node's log. If another node has its id, give it a node.id of its own and an empty directory. To ask again, delete "
              + directory.resolve(REFUSED));
    }
  }

  public static void end(Disk disk, Path directory) throws IOException {
    disk.delete(directory.resolve(MARK));
    disk.forceDirectory(directory);
  }
}
