package io.millrace.mirror.copy;

import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.metadata.record.MirroredTopicRecord.MissedRange;
import io.millrace.mirror.remote.LogQueries;
import io.millrace.mirror.state.MirrorStore;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.message.FetchResponse.PartitionData;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.log.DeferredFlushes;
import io.millrace.storage.segment.EpochEndOffset;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds out why the source cannot continue a log: it has deleted the next records, or it has lost
/// some that were copied.
record Discontinuities(MirrorStore store, LogQueries source) {
  private static final Logger LOG = LoggerFactory.getLogger(Discontinuities.class);
  private static final int MAX_GAPS = 20;

  /// Handles a fetch offset that is out of range, or a log that diverges at `divergesAt`; -1 if the
  /// source has not said so.
  void resolve(CopySession.Asked asked, long divergesAt)
      throws IOException, InterruptedException, HaltException {
    PartitionCopy copy = asked.copy();
    long offset = asked.position().offset();
    long start = source.start(copy.name());
    MirroredTopicRecord topic = copy.copying();
    if (topic == null || !copy.position().equals(asked.position())) {
      return;
    }
    if (start > offset) {
      reportGap(copy, topic, offset, start);
    }
    // A source knows no epochs of the records that it has deleted.
    if (start > offset
        || (start == offset
            && (asked.position().lastEpoch() >= 0 || asked.position().overlaps()))) {
      copy.skipTo(start);
      return;
    }
    long common = divergesAt >= 0 ? divergesAt : source.end(copy.name());
    if (divergesAt >= 0 || common < offset) {
      throw HaltException.diverged(copy.name(), common, offset);
    }
    throw new IOException("the source answers OFFSET_OUT_OF_RANGE for offset " + offset);
  }

  /// Compares the logs, for a source whose fetch does not.
  void compare(CopySession.Asked asked) throws IOException, InterruptedException, HaltException {
    PartitionCopy.Position position = asked.position();
    EpochEndOffset end = source.endOfEpoch(asked.copy().name(), position.lastEpoch());
    if (end.endOffset() >= 0
        && (end.leaderEpoch() < position.lastEpoch() || end.endOffset() < position.offset())) {
      resolve(asked, end.endOffset());
    }
  }

  /// Continues at the source's end if compaction has left no batch before it, as older versions of
  /// Kafka may do. The copy would otherwise stay behind until the next record.
  void passCompactedEnd(CopySession.Asked asked, long sourceEnd, DeferredFlushes flushes)
      throws IOException, InterruptedException, HaltException {
    PartitionCopy copy = asked.copy();
    long offset = asked.position().offset();
    long end = Math.min(sourceEnd, source.endWithoutBatches(copy.name(), offset));
    MirroredTopicRecord topic = copy.copying();
    if (end <= offset || topic == null || !copy.position().equals(asked.position())) {
      return;
    }
    ByteBuffer last = BatchHeader.empty(end - 1, end - 1, source.epochBefore(copy.name(), end));
    reportGap(copy, topic, offset, end);
    copy.take(
        asked.position(),
        PartitionData.builder().highWatermark(end).records(new RecordData.Buffer(last)).build(),
        flushes);
  }

  private void reportGap(PartitionCopy copy, MirroredTopicRecord topic, long from, long to)
      throws IOException, InterruptedException, HaltException {
    if (copy.partition().log().activeProducers().stream()
        .anyMatch(each -> each.transactionStartOffset() >= 0)) {
      throw new HaltException(
          "the source has deleted offsets %d to %d of %s, which may have ended a transaction that is open here. 'millrace mirror resume --truncate' continues without it"
              .formatted(from, to - 1, copy.name()));
    }
    List<MissedRange> gaps = new ArrayList<>(topic.gaps());
    gaps.removeIf(
        each -> each.partition() == copy.name().partition() && each.firstOffset() == from);
    gaps.add(
        MissedRange.builder()
            .partition(copy.name().partition())
            .firstOffset(from)
            .endOffset(to)
            .build());
    store.write(
        List.of(
            topic.toBuilder()
                .gaps(gaps.subList(Math.max(0, gaps.size() - MAX_GAPS), gaps.size()))
                .build()));
    LOG.warn(
        "The source of mirror '{}' has deleted offsets {} to {} of {} before they were copied",
        topic.mirror(),
        from,
        to - 1,
        copy.name());
  }
}
