package io.millrace.storage.directory;

import io.millrace.host.Disk;
import io.millrace.storage.file.SmallFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/// The clean shutdown marker of a directory: a file with the broker epoch (KIP-966). It is removed
/// durably before anything else is written to the directory.
final class CleanShutdown {
  static final String FILE = "millrace-clean-shutdown";

  /// Says that another directory of the node was offline at the last stop.
  private static final String OTHER_OFFLINE = "millrace-other-disk-offline";

  /// No epoch.
  static final long NONE = -1;

  private CleanShutdown() {}

  /// Writes the mark. Does nothing without an epoch.
  static void note(Disk disk, Path directory, long brokerEpoch) throws IOException {
    if (brokerEpoch != NONE) {
      SmallFile.replace(disk, directory.resolve(FILE), "broker.epoch=" + brokerEpoch + "\n");
    }
  }

  /// Removes the mark. Returns its epoch, or [#NONE] if there was no readable mark.
  static long take(Disk disk, Path directory) throws IOException {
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

  static void noteOthers(Disk disk, Path directory, boolean isAnyOffline) throws IOException {
    if (isAnyOffline) {
      SmallFile.replace(disk, directory.resolve(OTHER_OFFLINE), "");
    } else {
      disk.delete(directory.resolve(OTHER_OFFLINE));
    }
  }

  static boolean wasOtherOffline(Disk disk, Path directory) throws IOException {
    return disk.exists(directory.resolve(OTHER_OFFLINE));
  }
}
