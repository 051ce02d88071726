package io.millrace.storage.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.TopicPartition;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.Fixture;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.OpenFiles;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.segment.SegmentBudget;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ProducerBudgetTest {
  private static final Path DATA = Path.of("/data");
  private static final int MAX_ENTRIES = 200;
  private static final int LOGS = 20;

  private final Simulation simulation = new Simulation(1);
  private final SimulatedHost host = simulation.host("node");

  @AfterEach
  void close() {
    simulation.close();
  }

  private List<PartitionLog> open(int maxEntries) throws IOException {
    ProducerBudget budget = new ProducerBudget((long) maxEntries * ProducerBudget.ENTRY_BYTES);
    LogDirectory directory =
        LogDirectory.open(
            host,
            DATA,
            Fixture.OPTIONS.withBudgets(
                budget, new SegmentBudget(1 << 20), new OpenFiles(() -> 100)));
    List<PartitionLog> logs = new ArrayList<>();
    for (int i = 0; i < LOGS; i++) {
      logs.add(directory.openLog(new TopicPartition("t", i), Fixture.TOPIC_ID, Fixture.CONFIG));
    }
    return logs;
  }

  private static int entries(List<PartitionLog> logs) {
    return logs.stream().mapToInt(log -> log.activeProducers().size()).sum();
  }

  private void writeAsJob(List<PartitionLog> logs, long producerId)
      throws IOException, InterruptedException {
    for (PartitionLog log : logs) {
      Fixture.append(log, Fixture.ofProducer(producerId, 0, 0, 1));
    }
    host.clock().sleep(Duration.ofMillis(5));
  }

  @Test
  void shortLivedProducersGoAndThoseInUseOrInATransactionStay() {
    simulation.run(
        host,
        "test",
        () -> {
          List<PartitionLog> logs = open(MAX_ENTRIES);
          PartitionLog first = logs.getFirst();
          Fixture.appendInTransaction(first, 1, 0, 0, 1);
          for (int job = 0; job < 100; job++) {
            Fixture.append(first, Fixture.ofProducer(2, 0, job, 1));
            writeAsJob(logs, 100 + job);
            assertThat(entries(logs)).isLessThanOrEqualTo(MAX_ENTRIES + 1);
            assertThat(Fixture.append(first, Fixture.ofProducer(2, 0, job, 1)).duplicate())
                .isTrue();
          }
          assertThat(first.firstUnstableOffset()).isZero();
          assertThat(first.hasProducer(100)).isFalse();
          assertThat(logs).allMatch(log -> log.hasProducer(199));
        });
  }

  @Test
  void stateOfALargerHeapIsLoadedWithinTheBudget() {
    simulation.run(
        host,
        "before",
        () -> {
          List<PartitionLog> logs = open(10_000);
          for (int job = 0; job < 100; job++) {
            writeAsJob(logs, job);
          }
          assertThat(entries(logs)).isEqualTo(100 * LOGS);
        });
    host.kill();
    host.restart();
    simulation.run(
        host,
        "after",
        () -> assertThat(entries(open(MAX_ENTRIES))).isBetween(MAX_ENTRIES / 2, MAX_ENTRIES));
  }
}
