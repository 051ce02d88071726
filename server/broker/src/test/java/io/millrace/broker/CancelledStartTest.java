package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.broker.fixture.NodeFeatures;
import io.millrace.config.BrokerConfig;
import io.millrace.host.Disk;
import io.millrace.host.Tasks;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.log.LocalMetadataLog;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A broker that is stopped while it is still starting. Nothing was written since its last stop, so
/// the next start need not recover.
@Timeout(300)
final class CancelledStartTest {
  private static final Path DIRECTORY = Path.of("/data");

  /// The moments at which a start is cancelled, spread over all of it.
  private static final int MOMENTS = 60;

  private final BrokerConfig config = InProcessBroker.config("server", 9092, DIRECTORY, Map.of());

  @Test
  void theNextStartKnowsThatTheLastStopWasClean() {
    try (Simulation simulation = new Simulation(1)) {
      SimulatedHost host = simulation.host("server");
      long steps = startAndStop(simulation, host, Long.MAX_VALUE);
      assertThat(startAndStop(simulation, host, Long.MAX_VALUE)).isPositive();
      for (int i = 0; i < MOMENTS; i++) {
        long moment = i * steps / MOMENTS;
        startAndStop(simulation, host, moment);
        simulation.run(
            host,
            "look",
            () -> assertThat(mark(host)).as("after %d steps", moment).isEqualTo(epoch(host)));
      }
    }
  }

  /// Cancels the start after this many steps, and stops the broker. Returns the number of steps
  /// that the start took.
  private long startAndStop(Simulation simulation, SimulatedHost host, long steps) {
    BrokerServer broker = new BrokerServer(host, config, NodeFeatures.OF_MODULE);
    Tasks.Task start = host.tasks().start("start", broker::start);
    long begin = simulation.steps();
    simulation.runUntil(() -> start.isDone() || simulation.steps() - begin >= steps);
    long taken = simulation.steps() - begin;
    start.cancel();
    simulation.runUntil(start::isDone);
    simulation.run(host, "stop", broker::stop);
    return taken;
  }

  /// The epoch of the broker in the metadata.
  private long epoch(SimulatedHost host) throws IOException {
    LocalMetadataLog log = new LocalMetadataLog(config.node().id(), host, DIRECTORY, 1 << 20);
    try (ControllerRuntime controller = new ControllerRuntime(host, log, config.settings())) {
      controller.start();
      return controller.image().broker(config.node().id()).orElseThrow().epoch();
    }
  }

  /// The epoch of the last clean stop.
  private static long mark(SimulatedHost host) throws IOException {
    try (Disk.File file = host.disk().openReadOnly(DIRECTORY.resolve("millrace-clean-shutdown"))) {
      ByteBuffer text = ByteBuffer.allocate((int) file.size());
      file.read(text, 0);
      String line = StandardCharsets.UTF_8.decode(text.flip()).toString().strip();
      return Long.parseLong(line.substring(line.indexOf('=') + 1));
    }
  }
}
