package io.millrace.mirror.copy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.record.Compression;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.protocol.record.RecordHeader;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FetchedBatchesTest {
  private static final TopicPartition NAME = new TopicPartition("t", 0);

  private static ByteBuffer batch(long offset, int epoch, int sequence, String... values) {
    var batch =
        new RecordBatchBuilder()
            .baseOffset(offset)
            .partitionLeaderEpoch(epoch)
            .compression(Compression.GZIP)
            .producer(7, (short) 1, sequence);
    for (String value : values) {
      batch.append(
          5, null, UTF_8.encode(value), List.of(new RecordHeader("h", UTF_8.encode(value))));
    }
    return batch.build();
  }

  private static ByteBuffer joined(ByteBuffer... batches) {
    ByteBuffer all = ByteBuffer.allocate(1000);
    List.of(batches).forEach(all::put);
    return all.flip();
  }

  @Test
  void knownBatchesAndAnIncompleteLastOneAreLeftOut() throws Exception {
    var fetched =
        FetchedBatches.of(
            NAME,
            joined(batch(0, 1, 0, "a"), batch(1, 2, 1, "b"), batch(2, 3, 2, "c").limit(70)),
            1,
            1);

    assertThat(fetched).isEqualTo(new FetchedBatches(batch(1, 2, 1, "b"), 2, false, false));
  }

  @Test
  void aBatchThatBeginsBelowTheEndIsTrimmedAndGetsAnEpoch() throws Exception {
    assertThat(FetchedBatches.of(NAME, batch(10, -1, 4, "a", "b", "c"), 11, -1).bytes())
        .isEqualTo(batch(11, 0, 5, "b", "c"));
  }

  @Test
  void aGapIsNoticed() throws Exception {
    assertThat(FetchedBatches.of(NAME, batch(5, 0, 0, "a"), 4, 0).hasGaps()).isTrue();
  }

  @Test
  void anOldFormatHalts() {
    assertThatThrownBy(() -> FetchedBatches.of(NAME, batch(0, 0, 0, "a").put(16, (byte) 1), 0, -1))
        .isInstanceOf(HaltException.class)
        .hasMessageContaining("before Kafka 0.11");
  }
}
