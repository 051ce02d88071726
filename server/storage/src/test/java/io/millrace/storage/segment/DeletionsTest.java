package io.millrace.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.host.ForwardingDisk;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// The pace of removals, with files that claim the size of a whole round.
final class DeletionsTest {
  private static final Path DIRECTORY = Path.of("/data/t-0");

  @AutoClose private final Simulation simulation = new Simulation(1);
  private final SimulatedHost host = simulation.host("node");
  private boolean isFull;
  private final Disk disk =
      new ForwardingDisk(host.disk()) {
        @Override
        public long size(Path path) {
          return Deletions.ROUND_BYTES;
        }

        @Override
        public void delete(Path path) throws IOException {
          if (isFull) {
            throw new DiskFullException("no space to delete " + path);
          }
          super.delete(path);
        }
      };
  private final Deletions deletions = new Deletions(host.with(disk), () -> {});

  private void deleteFiles(int count) throws IOException {
    disk.createDirectories(DIRECTORY);
    for (int i = 0; i < count; i++) {
      disk.open(DIRECTORY.resolve(i + ".log"), Disk.OpenMode.CREATE_NEW).close();
    }
    deletions.addDirectory(DIRECTORY, 0);
  }

  @Test
  void eachRoundRemovesMoreUntilNothingIsOverdue() {
    simulation.run(
        host,
        "delete",
        () -> {
          deleteFiles(8);
          for (int left : List.of(7, 5, 2)) {
            deletions.runDue(() -> {});
            assertThat(disk.list(DIRECTORY)).hasSize(left);
            host.clock().sleep(Duration.ofSeconds(1));
          }
          deletions.runDue(() -> {});
          assertThat(disk.exists(DIRECTORY)).isFalse();
          assertThat(deletions.arePending()).isFalse();
        });
  }

  @Test
  void aDiskThatIsShortOfSpaceDoesNotWait() {
    simulation.run(
        host,
        "delete",
        () -> {
          deleteFiles(8);
          deletions.runDue(() -> {});
          host.clock().sleep(Duration.ofSeconds(1));
          deletions.runEarly();
          assertThat(disk.exists(DIRECTORY)).isFalse();
        });
  }

  @Test
  void aRemovalThatNeedsSpaceIsTriedAgain() {
    simulation.run(
        host,
        "delete",
        () -> {
          deleteFiles(1);
          isFull = true;
          deletions.runDue(() -> {});
          isFull = false;
          deletions.runAll();
          assertThat(disk.exists(DIRECTORY)).isFalse();
        });
  }
}
