package io.millrace.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Deadline;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.Fixture;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The deletion of a large topic is pending, and each of its logs takes 30 ms.
final class DirectoryJobsTest {
  private static final int LOGS = 1_000;
  private static final Uuid DELETED = new Uuid(7, 7);
  private static final Uuid OTHER = new Uuid(8, 8);

  private final Simulation simulation = new Simulation(1);
  private final SimulatedHost host = simulation.host("node");
  private final List<Integer> removed = new ArrayList<>();

  private interface Body {
    void run(DirectoryJobs jobs) throws InterruptedException;
  }

  @AfterEach
  void close() {
    simulation.close();
  }

  private void run(Body body) {
    simulation.run(
        host,
        "test",
        () -> {
          try (LogDirectory directory =
              LogDirectory.open(host, Path.of("/data"), Fixture.OPTIONS)) {
            for (int i = 0; i < LOGS; i++) {
              int index = i;
              directory
                  .jobs()
                  .addRemoval(new TopicPartition("big", i), DELETED, () -> remove(index));
            }
            body.run(directory.jobs());
          }
        });
  }

  private void remove(int index) {
    try {
      host.clock().sleep(Duration.ofMillis(30));
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
    removed.add(index);
  }

  /// Returns the number of logs that were gone when the job ran.
  private int runUrgent(DirectoryJobs jobs, String topic, Uuid id) {
    int[] gone = {-1};
    jobs.await(
        jobs.addUrgent(
            List.of(new TopicPartition(topic, 0)), List.of(id), () -> gone[0] = removed.size()));
    return gone[0];
  }

  @Test
  void anotherTopicWaitsForOneBatchAtMost() {
    run(
        jobs -> {
          jobs.start();
          jobs.awaitFew();
          host.clock().sleep(Duration.ofMillis(1));

          assertThat(runUrgent(jobs, "other", OTHER)).isBetween(0, 64);
        });
  }

  @Test
  void aNamesakeWaitsForTheDeletion() {
    run(jobs -> assertThat(runUrgent(jobs, "big", OTHER)).isEqualTo(LOGS));
  }

  @Test
  void anUndeletedTopicWaitsForItsDeletion() {
    run(jobs -> assertThat(runUrgent(jobs, "renamed", DELETED)).isEqualTo(LOGS));
  }

  @Test
  void nothingPassesAJobForAllLogs() {
    run(
        jobs -> {
          jobs.addForAllLogs(() -> {});

          assertThat(runUrgent(jobs, "other", OTHER)).isEqualTo(LOGS);
        });
  }

  @Test
  void logsAreRemovedTogether() {
    run(
        jobs -> {
          Deadline deadline = host.clock().deadlineIn(Duration.ofSeconds(3));
          jobs.awaitAll(deadline);

          assertThat(removed).hasSize(LOGS).doesNotHaveDuplicates();
          assertThat(jobs.arePending()).isFalse();
        });
  }
}
