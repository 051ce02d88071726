package io.millrace.storage.flush;

import io.millrace.host.Clock;
import io.millrace.host.DiskFullException;
import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.storage.file.DurableNames;
import io.millrace.storage.file.WriteBuffers;
import io.millrace.storage.health.DirectoryFailure;
import io.millrace.storage.health.DirectoryHealth;
import io.millrace.storage.health.DirectoryWork;
import io.millrace.storage.health.DiskReserve;
import io.millrace.storage.segment.WriteBehind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Group commit for a log directory, and the center of the path that a record takes to the disk:
///
/// 1. An append is validated and gets its offsets. It is copied to the memory of its segment
///    ([WriteBehind]), from where followers and consumers read it.
/// 2. The same task copies it into the open [Round] ([LogFlush]).
/// 3. The flusher closes that round, and writes it to the [Journal] with one write and one force.
///    Everything appended meanwhile is in the next round.
/// 4. The flush points of the round's logs advance, without their locks, and with them the high
///    watermarks and the acknowledgements.
/// 5. Within a second the bytes in memory are written to the segment, in one run per partition. The
///    segment is forced after each megabyte, so that no force has much to write.
/// 6. When a journal file is full, or after a minute, its segments are forced and it is released
///    for reuse ([JournalRecycling]).
///
/// A log that has a new file, or is busy ([DirectoryLoad]), skips steps 2 and 3: the
/// [SegmentForcer] forces its segment, so its bytes are written once.
///
/// The invariants:
///
/// - Every byte below a flush point is forced in its segment, or is in a live journal file together
///   with all bytes since the segment was last forced.
/// - Memory is freed only after its bytes are in the file. Whatever forces, seals or truncates a
///   segment writes them first.
/// - Neither direct IO nor a force takes bytes to the disk before the earlier bytes of their log.
/// - A truncation invalidates the log's journal entries, durably, before new bytes take their
///   place.
/// - A full disk delays steps 3, 5 and 6, and loses nothing. A failed force is never retried.
public final class Flusher {
  private static final Logger LOG = LoggerFactory.getLogger(Flusher.class);

  private final DurableNames names;
  private final Clock clock;
  private final DirectoryFailure failure;
  private final DiskReserve reserve;
  private final Optional<Journal> journal;
  private final @Nullable JournalRecycling recycling;
  private final @Nullable WriteBehind writeBehind;
  private final FlushQueue queue;
  private final SegmentForcer forcer;
  private final DirectoryLoad load;
  private final Tasks.Task task;
  private final AtomicReference<DirectoryWork> work = new AtomicReference<>(DirectoryWork.NONE);

  // Used by the task that has the turn.
  private final Wakeups wakeups = new Wakeups();
  private boolean isJournalFull;

  /// Starts the flusher. Without a journal, all flushes force the segments.
  public Flusher(
      Host host,
      DurableNames names,
      DirectoryHealth health,
      Optional<Journal> journal,
      WriteBuffers buffers,
      DirectoryLoad.Options options) {
    this.names = names;
    this.clock = host.clock();
    this.failure = health.failure();
    this.reserve = health.reserve();
    this.journal = journal;
    this.queue = new FlushQueue(() -> journal.orElseThrow().newFrame());
    this.forcer =
        new SegmentForcer(host, names, health, nanos -> count(DirectoryWork.flushed(nanos)));
    this.load = new DirectoryLoad(options, clock.nanos());
    this.recycling =
        journal.map(each -> new JournalRecycling(each, host, health, forcer::force)).orElse(null);
    this.writeBehind = journal.isPresent() ? new WriteBehind(host, buffers, health) : null;
    this.task = host.tasks().startDedicated("log-flusher", this::run);
  }

  FlushQueue queue() {
    return queue;
  }

  SegmentForcer forcer() {
    return forcer;
  }

  DirectoryLoad load() {
    return load;
  }

  /// The most that a log may put into a round at once; 0 without a journal.
  int maxEntryBytes() {
    return journal.isPresent() ? journal.get().maxEntryBytes() : 0;
  }

  public DirectoryWork work() {
    return Objects.requireNonNull(work.get());
  }

  private void count(DirectoryWork more) {
    work.accumulateAndGet(more, DirectoryWork::plus);
  }

  private void run() throws InterruptedException {
    while (queue.awaitTurn()) {
      runRound();
    }
  }

  /// Has the open round run soon, after appends that were left to a writer.
  public void wake() {
    queue.wake();
  }

  /// Takes the turn for a writer if no round is running. After a success, the writer has to call
  /// [#runRound].
  public boolean tryTakeTurn() {
    return queue.tryTakeTurn();
  }

  /// Runs the open round, and ends the turn.
  public void runRound() {
    try {
      Round round = queue.take();
      if (round != null) {
        run(round);
        round.clear();
      }
    } finally {
      queue.endTurn();
    }
  }

  private void run(Round round) {
    long begin = clock.nanos();
    round.waiting.forEach(log -> log.change(FlushSteps::resumeAfterRound));
    boolean isWritten = tryWrite(round);
    long written = clock.nanos();
    for (Flush flush : round.flushes) {
      if (!isWritten || flush.isDropped) {
        flush.log.change((log, segments) -> log.forceInstead(flush, segments));
      } else if (flush.term.advance(flush.end)) {
        flush.log.onFlushed(wakeups);
      }
    }
    wakeups.run();
    count(
        DirectoryWork.flushed(clock.nanos() - begin)
            .plus(DirectoryWork.journaled(written - begin)));
  }

  private boolean tryWrite(Round round) {
    try {
      if (!failure.hasHappened() && Objects.requireNonNull(recycling).tryEnsureSpace()) {
        reserve.noteAppended(journal.orElseThrow().write(round));
        if (isJournalFull) {
          isJournalFull = false;
          LOG.info("The journal in {} has space again", journalDirectory());
        }
        return true;
      }
    } catch (DiskFullException e) {
      if (!isJournalFull) {
        isJournalFull = true;
        LOG.warn(
            "No space for the journal in {}. Each partition is flushed by itself, which is slower. Free space soon: truncations use up what the journal has reserved",
            journalDirectory());
      }
    } catch (IOException e) {
      failure.happen(
          new IOException(
              "cannot write the journal in " + journalDirectory() + ": " + e.getMessage(), e));
    }
    return false;
  }

  private Path journalDirectory() {
    return journal.orElseThrow().directory();
  }

  /// The writer for appends that stay in memory; null without a journal.
  @Nullable WriteBehind writeBehind() {
    return writeBehind;
  }

  /// Retries what a full disk has interrupted. Called every second.
  public void retryStalled() {
    forcer.retryStalled();
    if (recycling != null) {
      recycling.retryStalled();
    }
  }

  /// See [JournalRecycling#tryErase].
  public boolean eraseJournal() throws IOException {
    return recycling == null || recycling.tryErase();
  }

  /// Forces the segments of a log, on the calling task.
  public void flush(FlushedLog log) throws IOException {
    forcer.force(log);
  }

  /// Whether a replay of the journal would write to a log.
  public boolean hasEntries(Path log) {
    return journal.isPresent() && journal.get().hasEntries(log);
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
    forcer.stop();
    if (recycling != null) {
      recycling.stop();
    }
    if (writeBehind != null) {
      writeBehind.stop();
    }
  }

  /// Deletes the journal. Call after all logs are closed and their segments forced.
  public void deleteJournal() throws IOException {
    if (journal.isPresent()) {
      journal.get().delete();
    }
  }

  public DurableNames names() {
    return names;
  }
}
