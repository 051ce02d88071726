package io.millrace.mirror.copy;

import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.mirror.remote.BatchComparison;
import io.millrace.mirror.remote.Brokers;
import io.millrace.mirror.remote.LogQueries;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeConfigsRequest;
import io.millrace.protocol.message.DescribeConfigsRequest.DescribeConfigsResource;
import io.millrace.protocol.message.DescribeConfigsResponse;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.producer.ActiveProducer;
import io.millrace.storage.segment.EndMarker;
import io.millrace.storage.segment.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Halts a copy whose source may have compacted the marker of a transaction that is open here. The
/// producer's next marker would otherwise decide the outcome. Compaction keeps a marker for
/// `delete.retention.ms` after the last of its records has gone.
///
/// A source replaces a marker that it has lost, but perhaps at an offset that the copy has passed.
/// That halts the copy too.
record MarkerCheck(LogQueries source) {
  /// Most responses for a compacted topic have gaps, so the search for a replaced marker is short.
  private static final int COMPACTED_SEARCH_OFFSETS = 1_000;

  /// A response that lacks offsets.
  ///
  /// @param open the transactions whose markers may have been at those offsets
  /// @param mayCommit those of them whose producers do not continue with an abort marker
  /// @param lagMs how long ago the copy was complete
  /// @param retentionMs the lowest `delete.retention.ms` that the copy has had since then
  record Gap(
      List<ActiveProducer> open, List<ActiveProducer> mayCommit, long lagMs, long retentionMs) {}

  private interface Batches {
    ByteBuffer from(long offset) throws IOException, InterruptedException;
  }

  /// Whether the batches that continue a log at `end` have room for a removed marker before the
  /// producer's next record.
  static boolean maySkipMarker(long producerId, ByteBuffer batches, long end) {
    boolean hasGap = false;
    long next = end;
    for (BatchCursor batch = RecordBatches.over(batches); batch.next(); next = batch.nextOffset()) {
      hasGap |=
          batch.baseOffset() > next
              || (batch.recordCount() == 0 && (batch.isControl() || !batch.hasProducerId()));
      if (batch.producerId() == producerId && batch.recordCount() > 0) {
        return hasGap;
      }
      hasGap |= EndMarker.isReplacement(batch);
    }
    return hasGap;
  }

  /// Even the abort of a later transaction hides only records that the source has removed.
  static boolean continuesWithAbort(long producerId, ByteBuffer batches) {
    for (BatchCursor batch = RecordBatches.over(batches); batch.next(); ) {
      if (batch.producerId() == producerId && batch.recordCount() > 0) {
        return BatchComparison.isAbort(batch);
      }
    }
    return false;
  }

  void run(CopySession.Asked asked, Gap gap)
      throws IOException, InterruptedException, HaltException {
    TopicPartition name = asked.copy().name();
    PartitionLog log = asked.copy().partition().log();
    boolean isCompacted = log.config().retention().isCompacting();
    // The copy follows a change of the setting some seconds late.
    boolean mayBeGone =
        !isCompacted || gap.lagMs > gap.retentionMs || gap.lagMs > sourceRetentionMs(name.topic());
    long end = log.logEndOffset();
    long start = source.start(name);
    long searched = isCompacted ? Math.max(start, end - COMPACTED_SEARCH_OFFSETS) : start;
    Batches there = offset -> source.read(name, offset);
    List<ActiveProducer> missed = having(EndMarker::isReplacement, gap.open, there, searched, end);
    if (missed.isEmpty() && mayBeGone) {
      Batches here = offset -> read(log, offset, end);
      missed = having(_ -> true, gap.mayCommit, here, log.logStartOffset(), end);
      missed.removeAll(having(_ -> true, missed, there, start, end));
    }
    if (!missed.isEmpty() && asked.copy().position().equals(asked.position())) {
      throw HaltException.missedMarker(name, firstOffset(missed));
    }
  }

  /// Returns -1 if the source does not tell.
  private long sourceRetentionMs(String topic) throws IOException, InterruptedException {
    String key = TopicKeys.DELETE_RETENTION_MS.name();
    var resource =
        DescribeConfigsResource.builder()
            .resourceType(ConfigResource.Type.TOPIC.id())
            .resourceName(topic)
            .configurationKeys(List.of(key));
    var request = DescribeConfigsRequest.builder().resources(List.of(resource.build())).build();
    Brokers cluster = source.cluster();
    return cluster
        .call(
            cluster.view().responder(),
            ApiKey.DESCRIBE_CONFIGS,
            4,
            request,
            DescribeConfigsResponse.class)
        .results()
        .stream()
        .flatMap(result -> result.configs().stream())
        .filter(setting -> setting.name().equals(key) && setting.value() != null)
        .mapToLong(setting -> Long.parseLong(String.valueOf(setting.value()).strip()))
        .findAny()
        .orElse(-1);
  }

  private static ByteBuffer read(PartitionLog log, long offset, long end) throws IOException {
    try (LogSlice slice = log.read(offset, 1 << 20, end, true).orThrow()) {
      return LogQueries.bytes(slice);
    }
  }

  private static long firstOffset(List<ActiveProducer> open) {
    return open.stream()
        .mapToLong(ActiveProducer::transactionStartOffset)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /// The transactions of which a log has such a batch, with a record.
  private static List<ActiveProducer> having(
      Predicate<BatchCursor> kind, List<ActiveProducer> open, Batches log, long start, long end)
      throws IOException, InterruptedException {
    List<ActiveProducer> lacking = new ArrayList<>(open);
    long next = Math.max(firstOffset(lacking), start);
    while (next < end) {
      long from = next;
      BatchCursor batch = RecordBatches.over(log.from(from));
      while (batch.next()) {
        if (batch.baseOffset() < end && batch.recordCount() > 0 && kind.test(batch)) {
          lacking.removeIf(
              each ->
                  each.producerId() == batch.producerId()
                      && each.transactionStartOffset() <= batch.lastOffset());
        }
        next = batch.nextOffset();
      }
      if (next <= from) {
        throw new IOException("one cluster delivers no records from offset " + from);
      }
      next = Math.max(firstOffset(lacking), next);
    }
    List<ActiveProducer> found = new ArrayList<>(open);
    found.removeAll(lacking);
    return found;
  }
}
