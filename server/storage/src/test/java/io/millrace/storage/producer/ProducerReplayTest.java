package io.millrace.storage.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Disk;
import io.millrace.storage.Fixture;
import io.millrace.storage.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
}
