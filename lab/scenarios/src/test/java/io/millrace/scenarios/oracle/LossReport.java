package io.millrace.scenarios.oracle;

import io.millrace.broker.fixture.ReplicaBatches;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.protocol.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// The offsets that the product has reported as lost in one partition.
public record LossReport(List<Loss> losses) {
  private static final Pattern RANGE = Pattern.compile("(\\d+)(?:-(\\d+))?");

  /// Reads ranges such as `3-7, 9`.
  public static LossReport parse(TopicPartition partition, String ranges, long nanos) {
    return new LossReport(
        RANGE.matcher(ranges).results().map(each -> loss(partition, each, nanos)).toList());
  }

  private static Loss loss(TopicPartition partition, MatchResult range, long nanos) {
    String last = Objects.requireNonNullElse(range.group(2), range.group(1));
    return new Loss(partition, Long.parseLong(range.group(1)), Long.parseLong(last), nanos);
  }

  /// Fails if a segment still has reported records. The report would excuse their later loss.
  public void checkAbsentFrom(ByteBuffer segment) {
    BatchCursor batch = RecordBatches.over(segment);
    try {
      while (batch.next() && batch.isCrcValid()) {
        // A repair writes markers in place of lost ones.
        if (!batch.isControl() && batch.recordCount() > 0) {
          losses.forEach(loss -> checkAbsent(loss, batch));
        }
      }
    } catch (InvalidBatchException damaged) {
      // The rest of this file cannot be read.
    }
  }

  private static void checkAbsent(Loss loss, BatchCursor batch) {
    Checks.require(
        batch.baseOffset() < loss.first() || batch.lastOffset() > loss.last(),
        () ->
            "%s reports the offsets %d-%d as lost, but has the batch %s"
                .formatted(
                    loss.partition(), loss.first(), loss.last(), ReplicaBatches.describe(batch)));
  }
}
