package io.millrace.storage.directory;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.DiskFullException;
import io.millrace.host.Periodic;
import io.millrace.protocol.TopicPartition;
import io.millrace.storage.health.LogDirectoryFailedException;
import io.millrace.storage.log.LogDirectoryOptions;
import io.millrace.storage.log.LogHome;
import io.millrace.storage.log.LogMarks;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.segment.Segment;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The background job of a log directory: checkpoints, retention, removal of deleted files,
/// `flush.ms`, expiry of producers, and closing idle files. It also checks the free space, and
/// retries writes that found the disk full, including the startup writes.
final class Housekeeping {
  private static final Logger LOG = LoggerFactory.getLogger(Housekeeping.class);

  /// The precision of all times below, and of `flush.ms` and `file.delete.delay.ms`.
  private static final Duration TICK = Duration.ofSeconds(1);

  private static final Duration KAFKA_CHECKPOINT_INTERVAL = Duration.ofMinutes(1);
  private static final Duration IDLE_FILE_INTERVAL = Duration.ofMinutes(1);

  private static final Duration FIRST_RETENTION_CHECK = Duration.ofSeconds(30);

  private static final Duration JOURNAL_INTERVAL = Duration.ofMinutes(1);
  private static final int LOGS_PER_CHECKPOINT_INTERVAL = 25_000;

  /// How long [EarlyRetention] waits for deleted topics to go first, which needs the controller.
  private static final int TICKS_FOR_DELETED_TOPICS = 10;

  private final LogHome home;
  private final Clock clock;
  private final Path path;
  private final DirectoryPreparation preparation;
  private final LogDirectoryOptions options;
  private final DeletedLogs deleted;
  private final Supplier<List<PartitionLog>> logs;

  /// Those of the logs to which retention applies.
  private final Supplier<List<PartitionLog>> tended;

  private final Function<TopicPartition, Optional<PartitionLog>> byPartition;
  private final Periodic task;

  private Deadline checkpointDue;
  private Deadline kafkaCheckpointDue;
  private Deadline retentionDue;
  private Deadline idleFilesDue;
  private Deadline journalDue;
  private Deadline expiryDue;

  /// The consecutive ticks at which the disk was short of space.
  private int shortTicks;

  Housekeeping(
      LogHome home,
      Path path,
      DirectoryPreparation preparation,
      LogDirectoryOptions options,
      DeletedLogs deleted,
      Supplier<List<PartitionLog>> logs,
      Supplier<List<PartitionLog>> tended,
      Function<TopicPartition, Optional<PartitionLog>> byPartition) {
    this.home = home;
    this.clock = home.host().clock();
    this.path = path;
    this.preparation = preparation;
    this.options = options;
    this.deleted = deleted;
    this.logs = logs;
    this.tended = tended;
    this.byPartition = byPartition;
    this.task = new Periodic(home.host(), "log-housekeeping");
    this.checkpointDue = clock.deadlineIn(options.checkpointInterval());
    this.kafkaCheckpointDue = clock.deadlineIn(KAFKA_CHECKPOINT_INTERVAL);
    this.retentionDue = clock.deadlineIn(options.retentionCheckInterval());
    this.journalDue = clock.deadlineIn(JOURNAL_INTERVAL);
    this.idleFilesDue = clock.deadlineIn(IDLE_FILE_INTERVAL);
    this.expiryDue = clock.deadlineIn(options.producerCheckInterval());
  }

  /// @param hasOldLogs whether there are logs from before this startup. A node that is restarted
  ///   more often than retention is checked must still delete their expired segments
  void start(boolean hasOldLogs) {
    if (hasOldLogs) {
      retentionDue = retentionDue.earlier(clock.deadlineIn(FIRST_RETENTION_CHECK));
    }
    task.start(TICK, this::runRound);
  }

  void stop() throws IOException {
    task.close();
  }

  private void runRound() {
    try {
      tick();
    } catch (DiskFullException e) {
      LOG.debug("skipped for lack of space", e);
    } catch (LogDirectoryFailedException e) {
      task.stop();
    } catch (IOException e) {
      home.failure().happen(e);
      task.stop();
    }
  }

  private void tick() throws IOException {
    home.failure().throwIfHappened();
    long nowMs = clock.wallMs();
    int sealedSegments = 0;
    for (PartitionLog log : logs.get()) {
      sealedSegments += log.view().segments().count() - 1;
      if (log.config().flushing().ms() != Long.MAX_VALUE) {
        log.flushIfOld();
      }
    }
    home.segments().note(path, sealedSegments, clock);
    home.reserve().review();
    boolean isShort = home.reserve().missingBytes() > 0;
    shortTicks = isShort ? shortTicks + 1 : 0;
    boolean mayDelete = !home.health().isRetentionSuspended();
    if (mayDelete && (isShort || clock.isPast(retentionDue))) {
      retentionDue = clock.deadlineIn(options.retentionCheckInterval());
      applyRetention(nowMs);
    }
    if (isShort) {
      if (home.deletions().arePending()) {
        noteDeletions();
      }
      home.deletions().runEarly();
      home.reserve().review();
      boolean isItsTurn = deleted.isEmpty() || shortTicks > TICKS_FOR_DELETED_TOPICS;
      if (mayDelete && isItsTurn && EarlyRetention.run(home, tended.get())) {
        noteDeletions();
      }
    }
    home.deletions().runDue(this::noteDeletions);
    home.flusher().retryStalled();
    // Kafka's checkpoints in a directory without an identity would make it look like Kafka's.
    preparation.finish();
    // Otherwise new files would go into the empty mount point.
    if (!home.host().disk().exists(path.resolve(MetaProperties.FILE))) {
      throw new IOException(
          path.resolve(MetaProperties.FILE)
              + " is gone: its disk was unmounted, or its files were removed");
    }
    preparation.tryMarkFormat();
    if (clock.isPast(checkpointDue)) {
      checkpoint();
    }
    if (clock.isPast(kafkaCheckpointDue)) {
      kafkaCheckpointDue = clock.deadlineIn(KAFKA_CHECKPOINT_INTERVAL);
      OffsetCheckpoint.writeAll(home.host().disk(), path, logs.get());
    }
    if (clock.isPast(journalDue) && home.flusher().eraseJournal()) {
      journalDue = clock.deadlineIn(JOURNAL_INTERVAL);
      home.budgets().writeBuffers().trimIfIdle();
    }
    if (clock.isPast(idleFilesDue)) {
      idleFilesDue = clock.deadlineIn(IDLE_FILE_INTERVAL);
      closeIdleFiles();
    }
    if (clock.isPast(expiryDue)) {
      expiryDue = clock.deadlineIn(options.producerCheckInterval());
      for (PartitionLog log : logs.get()) {
        log.expireProducers(nowMs, options.producerExpiration().toMillis());
      }
    }
  }

  /// A checkpoint queries every log. With very many logs the pause grows, so that checkpoints use
  /// at most a tenth of a CPU.
  private void checkpoint() throws IOException {
    List<PartitionLog> all = logs.get();
    int intervals = Math.ceilDiv(Math.max(1, all.size()), LOGS_PER_CHECKPOINT_INTERVAL);
    checkpointDue = clock.deadlineIn(options.checkpointInterval().multipliedBy(intervals));
    home.checkpoints().writeIfChanged();
    for (PartitionLog log : all) {
      LogMarks.settleLate(log);
      reportIfRemoved(log);
    }
  }

  /// Appends to a removed file succeed. A repair copies its records while it is still open.
  private void reportIfRemoved(PartitionLog log) throws IOException {
    Segment active = log.view().segments().active();
    if (active.isBeingWritten(clock.nanos())
        && active.file().writtenEnd() > 0
        && !home.host().disk().exists(active.file().path())
        && !log.isOffline()
        && !home.damages().has(log.partition())) {
      home.damages().add(log.partition(), active.baseOffset());
    }
  }

  /// Writes a checkpoint that reflects the deleted segments, or marks the last one if there is no
  /// space. A start that finds neither their files nor such a checkpoint treats them as lost.
  private void noteDeletions() throws IOException {
    try {
      home.checkpoints().writeIfChanged();
    } catch (DiskFullException e) {
      LOG.debug("no space for the checkpoint before files are removed", e);
      home.checkpoints().noteUntracedDeletions();
    }
  }

  private void applyRetention(long nowMs) throws IOException {
    home.truncated()
        .expire(nowMs, byPartition.andThen(log -> log.map(PartitionLog::config)), home.deletions());
    for (PartitionLog log : tended.get()) {
      int count = log.reshaping().deleteExpired(nowMs);
      if (count > 0) {
        LOG.info("deleted the {} oldest segments of {}", count, log.partition());
      }
    }
  }

  private void closeIdleFiles() throws IOException {
    for (PartitionLog log : logs.get()) {
      for (Segment segment : log.view().segments()) {
        segment.file().closeIfIdle();
        segment.offsetIndex().file().dropCache();
        segment.timeIndex().file().dropCache();
        segment.transactionIndex().file().dropCache();
      }
    }
  }
}
