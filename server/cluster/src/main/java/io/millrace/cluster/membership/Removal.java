package io.millrace.cluster.membership;

import io.millrace.config.BrokerConfig;
import io.millrace.host.Disk;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.ImageListener;
import io.millrace.protocol.BrokerMode;
import io.millrace.protocol.Uuid;
import io.millrace.storage.file.SmallFile;
import io.millrace.storage.health.LogDirectoryException;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stops a broker that an operator has removed, and keeps it from starting again. Otherwise a
/// supervisor would restart it, and it would join as a new broker and get replicas.

public final class Removal implements ImageListener {
  private static final Logger LOG = LoggerFactory.getLogger(Removal.class);
  private static final String FILE = "millrace-removed";

  /// The other voters refuse an initial voter whose directory is new.
  static final String VOTER_ADVICE =
      "A former voter then needs controller.quorum.bootstrap.servers instead of controller.quorum.voters, and 'millrace cluster add-voter'";

  private final Disk disk;
  private final Path directory;
  private final int brokerId;
  private final Uuid incarnation;
  private final Runnable stop;
  private boolean isNoticed;

  /// @param stop asks the owner of the node to stop it; must not block
  public Removal(Disk disk, BrokerConfig config, Uuid incarnation, Runnable stop) {
    this.disk = disk;
    this.directory = config.storage().metadataDirectory();
    this.brokerId = config.node().id();
    this.incarnation = incarnation;
    this.stop = stop;
  }

  /// Throws [LogDirectoryException] if the directory belongs to a removed node.
  static void refuse(Disk disk, Path directory) throws IOException {
    if (disk.exists(directory.resolve(FILE))) {
      throw new LogDirectoryException(
          "this node was removed from its cluster, and %s holds no records of existing topics. Do not start it again, or empty that directory to add it as a new node once 'millrace cluster remove' has finished. %s"
              .formatted(directory, VOTER_ADVICE));
    }
  }

  @Override
  public void onImage(ImageDelta delta) {
    // The log may also tell of an earlier broker with this id.
    boolean isRemoved =
        delta
            .after()
            .broker(brokerId)
            .filter(
                self ->
                    self.mode() == BrokerMode.REMOVED && self.incarnationId().equals(incarnation))
            .isPresent();
    if (!isRemoved || isNoticed) {
      return;
    }
    isNoticed = true;
    LOG.info("This node was removed from the cluster, and stops");
    try {
      SmallFile.replace(
          disk, directory.resolve(FILE), "Node " + brokerId + " was removed from its cluster.\n");
    } catch (IOException e) {
      LOG.warn(
          "Cannot mark {} as removed. Do not start this node again: {}", directory, e.getMessage());
    }
    stop.run();
  }
}
