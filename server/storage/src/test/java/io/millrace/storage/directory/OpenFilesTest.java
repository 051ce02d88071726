package io.millrace.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Tasks;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.Fixture;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.file.DescriptorRetryDisk;
import io.millrace.storage.file.OpenFiles;
import io.millrace.storage.flush.Journal;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.producer.ProducerBudget;
import io.millrace.storage.segment.LogSlice;
import io.millrace.storage.segment.SegmentBudget;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// More segment files than descriptors, and a process that has none left.
final class OpenFilesTest {
  private static final Path DATA = Path.of("/data");
  private static final int LIMIT = 16;
  private static final int LOGS = 60;

  private final Simulation simulation = new Simulation(3);
  private final SimulatedHost host = simulation.host("node");
  private final OpenFiles files = new OpenFiles(() -> LIMIT);
  private final List<PartitionLog> logs = new ArrayList<>();

  @SuppressWarnings("NullAway.Init") // set by a task of the simulation
  private LogDirectory directory;

  @BeforeEach
  void fill() {
    run(
        () -> {
          directory =
              LogDirectory.open(
                  host.with(new DescriptorRetryDisk(host.disk(), host.clock(), files)),
                  DATA,
                  Fixture.withJournal()
                      .withBudgets(new ProducerBudget(1 << 20), new SegmentBudget(1 << 20), files));
          for (int i = 0; i < LOGS; i++) {
            logs.add(
                directory.openLog(new TopicPartition("t", i), Fixture.TOPIC_ID, Fixture.CONFIG));
            Fixture.append(logs.get(i), Fixture.batch(1, 10, i));
          }
        });
    simulation.runFor(Duration.ofSeconds(1));
  }

  @AfterEach
  void close() {
    simulation.close();
  }

  private void run(Tasks.Body body) {
    simulation.run(host, "test", body);
  }

  private static long timestampIn(LogSlice slice) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
    slice.file().read(bytes, slice.position());
    return BatchHeader.maxTimestamp(bytes, 0);
  }

  /// As for one fetch of all partitions.
  private List<LogSlice> readAll() throws IOException {
    List<LogSlice> slices = new ArrayList<>();
    for (PartitionLog log : logs) {
      slices.add(log.read(0, 1000, 1, true).orThrow());
    }
    return slices;
  }

  @Test
  void slicesThatWaitToBeSentHoldNoDescriptors() {
    run(
        () -> {
          List<LogSlice> slices = readAll();
          assertThat(host.disk().openFiles()).isLessThanOrEqualTo(LIMIT + Journal.FILES + 1);
          for (int i = 0; i < LOGS; i++) {
            assertThat(timestampIn(slices.get(i))).isEqualTo(i);
          }
        });
  }

  @Test
  void anEvictedFileIsNeverMistakenForALaterOneOfItsName() {
    run(
        () -> {
          LogSlice old = readAll().getFirst();
          TopicPartition name = logs.getFirst().partition();
          directory.deleteLog(name);
          Fixture.append(
              directory.openLog(name, new Uuid(9, 9), Fixture.CONFIG), Fixture.batch(1, 10, 777));
          assertThat(timestampIn(old)).isZero();

          logs.removeFirst();
          readAll();
          directory.home().deletions().runAll();
          assertThatThrownBy(() -> timestampIn(old)).isInstanceOf(NoSuchFileException.class);
        });
  }

  @Test
  void whatWasWrittenThroughAnEvictedDescriptorSurvivesAPowerLoss() {
    logs.forEach(log -> assertThat(log.flushedOffset()).isOne());
    host.crash();
    host.restart();
    run(
        () -> {
          LogDirectory again = LogDirectory.open(host, DATA, Fixture.OPTIONS);
          for (PartitionLog log : logs) {
            assertThat(
                    again.openLog(log.partition(), Fixture.TOPIC_ID, Fixture.CONFIG).logEndOffset())
                .isOne();
          }
        });
  }

  @Test
  void aLackOfDescriptorsIsWaitedOutAndFailsNothing() {
    host.disk().faults().limitDescriptors(0);
    Tasks.Task writer =
        host.tasks()
            .start(
                "writer",
                () -> {
                  for (PartitionLog log : logs) {
                    Fixture.append(log, Fixture.batch(1, 10, 0));
                  }
                  directory.checkpoint();
                });
    simulation.runFor(Duration.ofSeconds(90));
    assertThat(writer.isDone()).isFalse();

    // Fewer than the budget allows: idle files must be evicted.
    host.disk().faults().limitDescriptors(LIMIT - 4);
    simulation.runUntil(
        () -> logs.stream().allMatch(log -> log.flushedOffset() == 2), Duration.ofMinutes(1));
    assertThat(directory.isFailed()).isFalse();
  }
}
