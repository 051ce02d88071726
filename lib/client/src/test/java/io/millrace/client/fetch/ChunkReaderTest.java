package io.millrace.client.fetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.millrace.client.error.ClientException;
import io.millrace.client.internal.record.RecordAdmission;
import io.millrace.client.record.StoredRecord;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.Compression;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.protocol.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ChunkReaderTest {
  private static ByteBuffer batch(long offset) {
    RecordBatchBuilder batch = new RecordBatchBuilder().baseOffset(offset);
    for (int i = 0; i < 3; i++) {
      batch.append(0, null, new byte[20]);
    }
    return batch.build();
  }

  private static ChunkReader read(ByteBuffer batches, long end) {
    Sink sink =
        new Sink() {
          @Override
          public void take(Chunk chunk) {}

          @Override
          public void fail(ClientException reason) {}
        };
    PartitionFeed feed =
        new PartitionFeed(new TopicPartition("news", 0), 0, new ReadAhead(1, () -> {}), sink);
    return new Chunk(feed, batches, List.of(), 0, end, null).records();
  }

  @Test
  void aWindowIsAdmittedBeforeItIsFilledAndARefusalSkipsNoRecord() {
    RecordBatchBuilder batch = new RecordBatchBuilder().compression(Compression.ZSTD);
    batch.append(0, null, new byte[5 << 20]);
    List<Long> windows = new ArrayList<>();
    RecordAdmission.CURRENT.set(
        new RecordAdmission() {
          @Override
          public @Nullable String admit(long bytes) {
            assertThat(windows).hasSize(2);
            return null;
          }

          @Override
          public void admitWindow(long bytes) {
            windows.add(bytes >> 20);
            if (windows.size() == 1) {
              throw new IllegalStateException("no memory yet");
            }
          }
        });
    try (ChunkReader records = read(batch.build(), 1)) {
      assertThatExceptionOfType(IllegalStateException.class).isThrownBy(records::next);
      assertThat(records.next()).extracting(StoredRecord::offset).isEqualTo(0L);
    } finally {
      RecordAdmission.CURRENT.remove();
    }
    assertThat(windows).containsExactly(2L, 2L, 0L);
  }

  /// The rest of the batch cannot be parsed reliably.
  @Test
  void aDamagedRecordCostsTheRestOfItsBatchAndNoMore() {
    ByteBuffer first = batch(0);
    int second = RecordBatches.HEADER_SIZE + 1 + first.get(RecordBatches.HEADER_SIZE) / 2;
    first.put(second, (byte) (first.get(second) - 2));
    BatchCursor header = RecordBatches.over(first);
    assertThat(header.next()).isTrue();
    header.setProducer(-1, (short) -1, -1); // recomputes the checksum
    ByteBuffer both = ByteBuffer.allocate(2 * first.remaining()).put(first).put(batch(3)).flip();

    ChunkReader records = read(both, 6);
    assertThat(records.next()).extracting(StoredRecord::offset).isEqualTo(0L);
    assertThatExceptionOfType(ClientException.Unreadable.class)
        .isThrownBy(records::next)
        .satisfies(reason -> assertThat(reason.offset()).isEqualTo(1))
        .satisfies(reason -> assertThat(reason.next()).isEqualTo(3));
    List<Long> rest = new ArrayList<>();
    for (var record = records.next(); record != null; record = records.next()) {
      rest.add(record.offset());
    }
    assertThat(rest).containsExactly(3L, 4L, 5L);
  }
}
