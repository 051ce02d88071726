package io.millrace.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Clock;
import io.millrace.host.Store;
import io.millrace.host.StoreAddress;
import io.millrace.host.store.TimedStore;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;

/// The timeout of a call follows its progress, in simulated time.
final class TimedStoreTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(4);

  /// Delivers so many bytes a second.
  private record Trickle(Clock clock, int bytesPerSecond) implements Store {
    @Override
    public ByteBuffer get(String key, long position, int length, IntConsumer progress)
        throws InterruptedException {
      for (int done = 0; done < length; done += bytesPerSecond) {
        clock.sleep(Duration.ofSeconds(1));
        progress.accept(bytesPerSecond);
      }
      return ByteBuffer.allocate(length);
    }

    @Override
    public ByteBuffer get(String key, long position, int length) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void put(String key, ByteBuffer content) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Page list(String prefix, String token) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void delete(List<String> keys) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
  }

  private static Store timed(SimulatedHost host, int bytesPerSecond) {
    return new TimedStore(
        new Trickle(host.clock(), bytesPerSecond),
        StoreAddress.parse("s3://bucket"),
        TIMEOUT,
        host.clock(),
        host.tasks()::start);
  }

  @Test
  void aSlowTransferGoesOnAndATrickleTimesOut() {
    try (Simulation simulation = new Simulation(1)) {
      SimulatedHost host = simulation.host("node");
      simulation.run(
          host,
          "read",
          () -> {
            assertThat(timed(host, 50_000).get("a", 0, 1_000_000).remaining()).isEqualTo(1_000_000);
            assertThatThrownBy(() -> timed(host, 1_000).get("a", 0, 1_000_000))
                .hasMessageContaining("timed out after 4000 ms");
          });
    }
  }
}
