package io.millrace.storage.directory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Deadline;
import io.millrace.host.DiskFullException;
import io.millrace.host.Host;
import io.millrace.storage.checkpoint.DirectoryCheckpoint;
import io.millrace.storage.flush.Journal;
import io.millrace.storage.flush.JournalPlace;
import io.millrace.storage.recovery.JournalReplay;
import io.millrace.storage.recovery.SegmentTails;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The writes to a log directory that must precede opening its logs: the identity of a new
/// directory, its [DataFormat], and the replay of the [Journal]. If the disk is full, they are
/// retried every second, and whenever a log is to be opened.
final class DirectoryPreparation {
  /// The backoff after a failed attempt. There may be thousands of logs to open.
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final Host host;
  private final Path directory;
  private final JournalPlace journal;
  private final MetaProperties meta;
  private final SegmentTails tails;
  private final List<Path> siblings;
  private final ReentrantLock lock = new ReentrantLock();

  /// Why the last attempt failed.
  @GuardedBy("lock")
  private @Nullable DiskFullException refusal;

  @GuardedBy("lock")
  private Deadline nextAttempt;

  /// Dropped after the replay, since it would hold much memory for the life of the process.
  @GuardedBy("lock")
  private DirectoryCheckpoint.Content checkpoint;

  private volatile boolean isDone;
  private volatile boolean isFormatMarked;
  private volatile boolean wasJournalDamaged;

  DirectoryPreparation(
      Host host,
      JournalPlace journal,
      MetaProperties meta,
      Optional<DirectoryCheckpoint.Content> checkpoint,
      List<Path> siblings) {
    this.siblings = siblings;
    this.host = host;
    this.journal = journal;
    this.directory = journal.logDirectory();
    this.meta = meta;
    this.checkpoint = checkpoint.orElse(DirectoryCheckpoint.Content.NONE);
    this.tails = new SegmentTails(host, directory, this.checkpoint.logs());
    this.nextAttempt = host.clock().deadlineIn(Duration.ZERO);
  }

  JournalPlace journal() {
    return journal;
  }

  SegmentTails tails() {
    return tails;
  }

  boolean wasJournalDamaged() {
    return wasJournalDamaged;
  }

  MetaProperties meta() {
    return meta;
  }

  /// Marks the directory with its format if there is space. A node that is upgraded on a full disk
  /// must start all the same, so that data can be deleted.
  void tryMarkFormat() throws IOException {
    if (!isFormatMarked) {
      try {
        DataFormat.mark(host.disk(), directory);
        isFormatMarked = true;
      } catch (DiskFullException e) {
        // Housekeeping tries again.
      }
    }
  }

  /// Performs the remaining writes. Throws a [DiskFullException] if there is no space for them.
  void finish() throws IOException {
    if (isDone) {
      return;
    }
    lock.lock();
    try {
      DiskFullException last = refusal;
      if (last != null && !host.clock().isPast(nextAttempt)) {
        throw new DiskFullException(String.valueOf(last.getMessage()), last);
      }
      if (!isDone) {
        attempt();
      }
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void attempt() throws IOException {
    try {
      meta.writeIfMissing(host.disk(), directory);
      tryMarkFormat();
      JournalReplay.Result replayed = JournalReplay.run(host, directory, checkpoint, siblings);
      wasJournalDamaged |= replayed.wasDamaged();
      tails.force(replayed.written());
      journal.prepare(host.disk());
      checkpoint = DirectoryCheckpoint.Content.NONE;
      refusal = null;
      isDone = true;
    } catch (DiskFullException e) {
      refusal = e;
      nextAttempt = host.clock().deadlineIn(PAUSE);
      throw e;
    }
  }
}
