package io.millrace.storage.producer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.millrace.host.Disk;
import io.millrace.storage.Fixture;
import io.millrace.storage.segment.DamagedBatchException;
import io.millrace.storage.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ProducerReplayTest {
  @TempDir Path path;

  /// Three segments have ten batches each. The batch at an offset has the producer of that number.
  @ParameterizedTest
  @CsvSource({"25, 3, 22", "25, 12, 13", "20, 4, 16", "30, 100, 0"})
  void readsOnlyTheTail(long end, int batches, long first) throws IOException {
    Disk disk = Fixture.host().disk();
    List<Segment> segments = new ArrayList<>();
    long batchBytes = 0;
    for (int offset = 0; offset < 30; offset++) {
      if (offset % 10 == 0) {
        segments.add(Segment.create(disk, path, offset, 0));
      }
      ByteBuffer batch = Fixture.ofProducer(offset, 0, 0, 1);
      batch.putLong(batch.position(), offset);
      batchBytes = batch.remaining();
      segments.getLast().write(batch, 0);
      segments.getLast().add(batch.remaining(), offset, 0, 1);
    }
    ProducerStates states = new ProducerStates(100);

    new ProducerReplay(disk, path, segments, 0, states).runTail(end, batches * batchBytes);

    assertThat(states.all())
        .extracting(ProducerState::producerId)
        .containsExactlyElementsOf(LongStream.range(first, end).boxed().toList());
  }

  /// Compaction or a repair has removed the offsets 2 to 6.
  @ParameterizedTest
  @ValueSource(longs = {2, 3, 7})
  void endsInAGap(long end) throws IOException {
    assertThat(producersUpTo(end, List.of(0L, 1L, 7L, 8L), 9)).containsExactly(0L, 1L);
  }

  @Test
  void endsInAGapBeforeTheOnlyBatchOfASegment() throws IOException {
    assertThat(producersUpTo(7, List.of(7L), 8)).isEmpty();
  }

  /// The offsets are 0 to 3, but that of one batch is damaged.
  @ParameterizedTest
  @CsvSource({"0, 1, 2", "2, 3, 3", "3, 67, 4"})
  void aWrongOffsetIsNoGap(int index, long wrongOffset, long end) {
    List<Long> offsets = new ArrayList<>(List.of(0L, 1L, 2L, 3L));
    offsets.set(index, wrongOffset);

    assertThatExceptionOfType(DamagedBatchException.class)
        .isThrownBy(() -> producersUpTo(end, offsets, 4));
  }

  /// Replays one segment, whose batches have these offsets in their headers.
  private List<Long> producersUpTo(long end, List<Long> offsets, long nextOffset)
      throws IOException {
    Disk disk = Fixture.host().disk();
    Segment segment = Segment.create(disk, path, 0, 0);
    for (int i = 0; i < offsets.size(); i++) {
      ByteBuffer batch = Fixture.ofProducer(i, 0, 0, 1);
      batch.putLong(batch.position(), offsets.get(i));
      segment.write(batch, 0);
      segment.add(batch.remaining(), nextOffset - offsets.size() + i, 0, 1);
    }
    ProducerStates states = new ProducerStates(100);
    new ProducerReplay(disk, path, List.of(segment), 0, states).runUpTo(end, (_, _) -> {});
    return states.all().stream().map(ProducerState::producerId).toList();
  }
}
