package io.millrace.tables.work;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.metadata.Topic;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.metadata.mirror.Mirrors;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.metadata.record.TableRecord;
import io.millrace.metadata.record.TableRecord.TableEpoch;
import io.millrace.metadata.table.Position;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.RecordCursor;
import io.millrace.replication.LedPartition;
import io.millrace.schema.SchemaId;
import io.millrace.schema.model.FieldType;
import io.millrace.storage.log.PartitionLog;
import io.millrace.tables.column.Binding;
import io.millrace.tables.column.KafkaColumns;
import io.millrace.tables.source.CommittedBatches;
import io.millrace.tables.source.ExpiredOffsets;
import io.millrace.tables.source.GapFinder;
import io.millrace.tables.source.Rows;
import io.millrace.tables.source.SettledEnd;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adds the new records of the partitions that this broker leads to their table, in one commit.
/// Each instance is used once.
final class Round implements Rows.Table {
  private static final Logger LOG = LoggerFactory.getLogger(Round.class);

  /// Other tables wait for the worker, and rows for their commit.
  private static final Duration MAX_DURATION = Duration.ofSeconds(15);

  private static final Duration SCHEMA_PATIENCE = Duration.ofMinutes(2);
  private static final int MAX_AWAITED = 100;

  /// Even with a small buffer, a record of the default maximum size gets its row.
  private static final long MIN_ROW_BYTES = 8 << 20;

  private final TableServices services;
  private final Clock clock;
  private final TableRecord table;
  private final Progress progress;
  private final Config settings;
  private final boolean decodes;
  private final Advance advance;
  private final Deadline deadline;
  private final List<Runnable> afterCommit = new ArrayList<>();
  private final Map<TopicPartition, Long> expiredCounts = new HashMap<>();
  private TableFormat.@Nullable Append append;
  private @Nullable Rows rows;

  /// Set when a part of a batch has become rows. Then the round cannot be committed.
  private boolean isInBatch;

  private @Nullable IOException failure;

  Round(TableServices services, TableRecord table, Progress progress) {
    this.services = services;
    this.clock = services.clock();
    this.table = table;
    this.progress = progress;
    this.settings = services.settingsOf(table.topicId());
    this.decodes = settings.get(TopicKeys.TABLE_VALUE_FORMAT).equals("schema");
    this.advance = new Advance(table);
    this.deadline = clock.deadlineIn(MAX_DURATION);
  }

  /// Returns whether more is waiting.
  boolean run(TableFormat format, Topic topic) throws IOException, InterruptedException {
    boolean hasMore = false;
    for (LedPartition partition : led(topic)) {
      long nanos = clock.nanos();
      long from = progress.nextOffset(table, partition, advance.of(partition.name().partition()));
      long end = partition.lastStableOffset();
      try {
        end = from < end ? settledEnd(partition, from, end) : end;
        if (from < end) {
          hasMore = !convert(partition, from, end, open(format));
        }
        // New records come first, so that a gap that cannot be read holds none of them back.
        hasMore = hasMore || !searchGaps(partition, format);
      } catch (CommittedBatches.Changed e) {
        continue;
      } catch (IOException e) {
        if (isInBatch || append == null) {
          // The next round begins after this partition, which so holds no other back.
          progress.nextPartition = partition.name().partition() + 1;
          throw e;
        }
        failure = e;
        continue;
      }
      if (hasMore) {
        progress.nextPartition = partition.name().partition() + 1;
        break;
      }
      long reached = end;
      afterCommit.add(() -> progress.noteCaughtUp(table, partition, reached, nanos));
    }
    if (!advance.isEmpty() && !Objects.requireNonNull(append).tryCommit(advance)) {
      LOG.info("Rows for table {} are read again, because it has changed", table.topic());
      return true;
    }
    afterCommit.forEach(Runnable::run);
    if (failure != null) {
      throw failure;
    }
    return hasMore;
  }

  private TableFormat.Append open(TableFormat format) throws IOException, InterruptedException {
    if (append == null) {
      append = format.append(services, table);
    }
    return append;
  }

  private List<LedPartition> led(Topic topic) {
    return topic.partitions().keySet().stream()
        .sorted(Comparator.comparing(index -> index < progress.nextPartition))
        .flatMap(index -> services.broker().partitions().find(topic.id(), index).stream())
        .toList();
  }

  private long settledEnd(LedPartition partition, long from, long end)
      throws IOException, InterruptedException {
    Mirrors mirrors = services.image().mirrors();
    MirroredTopicRecord mirrored = mirrors.topics().get(table.topicId());
    long settledMs =
        mirrored == null || !partition.isMirrored()
            ? -1
            : mirrors.withProgress(mirrored).settledMs();
    return settledMs < 0
        ? end
        : SettledEnd.find(new CommittedBatches(partition, clock, from, end), from, end, settledMs);
  }

  /// Returns whether the end was reached.
  private boolean convert(LedPartition partition, long from, long end, TableFormat.Append sink)
      throws IOException, InterruptedException {
    int index = partition.name().partition();
    Position before = advance.of(index);
    CommittedBatches batches = new CommittedBatches(partition, clock, from, end);
    boolean isCompacted = settings.get(TopicKeys.CLEANUP_POLICY).contains("compact");
    GapFinder gaps = new GapFinder(partition.log(), isCompacted, before);
    var expired = new ExpiredOffsets(partition, clock, from, !before.epochs().isEmpty());
    Pace.Slices slices = services.pace().begin();
    for (boolean isFirst = true; batches.next(); ) {
      BatchCursor batch = batches.batch();
      int epoch = batch.partitionLeaderEpoch();
      if (!isNew(batch, advance.of(index))) {
        gaps.skip(batch);
        expired.skip(batch);
        continue;
      }
      long missed = expired.pass(batches);
      take(index, batches, from, gaps.pass(batch, advance.of(index)), sink, slices);
      countExpired(partition.log(), missed);
      // The batch for a hole in the store has no epoch, so the next round would count from the same
      // offset again.
      if (isFirst && epoch >= 0) {
        countDifferences(partition.log(), before, epoch, from);
        isFirst = false;
      }
      if (isOver(sink)) {
        return false;
      }
    }
    return true;
  }

  /// Adds the records that have returned to a partition's gaps. Returns whether it has seen all.
  private boolean searchGaps(LedPartition partition, TableFormat format)
      throws IOException, InterruptedException {
    int index = partition.name().partition();
    List<Progress.Search> searches = Progress.searches(table, partition, advance.of(index));
    for (Progress.Search search : searches) {
      if (progress.isDone(partition, search)) {
        continue;
      }
      TableFormat.Append sink = open(format);
      long from = Math.max(search.gap().firstOffset(), partition.log().firstOffset());
      var batches = new CommittedBatches(partition, clock, from, search.gap().endOffset());
      Pace.Slices slices = services.pace().begin();
      while (batches.next()) {
        if (!GapFinder.isPlaceholder(batches.batch())
            && isNew(batches.batch(), advance.of(index))) {
          take(index, batches, from, advance.of(index), sink, slices);
          if (isOver(sink)) {
            return false;
          }
        }
      }
    }
    afterCommit.add(() -> progress.noteDone(partition, searches));
    return true;
  }

  private static boolean isNew(BatchCursor batch, Position position) {
    int epoch = batch.partitionLeaderEpoch();
    return GapFinder.isPlaceholder(batch)
        ? !position.hasPassed(epoch, batch.lastOffset())
        : !position.contains(epoch, batch.lastOffset());
  }

  private boolean isOver(TableFormat.Append sink) {
    return sink.isFull() || clock.isPast(deadline);
  }

  /// Adds the rows of the current batch, and moves the position past it.
  private void take(
      int partition,
      CommittedBatches batches,
      long from,
      Position position,
      TableFormat.Append sink,
      Pace.Slices slices)
      throws IOException, InterruptedException {
    BatchCursor batch = batches.batch();
    if (batches.isVisible()) {
      isInBatch = true;
      addRows(partition, batch, from, position, sink, slices);
      isInBatch = false;
    }
    int epoch = batch.partitionLeaderEpoch();
    advance.move(
        partition,
        GapFinder.isPlaceholder(batch)
            ? position.after(epoch, batch.nextOffset())
            : position.withBatch(epoch, batch.baseOffset(), batch.nextOffset()));
  }

  private void addRows(
      int partition,
      BatchCursor batch,
      long from,
      Position position,
      TableFormat.Append sink,
      Pace.Slices slices)
      throws IOException, InterruptedException {
    if (rows == null) {
      String context =
          settings
              .get(TopicKeys.CONFLUENT_SCHEMA_VALIDATION_CONTEXT_NAME)
              .replaceAll("^default$|^:?\\.?|:$", "");
      rows =
          new Rows(
              this,
              new LocalSchemas(services.broker()).open(),
              (context.isEmpty() ? "" : ":." + context + ":") + table.topic() + "-value",
              Math.max(MIN_ROW_BYTES, services.fileBytes()));
    }
    int epoch = batch.partitionLeaderEpoch();
    try (RecordCursor record = batch.records(DecompressionLimit.WITHIN_HEAP)) {
      while (record.next()) {
        if (record.offset() >= from && !position.contains(epoch, record.offset())) {
          @Nullable Object[] row = rows.of(partition, epoch, record);
          advance.badRecords += KafkaColumns.get(row, KafkaColumns.ERROR) == null ? 0 : 1;
          sink.add(row);
          slices.step();
        }
      }
    }
  }

  /// Counts where the table and the log differ for good, once the log continues.
  private void countDifferences(PartitionLog log, Position before, int epoch, long from) {
    if (before.epochs().isEmpty()) {
      return;
    }
    TableEpoch last = before.epochs().getLast();
    long agreed = CommittedBatches.agreedEnd(log, last);
    long first = Math.min(log.firstOffset(), from);
    if (agreed < last.endOffset() && epoch > last.epoch()) {
      advance.lostOffsets += last.endOffset() - agreed;
      afterCommit.add(
          () ->
              LOG.warn(
                  "{} has lost offsets {} to {} of leader epoch {}. Its table keeps their rows",
                  log.partition(),
                  agreed,
                  last.endOffset() - 1,
                  last.epoch()));
    }
    long missed = first <= agreed ? 0 : first - agreed - log.reservedBetween(agreed, first);
    if (missed > 0) {
      advance.missedOffsets += missed;
      afterCommit.add(
          () ->
              LOG.warn(
                  "The table of {} lacks offsets {} to {}, which were deleted before it had read them",
                  log.partition(),
                  agreed,
                  first - 1));
    }
  }

  private void countExpired(PartitionLog log, long missed) {
    advance.missedOffsets += missed;
    if (missed > 0 && expiredCounts.merge(log.partition(), missed, Long::sum) == missed) {
      afterCommit.add(
          () ->
              LOG.warn(
                  "The table of {} lacks {} offsets, which compaction removed before it had read them",
                  log.partition(),
                  expiredCounts.get(log.partition())));
    }
  }

  @Override
  public boolean decodes() {
    return decodes;
  }

  @Override
  public boolean hasSchemas() {
    return Objects.requireNonNull(append).columns().children().size() > 1;
  }

  @Override
  public Binding adapt(FieldType struct, int schemaId) throws IOException, InterruptedException {
    return Objects.requireNonNull(append).adapt(struct, schemaId);
  }

  /// A mirror copies records and their schemas independently.
  @Override
  public void requireFinal(SchemaId missing) throws IOException {
    if (!services.image().mirrors().isMirrored(table.topicId())) {
      return;
    }
    if (progress.awaited.size() < MAX_AWAITED) {
      progress.awaited.putIfAbsent(missing, clock.deadlineIn(SCHEMA_PATIENCE));
    }
    Deadline patience = progress.awaited.get(missing);
    if (patience != null && !clock.isPast(patience)) {
      throw new IOException("its mirror has not copied schema " + missing + " yet");
    }
  }
}
