package io.millrace.storage.directory;

import io.millrace.host.Disk;
import io.millrace.storage.file.SmallFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The clean shutdown marker of a directory: a file with the broker epoch (KIP-966). It is removed
/// durably before anything else is written to the directory.
final class CleanShutdown {
  private static final Logger LOG = LoggerFactory.getLogger(CleanShutdown.class);

  static final String FILE = "millrace-clean-shutdown";

  /// Says that another directory of the node was offline at the last stop.
  private static final String OTHER_OFFLINE = "millrace-other-disk-offline";

  /// No epoch.
  static final long NONE = -1;

  private final Disk disk;
  private final Path directory;

  private volatile long lastEpoch = NONE;
  private volatile long closingEpoch = NONE;
  private volatile boolean wasOtherOffline;
  private volatile boolean wasUnclean;

  CleanShutdown(Disk disk, Path directory) {
    this.disk = disk;
    this.directory = directory;
  }

  /// Reads how the last process has stopped, and removes the marker.
  ///
  /// @param wasUsed whether any process has had logs in the directory
  void begin(boolean wasUsed) throws IOException {
    lastEpoch = take();
    closingEpoch = lastEpoch;
    wasOtherOffline = disk.exists(directory.resolve(OTHER_OFFLINE));
    wasUnclean = wasOtherOffline || (wasUsed && lastEpoch == NONE);
  }

  private long take() throws IOException {
    Path file = directory.resolve(FILE);
    Optional<String> text = SmallFile.readDispensable(disk, file);
    if (text.isEmpty()) {
      return NONE;
    }
    disk.delete(file);
    disk.forceDirectory(directory);
    String line = text.get().strip();
    try {
      return Long.parseLong(line.substring(line.indexOf('=') + 1));
    } catch (NumberFormatException e) {
      return NONE;
    }
  }

  /// The epoch of the marker that [#begin] has found; [#NONE] if there was no readable one.
  long lastEpoch() {
    return lastEpoch;
  }

  /// Whether the last process may have left records in a journal, here or in another directory.
  boolean wasUnclean() {
    return wasUnclean;
  }

  void closeUnder(long brokerEpoch) {
    closingEpoch = brokerEpoch;
  }

  /// Writes the marker. Does nothing without an epoch.
  void note() throws IOException {
    long epoch = closingEpoch;
    if (epoch != NONE) {
      SmallFile.replace(disk, directory.resolve(FILE), "broker.epoch=" + epoch + "\n");
    }
  }

  /// Records that another directory of the node is not closed cleanly, because it is offline.
  void noteOtherOffline() {
    try {
      SmallFile.replace(disk, directory.resolve(OTHER_OFFLINE), "");
    } catch (IOException e) {
      LOG.warn("Cannot note in {} that another disk is offline: {}", directory, e.getMessage());
    }
  }

  void forgetOtherOffline() throws IOException {
    if (wasOtherOffline) {
      disk.delete(directory.resolve(OTHER_OFFLINE));
    }
  }
}
