package io.millrace.storage.flush;

import io.millrace.host.Clock;
import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.storage.file.DurableNames;
import io.millrace.storage.file.Helpers;
import io.millrace.storage.file.PartitionMetadata;
import io.millrace.storage.health.DirectoryFailure;
import io.millrace.storage.health.DirectoryWork;
import io.millrace.storage.log.DeferredFlushes;
import io.millrace.storage.segment.Segment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Group commit for a log directory. One task flushes the logs with unflushed data, in rounds:
/// everything appended during one round becomes durable in the next. So the flush rate adapts to
/// the speed of the disk, and no append waits for an idle disk. Each log ensures that it is queued
/// only once. A writer that finds the flusher idle may run a round itself ([DeferredFlushes]).
///
/// The small flushes of a round go to the [Journal] together. For the others the segments are
/// forced in parallel, because a file system serves all waiting forces with one commit of its own
/// journal. While the disk has no space for the journal, small flushes force their segments too.
public final class Flusher {
  private static final Logger LOG = LoggerFactory.getLogger(Flusher.class);

  /// The maximum number of tasks that help to force the segments of a round. More gain nothing.
  private static final int MAX_HELPERS = 7;

  /// The maximum number of tasks that force segments whose data is already in the journal.
  private static final int MAX_SETTLING = 2;

  private final Disk disk;
  private final Clock clock;
  private final DurableNames names;
  private final DirectoryFailure failure;
  private final Optional<Journal> journal;
  private final FlushQueue queue = new FlushQueue();

  private final JournalThreshold threshold = new JournalThreshold();
  private final Helpers helpers;
  private final Tasks.Task task;

  /// Written by the task that has the turn.
  private volatile DirectoryWork work = DirectoryWork.NONE;

  /// Forces the segments that must be durable before the journal switches to its other file.
  private Helpers.@Nullable Work settling;

  /// @param journal empty if all flushes force the segments
  public Flusher(
      Host host, DurableNames names, DirectoryFailure failure, Optional<Journal> journal) {
    this.disk = host.disk();
    this.clock = host.clock();
    this.names = names;
    this.failure = failure;
    this.journal = journal;
    this.helpers = new Helpers(host.tasks(), "log-flusher-", failure::happen);
    this.task = host.tasks().startDedicated("log-flusher", this::run);
  }

  /// Queues a log to be flushed soon. May be called under the log's lock.
  void enqueue(FlushedLog log) {
    queue.put(log);
  }

  public DirectoryWork work() {
    return work;
  }

  private void run() throws InterruptedException {
    while (queue.awaitTurn()) {
      runRound();
    }
  }

  /// Takes the turn for a writer if no round is running or due. After a success, the writer has to
  /// call [#runRound].
  public boolean tryTakeTurn() {
    return queue.tryTakeTurn();
  }

  /// Flushes the queued logs, and ends the turn.
  public void runRound() {
    try {
      List<FlushedLog> logs = queue.takeAll();
      if (!logs.isEmpty()) {
        long begin = clock.nanos();
        flushAll(logs);
        work = work.plus(DirectoryWork.flushed(clock.nanos() - begin));
      }
    } finally {
      queue.endTurn();
    }
  }

  private void flushAll(List<FlushedLog> logs) {
    List<Flush> flushes = new ArrayList<>(logs.size());
    long roundBytes = 0;
    for (FlushedLog log : logs) {
      Flush flush = begin(log);
      if (flush != null) {
        flushes.add(flush);
        roundBytes += Math.max(0, flush.unflushed().sizeInBytes()); // negative after a roll
      }
    }
    List<Flush> small = new ArrayList<>(logs.size());
    List<Helpers.Job> others = new ArrayList<>();
    int room = journal.map(Journal::maxBytes).orElse(0);
    for (Flush flush : flushes) {
      if (flush.unflushed().isSmall(Math.min(room, threshold.bytesIn(roundBytes)))) {
        small.add(flush);
        room -= flush.unflushed().sizeInBytes();
      } else {
        others.add(() -> force(flush));
      }
    }
    if (!small.isEmpty() && tryEnsureJournalSpace()) {
      Helpers.Work forcing = helpers.begin(others, MAX_HELPERS);
      List<Helpers.Job> left = journal(small);
      forcing.finish();
      forceAll(left);
    } else {
      small.forEach(flush -> others.add(() -> force(flush)));
      forceAll(others);
    }
  }

  private void forceAll(List<Helpers.Job> jobs) {
    if (!jobs.isEmpty()) {
      helpers.begin(jobs, Math.min(jobs.size() - 1, MAX_HELPERS)).finish();
    }
  }

  private @Nullable Flush begin(FlushedLog log) {
    try {
      return log.beginFlush(false).map(unflushed -> new Flush(log, unflushed)).orElse(null);
    } catch (IOException e) {
      failure.happen(e);
      return null;
    }
  }

  /// Returns whether the journal has space. If its current file is full, switches to the other one,
  /// unless segments with data in that file are not forced yet.
  private boolean tryEnsureJournalSpace() {
    if (journal.isEmpty() || journal.get().hasSpace()) {
      return journal.isPresent();
    }
    if (settling != null && !settling.isDone()) {
      return false;
    }
    settle(journal.get().turn());
    return true;
  }

  private void settle(List<FlushedLog> logs) {
    queue.checkTurnTaken();
    if (settling != null && !settling.isDone()) {
      throw new IllegalStateException(
          "the journal overwrites a file whose segments are not forced");
    }
    List<Helpers.Job> jobs = new ArrayList<>();
    logs.forEach(log -> jobs.add(() -> flush(log)));
    settling = helpers.begin(jobs, MAX_SETTLING);
  }

  /// Erases the older half of the journal. Without this, records that retention or compaction has
  /// deleted would stay in the journal of a quiet node. Returns false if the caller must retry.
  public boolean eraseJournal() throws IOException {
    if (journal.isEmpty() || !journal.get().isUsed()) {
      return true;
    }
    if (!queue.tryTakeTurn()) {
      return false;
    }
    try {
      if (settling != null && !settling.isDone()) {
        return false;
      }
      // After a failed force, the journal holds the only durable copy.
      failure.throwIfHappened();
      settle(journal.get().eraseAndTurn());
      return true;
    } finally {
      queue.endTurn();
    }
  }

  /// Writes flushes to the journal. Returns force jobs for those that it did not accept.
  private List<Helpers.Job> journal(List<Flush> flushes) {
    List<Flush> written = List.of();
    long begin = clock.nanos();
    try {
      written = journal.orElseThrow().write(flushes);
      long nanos = clock.nanos() - begin;
      work = work.plus(DirectoryWork.journaled(nanos));
      int bytes = 0;
      for (Flush flush : written) {
        bytes += flush.unflushed().sizeInBytes();
        flush.log().endFlush(flush.unflushed(), false);
      }
      threshold.note(bytes, nanos);
    } catch (DiskFullException e) {
      LOG.debug("no space for the journal", e);
    } catch (IOException e) {
      failure.happen(e);
      return List.of();
    }
    List<Helpers.Job> left = new ArrayList<>();
    if (written.size() < flushes.size()) {
      for (Flush flush : flushes) {
        if (!written.contains(flush)) {
          left.add(() -> force(flush));
        }
      }
    }
    return left;
  }

  /// Forces the segments of a log, on the calling task.
  public void flush(FlushedLog log) throws IOException {
    Optional<Unflushed> begun = log.beginFlush(true);
    while (begun.isPresent() && !force(new Flush(log, begun.get()))) {
      begun = log.beginFlush(true);
    }
  }

  /// Returns false if segments were deleted or truncated meanwhile, so that others have to be
  /// forced.
  private boolean force(Flush flush) throws IOException {
    Unflushed unflushed = flush.unflushed();
    try {
      force(unflushed);
    } catch (IOException e) {
      if (flush.log().abandonFlush(unflushed)) {
        return false;
      }
      throw e;
    }
    flush.log().endFlush(unflushed, true);
    return true;
  }

  /// Forces the files first, then their names. The flush counts only when all of it is done.
  private void force(Unflushed unflushed) throws IOException {
    for (Segment segment : unflushed.segments()) {
      segment.force(segment != unflushed.end().segment());
    }
    if (unflushed.isDirectoryNew()) {
      PartitionMetadata.force(disk, unflushed.directory());
    }
    if (unflushed.hasNewFiles() || unflushed.isDirectoryNew()) {
      disk.forceDirectory(unflushed.directory());
    }
    if (unflushed.isDirectoryNew()) {
      names.force();
    }
  }

  /// Invalidates the journal entries of a log, because the log was truncated or its directory name
  /// is about to be reused. May be called under the log's lock.
  public void forget(Path log) throws IOException {
    if (journal.isPresent()) {
      journal.get().forget(log);
    }
  }

  /// Invalidates the journal entries for the segments of a log that begin below `offset`. These are
  /// durable and sealed, and about to be replaced.
  public void forgetBelow(Path log, long offset) throws IOException {
    if (journal.isPresent()) {
      journal.get().forgetBelow(log, offset);
    }
  }

  /// Flushes the queued logs, and stops.
  public void stop() throws IOException {
    queue.finish();
    task.joinOnClose();
    helpers.stop();
  }

  /// Deletes the journal. Call after all logs are closed and their segments forced.
  public void deleteJournal() throws IOException {
    if (journal.isPresent()) {
      journal.get().delete();
    }
  }
}
