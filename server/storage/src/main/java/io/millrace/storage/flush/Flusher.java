package io.millrace.storage.flush;

import io.millrace.host.Clock;
import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.storage.file.DurableNames;
import io.millrace.storage.file.Helpers;
import io.millrace.storage.file.PartitionMetadata;
import io.millrace.storage.file.WriteBuffers;
import io.millrace.storage.health.DirectoryFailure;
import io.millrace.storage.health.DirectoryHealth;
import io.millrace.storage.health.DirectoryWork;
import io.millrace.storage.health.DiskReserve;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.WriteBehind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Group commit for a log directory, and the center of the path that a record takes to the disk:
///
/// 1. An append is validated and gets its offsets. A small one is copied to the memory of its
///    segment ([WriteBehind]), from where followers and consumers read it. A large one is written
///    to the file.
/// 2. The log is queued here, once. A round flushes all queued logs, so everything appended during
///    one round becomes durable in the next. A writer that finds the flusher idle runs the round.
/// 3. The small flushes of a round go to the [Journal] with one write and one force. For the others
///    the segments are forced in parallel, so their bytes are written only once.
/// 4. The log's flush point advances, and with it the high watermark and the acknowledgements.
/// 5. Within a second the bytes in memory are written to the segment, in one run per partition.
/// 6. When a journal file is full, or after a minute, its segments are forced and it is released
///    for reuse ([JournalRecycling]).
///
/// The invariants:
///
/// - Every byte below a flush point is forced in its segment, or is in a live journal file together
///   with all bytes since the segment was last forced.
/// - Memory is freed only after its bytes are in the file. Whatever forces, seals or truncates a
///   segment writes them first.
/// - A truncation invalidates the log's journal entries, durably, before new bytes take their
///   place.
/// - A full disk delays steps 3, 5 and 6, and loses nothing. A failed force is never retried.
public final class Flusher {
  private static final Logger LOG = LoggerFactory.getLogger(Flusher.class);

  /// The maximum number of tasks that help to force the segments of a round. More gain nothing.
  private static final int MAX_HELPERS = 7;

  private final Disk disk;
  private final Clock clock;
  private final DurableNames names;
  private final DirectoryFailure failure;
  private final DiskReserve reserve;
  private final Optional<Journal> journal;
  private final @Nullable JournalRecycling recycling;
  private final @Nullable WriteBehind writeBehind;
  private final FlushQueue queue = new FlushQueue();

  private final JournalThreshold threshold = new JournalThreshold();
  private final Helpers helpers;
  private final Tasks.Task task;

  /// Written by the task that has the turn.
  private volatile DirectoryWork work = DirectoryWork.NONE;

  /// The logs whose flush failed because the disk is full.
  private final Queue<FlushedLog> stalled = new ConcurrentLinkedQueue<>();

  /// Starts the flusher. Without a journal, all flushes force the segments.
  public Flusher(
      Host host,
      DurableNames names,
      DirectoryHealth health,
      Optional<Journal> journal,
      WriteBuffers buffers) {
    this.disk = host.disk();
    this.clock = host.clock();
    this.names = names;
    this.failure = health.failure();
    this.reserve = health.reserve();
    this.recycling =
        journal
            .map(each -> new JournalRecycling(each, host.tasks(), health, this::flush))
            .orElse(null);
    this.writeBehind = journal.isPresent() ? new WriteBehind(host, buffers, health) : null;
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
    List<Flush> large = new ArrayList<>();
    int maxBytes =
        Math.min(journal.map(Journal::maxBytes).orElse(0), threshold.bytesIn(roundBytes));
    for (Flush flush : flushes) {
      (flush.unflushed().isSmall(maxBytes) ? small : large).add(flush);
    }
    if (small.isEmpty() || recycling == null) {
      forceAll(flushes);
    } else if (large.isEmpty()) {
      forceAll(journal(small, recycling));
    } else {
      Helpers.Work forcing = helpers.begin(jobs(large), MAX_HELPERS);
      List<Flush> left = journal(small, recycling);
      forcing.finish();
      forceAll(left);
    }
  }

  private List<Helpers.Job> jobs(List<Flush> flushes) {
    List<Helpers.Job> jobs = new ArrayList<>(flushes.size());
    for (Flush flush : flushes) {
      jobs.add(
          () -> {
            try {
              force(flush);
            } catch (DiskFullException e) {
              stalled.add(flush.log());
            }
          });
    }
    return jobs;
  }

  private void forceAll(List<Flush> flushes) {
    if (!flushes.isEmpty()) {
      helpers.begin(jobs(flushes), Math.min(flushes.size() - 1, MAX_HELPERS)).finish();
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

  /// The writer for appends that stay in memory; null without a journal.
  @Nullable WriteBehind writeBehind() {
    return writeBehind;
  }

  /// Retries what a full disk has interrupted. Called every second.
  public void retryStalled() {
    for (int count = stalled.size(); count > 0; count--) {
      queue.put(stalled.remove());
    }
    if (recycling != null) {
      recycling.retryStalled();
    }
  }

  /// See [JournalRecycling#tryErase].
  public boolean eraseJournal() throws IOException {
    return recycling == null || recycling.tryErase();
  }

  /// Writes flushes to the journal, in as many frames as they need. Returns those that it has not
  /// taken.
  private List<Flush> journal(List<Flush> flushes, JournalRecycling space) {
    List<Flush> left = flushes;
    try {
      while (!left.isEmpty() && space.tryEnsureSpace()) {
        List<Flush> written = writeFrame(left);
        if (written.isEmpty()) {
          break;
        }
        left = without(left, written);
      }
    } catch (DiskFullException e) {
      LOG.debug("no space for the journal", e);
    } catch (IOException e) {
      failure.happen(e);
      return List.of();
    }
    return left;
  }

  private List<Flush> writeFrame(List<Flush> flushes) throws IOException {
    long begin = clock.nanos();
    List<Flush> written = journal.orElseThrow().write(flushes);
    long nanos = clock.nanos() - begin;
    work = work.plus(DirectoryWork.journaled(nanos));
    int bytes = 0;
    for (Flush flush : written) {
      bytes += flush.unflushed().sizeInBytes();
      flush.log().endFlush(flush.unflushed(), false);
    }
    threshold.note(bytes, nanos);
    return written;
  }

  /// `some` are elements of `all`, in the same order.
  @SuppressWarnings("ReferenceEquality")
  private static List<Flush> without(List<Flush> all, List<Flush> some) {
    if (some.size() == all.size()) {
      return List.of();
    }
    List<Flush> rest = new ArrayList<>();
    int next = 0;
    for (Flush flush : all) {
      if (next < some.size() && some.get(next) == flush) {
        next++;
      } else {
        rest.add(flush);
      }
    }
    return rest;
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
      unflushed.end().segment().file().drain();
    } catch (DiskFullException e) {
      var _ = reserve.refuse(e);
      throw e;
    }
    // After a failure the tail may have been dropped instead of written.
    failure.throwIfHappened();
    try {
      force(unflushed);
    } catch (IOException e) {
      if (flush.log().abandonFlush(unflushed)) {
        return false;
      }
      // A force that has failed must not be retried, even if the reason is a full disk.
      throw e instanceof DiskFullException ? failure.happen(e) : e;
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
}
