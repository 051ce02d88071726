package io.millrace.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
final class ReaderMemoryTest {
  private final ReaderMemory memory = new ReaderMemory(256 << 20);

  @Test
  void aHugeWindowWaitsForAnotherAndAUsualOneDoesNot() throws Exception {
    ReaderMemory.Share first = memory.new Share();
    first.admitWindow(1L << 30);
    memory.new Share().admitWindow(4 << 20);

    var second = new FutureTask<>(() -> memory.new Share().admitWindow(1L << 30), true);
    Thread thread = Thread.ofPlatform().start(second);
    while (thread.getState() != Thread.State.TIMED_WAITING && !second.isDone()) {
      Thread.onSpinWait();
    }
    assertThat(second).isNotDone();

    first.admitWindow(0);
    assertThat(second.get()).isTrue();
  }
}
