package io.millrace.host.jdk;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Counts the turns of a busy crowd, so the speed of the machine does not decide.
@Tag("slow")
final class TurnstileTest {
  private static final int CROWD = 25 * Runtime.getRuntime().availableProcessors();
  private static final int MAX_TURNS = 200 * CROWD;

  private final AtomicInteger turns = new AtomicInteger();
  private final AtomicBoolean isOver = new AtomicBoolean();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBusyCrowdDoesNotStarveOtherThreads(boolean isCostly) throws InterruptedException {
    List<Thread> crowd =
        IntStream.range(0, CROWD)
            .mapToObj(i -> Thread.startVirtualThread(() -> work(isCostly)))
            .toList();
    try {
      while (turns.get() < 3 * CROWD) {
        Thread.sleep(1);
      }
      for (int i = 0; i < 20; i++) {
        AtomicInteger seen = new AtomicInteger();
        Thread other = Thread.startVirtualThread(() -> seen.set(turns.get()));
        int before = turns.get();
        other.join();
        assertThat(seen.get() - before).as("turns of the crowd meanwhile").isLessThan(20 * CROWD);
      }
    } finally {
      isOver.set(true);
      for (Thread each : crowd) {
        each.join();
      }
    }
  }

  private void work(boolean isCostly) {
    while (!isOver.get() && turns.incrementAndGet() < MAX_TURNS) {
      long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(1);
      while (System.nanoTime() - end < 0) {
        Thread.onSpinWait();
      }
      if (isCostly) {
        Turnstile.passAsCostly();
      } else {
        Turnstile.pass();
      }
    }
  }
}
