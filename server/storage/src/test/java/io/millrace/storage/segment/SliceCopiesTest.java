package io.millrace.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulator.Simulation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class SliceCopiesTest {
  @AutoClose private final Simulation simulation = new Simulation(1);
  private final SliceCopies copies = new SliceCopies(simulation.host("node").clock(), 100);
  private final AtomicInteger wakeups = new AtomicInteger();
  private final Runnable wake = wakeups::incrementAndGet;

  private LogSlice copy(int bytes) throws IOException {
    return copies.copy(LogSlice.inMemory(ByteBuffer.allocate(bytes), 1, false));
  }

  private static int read(LogSlice slice) throws IOException {
    return slice.file().read(ByteBuffer.allocate(slice.sizeInBytes()), 0);
  }

  @Test
  void aLargeResponseLeavesHalfToTheFirstRecordsOfOthers() throws IOException {
    LogSlice first = copy(50);
    assertThat(copies.hasRoom(false, wake)).isFalse();
    assertThat(copies.hasRoom(true, wake)).isTrue();
    copy(50);
    assertThat(copies.hasRoom(true, wake)).isFalse();

    first.close();
    first.close();

    assertThat(wakeups).hasValue(1);
    assertThat(copies.hasRoom(true, wake)).isTrue();
    assertThat(copies.hasRoom(false, wake)).isFalse();
  }

  @Test
  void aCopyThatNobodyReadsGivesWayToAWaitingReader() throws IOException {
    LogSlice slow = copy(50);
    LogSlice stalled = copy(50);
    simulation.runFor(SliceCopies.MAX_REST);
    assertThat(read(slow)).isEqualTo(50);

    assertThat(copies.hasRoom(true, wake)).isTrue();

    assertThat(read(slow)).isEqualTo(50);
    assertThat(read(stalled)).isNegative();
  }

  @Test
  void aCopyHasOnlyTheRangesOfItsSlice() throws IOException {
    LogSlice slice =
        LogSlice.inMemory(ByteBuffer.wrap(new byte[] {0, 1, 2, 3, 4}), 1, false)
            .narrowTo(List.of(new LogSlice.Range(1, 1), new LogSlice.Range(3, 2)), false);
    ByteBuffer bytes = ByteBuffer.allocate(3);
    copies.copy(slice).file().read(bytes, 0);
    assertThat(bytes.array()).containsExactly(1, 3, 4);
  }
}
