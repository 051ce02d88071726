package io.millrace.client.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ShareFetchResponse;
import io.millrace.protocol.record.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class AcquiredReaderTest {
  private static final QueuePartition PARTITION =
      new QueuePartition(new Uuid(1, 1), new TopicPartition("jobs", 0));

  private static ByteBuffer batch(long offset, int records) {
    RecordBatchBuilder batch = new RecordBatchBuilder().baseOffset(offset);
    for (int i = 0; i < records; i++) {
      batch.append(0, null, new byte[20]);
    }
    return batch.build();
  }

  private static ByteBuffer joined(List<ByteBuffer> batches) {
    ByteBuffer all = ByteBuffer.allocate(batches.stream().mapToInt(ByteBuffer::remaining).sum());
    batches.forEach(all::put);
    return all.flip();
  }

  private static ShareFetchResponse.AcquiredRecords range(long first, long last) {
    return new ShareFetchResponse.AcquiredRecords(first, last, (short) 1, List.of());
  }

  /// Returns what becomes of each offset.
  private static Map<Long, String> fates(AcquiredReader.Result result) {
    Map<Long, String> fates = new LinkedHashMap<>();
    for (Held held : result.held()) {
      for (long offset = held.first; offset <= held.last; offset++) {
        assertThat(fates.put(offset, held.record == null ? String.valueOf(held.outcome) : "record"))
            .isNull();
      }
    }
    return fates;
  }

  @Test
  void everyAcquiredOffsetIsARecordOrAGap() {
    for (int seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      List<ByteBuffer> batches = new ArrayList<>();
      Set<Long> records = new HashSet<>();
      for (long offset = random.nextInt(3); offset < 30; offset += random.nextInt(3)) {
        if (random.nextInt(4) == 0) {
          batches.add(
              new RecordBatchBuilder()
                  .baseOffset(offset++)
                  .producer(1, (short) 0, -1)
                  .transactional(true)
                  .control(true)
                  .append(0, new byte[4], new byte[6])
                  .build());
        } else {
          int count = 1 + random.nextInt(5);
          batches.add(batch(offset, count));
          for (int i = 0; i < count; i++) {
            records.add(offset++);
          }
        }
      }
      List<ShareFetchResponse.AcquiredRecords> ranges = new ArrayList<>();
      Map<Long, String> expected = new LinkedHashMap<>();
      for (long offset = random.nextInt(4); offset < 40; offset += random.nextInt(4)) {
        ranges.add(range(offset, offset + random.nextInt(6)));
        for (; offset <= ranges.getLast().lastOffset(); offset++) {
          expected.put(offset, records.contains(offset) ? "record" : "GAP");
        }
      }
      assertThat(fates(AcquiredReader.read(PARTITION, joined(batches), ranges)))
          .as("seed %d", seed)
          .containsExactlyEntriesOf(expected);
    }
  }

  /// As gaps they would be finished without a trace.
  @Test
  void theOffsetsOfDamagedBatchesAreReleased() {
    ByteBuffer wrong = batch(1, 2);
    wrong.put(wrong.limit() - 2, (byte) 7);
    ByteBuffer cut = batch(4, 1);
    cut.limit(cut.limit() - 1);
    AcquiredReader.Result result =
        AcquiredReader.read(
            PARTITION, joined(List.of(batch(0, 1), wrong, batch(3, 1), cut)), List.of(range(0, 4)));
    assertThat(fates(result).values())
        .containsExactly("record", "RELEASE", "RELEASE", "record", "RELEASE");
    assertThat(result.damage()).contains("offsets 1 to 2", "checksum");
  }
}
