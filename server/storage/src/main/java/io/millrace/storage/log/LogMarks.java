package io.millrace.storage.log;

import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.storage.checkpoint.SwapMark;
import io.millrace.storage.file.LogNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The marker files of a log that no longer matches the last checkpoint: it was truncated
/// ([LogNames#BEING_TRUNCATED]), or segments were replaced ([SwapMark]). They stay until a
/// checkpoint reflects the change.
public final class LogMarks {
  private static final Logger LOG = LoggerFactory.getLogger(LogMarks.class);

  private LogMarks() {}

  /// Makes the next start scan the whole log. The caller forces the directory.
  static void requireScan(Disk disk, Path path) throws IOException {
    disk.open(path.resolve(LogNames.BEING_TRUNCATED), Disk.OpenMode.CREATE_IF_MISSING).close();
  }

  /// Writes a checkpoint, and removes the marks of the log in `path`. If there is no space for a
  /// checkpoint, a mark stays that makes the next start scan the whole log.
  public static void settle(LogHome home, Path path) throws IOException {
    Disk disk = home.host().disk();
    try {
      home.checkpoints().write();
    } catch (DiskFullException e) {
      LOG.debug("no space for a checkpoint with {}, whose mark stays", path, e);
      if (SwapMark.isIn(disk, path)) {
        SwapMark.distrustCheckpoint(disk, path);
      }
      home.checkpoints().noteMark(path);
      return;
    }
    disk.delete(path.resolve(LogNames.BEING_TRUNCATED));
    if (SwapMark.isIn(disk, path)) {
      SwapMark.remove(disk, path);
    }
    home.checkpoints().forgetMark(path);
  }

  /// Retries removing a leftover mark, if the log has one.
  public static void settleLate(PartitionLog log) throws IOException {
    if (log.home().checkpoints().hasMark(log.path())) {
      ReentrantLock reshaping = log.reshaping().lock();
      reshaping.lock();
      try {
        settle(log.home(), log.path());
      } finally {
        reshaping.unlock();
      }
    }
  }
}
