package io.millrace.scenarios.oracle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.protocol.record.RecordBatches;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The segment has one batch, with the offsets 5 and 6.
final class LossReportTest {
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);

  @Test
  void readsRangesAndSingleOffsets() {
    assertThat(LossReport.parse(PARTITION, "3-7, 9", 1).losses())
        .containsExactly(new Loss(PARTITION, 3, 7, 1), new Loss(PARTITION, 9, 9, 1));
  }

  @ParameterizedTest
  @ValueSource(strings = {"5-6", "0-9", "1, 4-6"})
  void aReportOfRecordsThatAreThereIsFound(String ranges) {
    assertThatThrownBy(() -> LossReport.parse(PARTITION, ranges, 0).checkAbsentFrom(segment()))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("as lost, but has the batch");
  }

  @Test
  void theOffsetsAroundABatchMayBeLost() {
    assertThatCode(() -> LossReport.parse(PARTITION, "0-4, 7", 0).checkAbsentFrom(segment()))
        .doesNotThrowAnyException();
  }

  private static ByteBuffer segment() {
    ByteBuffer bytes =
        new RecordBatchBuilder().append(0, null, new byte[1]).append(0, null, new byte[1]).build();
    BatchCursor batch = RecordBatches.over(bytes);
    assertThat(batch.next()).isTrue();
    batch.setBaseOffset(5);
    return bytes;
  }
}
