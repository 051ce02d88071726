package io.millrace.storage.directory;

import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.storage.log.LogHome;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Remembers that the controller has found a log directory older than it last saw it. The empty
/// file `millrace-rolled-back` keeps that across restarts, until every replica has acted on it.
final class RollbackMark {
  private static final Logger LOG = LoggerFactory.getLogger(RollbackMark.class);
  static final String FILE = "millrace-rolled-back";

  /// Says that the logs of deleted topics have their own marks. Later ones need none.
  private static final String PASSED_ON = FILE + ".marked";

  private final LogHome home;
  private final Disk disk;
  private final Path directory;
  private volatile boolean isSet;
  private volatile boolean hasFile;
  private volatile boolean isPassedOn;

  RollbackMark(LogHome home, Path directory) {
    this.home = home;
    this.disk = home.host().disk();
    this.directory = directory;
  }

  void load() throws IOException {
    hasFile = disk.exists(directory.resolve(FILE));
    isPassedOn = disk.exists(directory.resolve(PASSED_ON));
    isSet = hasFile;
  }

  /// Stays true until the process ends.
  boolean isSet() {
    return isSet;
  }

  boolean hasFile() {
    return hasFile;
  }

  /// Whether the logs of deleted topics have yet to be marked.
  boolean isDueInTrash() {
    return isSet && !isPassedOn;
  }

  void notePassedOn() throws IOException {
    isPassedOn = true;
    disk.open(directory.resolve(PASSED_ON), Disk.OpenMode.CREATE_IF_MISSING).close();
  }

  void set() {
    isPassedOn = false;
    isSet = true;
    try {
      disk.delete(directory.resolve(PASSED_ON));
      disk.open(directory.resolve(FILE), Disk.OpenMode.CREATE_IF_MISSING).close();
      hasFile = true;
      disk.forceDirectory(directory);
    } catch (DiskFullException e) {
      LOG.warn("Cannot note that {} was rolled back: {}", directory, e.getMessage());
    } catch (IOException e) {
      home.failure().happen(e);
    }
  }

  /// Deletes the file, after a checkpoint has made the changes of the logs durable.
  void deleteFile() {
    try {
      home.checkpoints().write();
      disk.delete(directory.resolve(FILE));
      hasFile = false;
      disk.delete(directory.resolve(PASSED_ON));
    } catch (DiskFullException e) {
      LOG.debug("No space for a checkpoint of {}", directory, e);
    } catch (IOException e) {
      home.failure().happen(e);
    }
  }
}
