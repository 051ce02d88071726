package io.millrace.client.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.protocol.record.RecordBatches;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

final class ValidBatchesTest {
  private static final int RECORDS = 10;

  /// Three batches, the first of which begins at offset 100.
  private final ByteBuffer bytes = ByteBuffer.allocate(3 * batch(0).remaining());

  ValidBatchesTest() {
    for (int i = 0; i < 3; i++) {
      bytes.put(batch(100 + i * RECORDS));
    }
    bytes.flip();
  }

  private static ByteBuffer batch(long offset) {
    RecordBatchBuilder batch = new RecordBatchBuilder().baseOffset(offset).partitionLeaderEpoch(3);
    for (int i = 0; i < RECORDS; i++) {
      batch.append(0, null, new byte[20]);
    }
    return batch.build();
  }

  private ValidBatches read(long from, boolean isBetween) {
    return ValidBatches.of(bytes, new ValidBatches.Position(from, isBetween, 130));
  }

  @Test
  void whatIsWholeIsRead() {
    assertThat(read(105, false)).isEqualTo(new ValidBatches(bytes, 130, 3, null));
    bytes.limit(bytes.limit() - 1);
    assertThat(read(105, false).next()).as("the last batch is there in part").isEqualTo(120);
  }

  /// Flips every header bit except those of the leader epoch, which does not affect the next fetch
  /// offset.
  @Test
  void noDamageToAHeaderLeadsPastRecords() {
    int size = bytes.remaining() / 3;
    for (int bit = 0; bit < RecordBatches.HEADER_SIZE * 8; bit++) {
      int at = size + bit / 8;
      if (at >= size + 12 && at < size + 16) {
        continue;
      }
      byte before = bytes.get(at);
      bytes.put(at, (byte) (before ^ 1 << bit % 8));
      assertThat(read(100, false).next()).as("bit %d", bit).isEqualTo(110);
      bytes.position(size);
      assertThat(read(110, true).damage())
          .as("bit %d", bit)
          .extracting(ValidBatches.Damage::next)
          .isEqualTo(120L);
      bytes.position(0).put(at, before);
    }
  }

  @Test
  void noBatchEndsFarBehindItsPartition() {
    bytes.limit(bytes.remaining() / 3).put(0, (byte) 1);
    assertThat(read(100, true).damage()).isNotNull();
  }

  @Test
  void behindTheLastBatchTheNextOffsetIsTried() {
    bytes.limit(bytes.remaining() / 3).put(30, (byte) 1);
    assertThat(read(100, false).damage())
        .isEqualTo(new ValidBatches.Damage("has a batch with a wrong checksum", 101));
  }
}
