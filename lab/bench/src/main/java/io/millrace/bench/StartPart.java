package io.millrace.bench;

import io.millrace.bench.load.Clients;
import io.millrace.bench.load.ProcessUsage;
import io.millrace.nodes.NodeProcess;
import java.time.Duration;
import java.util.Optional;

/// Measures the time from the start of the process, on an empty directory, until the first record
/// of a waiting producer is acknowledged, on a topic that is auto-created. Also measures the memory
/// of the idle broker.
final class StartPart implements Part {
  private final Duration idle;

  StartPart(Duration idle) {
    this.idle = idle;
  }

  @Override
  public void run(NodeProcess broker, Recorder recorder) throws Exception {
    Optional<Duration> format = broker.format();
    if (format.isPresent()) {
      recorder.record(Measure.FORMAT, format.get().toNanos() / 1e6);
    }
    long startNs = System.nanoTime();
    broker.launch();
    Clients.produceOne(broker.bootstrap(), "first", 0);
    recorder.record(Measure.FIRST_ACK, (System.nanoTime() - startNs) / 1e6);
    Thread.sleep(idle);
    ProcessUsage usage = ProcessUsage.of(broker.handle());
    recorder.record(Measure.IDLE_RESIDENT, usage.residentBytes() / 1e6);
    recorder.record(Measure.IDLE_PROPORTIONAL, usage.proportionalBytes() / 1e6);
  }
}
