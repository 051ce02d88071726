package io.millrace.storage.health;

import static io.millrace.storage.Fixture.append;
import static io.millrace.storage.Fixture.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Host;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.FaultyDisk;
import io.millrace.storage.Fixture;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.Durability;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.recovery.RecoveryCase;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A failed write or fsync takes the directory offline, and is never retried.
final class FailureTest {
  @TempDir Path path;
  private final Host host = Fixture.host();
  private final FaultyDisk disk = new FaultyDisk(host.disk());

  private LogDirectory open() throws IOException {
    return LogDirectory.open(Fixture.withDisk(host, disk), path, Fixture.OPTIONS);
  }

  @Test
  void failedForce() throws IOException, InterruptedException {
    Semaphore failed = new Semaphore(0);
    try (LogDirectory directory = open()) {
      directory.onFailure(failed::release);
      PartitionLog log = Fixture.openLog(directory, Fixture.CONFIG);
      // Waits for the flusher's own round. After log.flush() that round may still be running, and
      // would fail the directory before the second append.
      Semaphore flushed = new Semaphore(0);
      log.setListener(_ -> flushed.release());
      append(log, batch(1, 10, 1));
      flushed.acquire();
      assertThat(log.flushedOffset()).isEqualTo(1);
      disk.failsForce = true;
      append(log, batch(1, 10, 1));
      failed.acquire();
      assertThat(directory.isFailed()).isTrue();
      assertThat(log.flushedOffset()).isEqualTo(1);
      disk.failsForce = false;
      int forces = disk.forces.get();
      assertOffline(directory, log);
      assertThat(Fixture.readAll(log, 0, 1000)).hasSize(2);
      assertThat(disk.forces).hasValue(forces);
      directory.onFailure(failed::release);
      failed.acquire();
    }
    // The failed directory was not closed cleanly.
    try (LogDirectory directory = open()) {
      PartitionLog log = Fixture.openLog(directory, Fixture.CONFIG);
      assertThat(log.damage().cases()).doesNotContain(RecoveryCase.CLEAN);
      append(log, batch(1, 10, 1));
    }
  }

  /// A repair or a move would try again, and take the next force for a success.
  @Test
  void failedForceOfAnotherTask() throws IOException {
    try (LogDirectory directory = open()) {
      LogConfig lazy = ConfigBuilder.from(Fixture.CONFIG).durability(Durability.REPLICATED).build();
      PartitionLog log = Fixture.openLog(directory, lazy);
      append(log, batch(1, 10, 1));
      disk.failsForce = true;

      assertThatThrownBy(log::flush).isInstanceOf(LogDirectoryFailedException.class);

      disk.failsForce = false;
      assertOffline(directory, log);
    }
  }

  /// The flusher's fsync has failed, and the truncation gets the lock of the log before it does.
  @Test
  void failedForceJustBeforeATruncation() throws IOException {
    try (LogDirectory directory = open()) {
      LogConfig lazy = ConfigBuilder.from(Fixture.CONFIG).durability(Durability.REPLICATED).build();
      PartitionLog log = Fixture.openLog(directory, lazy);
      append(log, batch(1, 10, 1));
      append(log, batch(1, 10, 1));
      disk.failsForce = true;
      assertThatThrownBy(() -> log.view().segments().active().force(false))
          .isInstanceOf(IOException.class);
      disk.failsForce = false;

      assertThatThrownBy(() -> log.truncateTo(1)).isInstanceOf(LogDirectoryFailedException.class);
    }
  }

  @Test
  void failedWrite() throws IOException {
    try (LogDirectory directory = open()) {
      PartitionLog log = Fixture.openLog(directory, Fixture.CONFIG);
      append(log, batch(1, 10, 1));
      disk.failsWrite = true;
      assertThatThrownBy(() -> append(log, batch(1, 10, 1)))
          .isInstanceOf(LogDirectoryFailedException.class)
          .hasMessageContaining("offline until restart");
      disk.failsWrite = false;
      assertThat(log.logEndOffset()).isEqualTo(1);
      assertOffline(directory, log);
    }
  }

  /// If a deleted file cannot be renamed for lack of space, it is removed immediately. A new
  /// segment may have its name by the time that deleted files are removed.
  @Test
  void aSegmentWithTheNameOfADeletedOneStays() throws IOException {
    try (LogDirectory directory = open()) {
      PartitionLog log = Fixture.openLog(directory, Fixture.CONFIG);
      append(log, batch(1, 10, 1));
      disk.untilFull.set(2); // after the mark of the truncation
      log.truncateFullyAndStartAt(0);
      assertThat(disk.untilFull.get()).isNotPositive();
      append(log, batch(2, 10, 1));
    }
    try (LogDirectory directory = open()) {
      PartitionLog log = Fixture.openLog(directory, Fixture.CONFIG);
      assertThat(log.damage().cases()).containsExactly(RecoveryCase.CLEAN);
      assertThat(log.logEndOffset()).isEqualTo(2);
    }
  }

  private static void assertOffline(LogDirectory directory, PartitionLog log) {
    assertThat(directory.isFailed()).isTrue();
    assertThatThrownBy(() -> append(log, batch(1, 10, 1)))
        .isInstanceOf(LogDirectoryFailedException.class);
    assertThatThrownBy(log::flush).isInstanceOf(LogDirectoryFailedException.class);
    assertThatThrownBy(directory::checkpoint).isInstanceOf(LogDirectoryFailedException.class);
    assertThatThrownBy(() -> log.advanceLogStartOffset(1))
        .isInstanceOf(LogDirectoryFailedException.class);
    assertThatThrownBy(
            () ->
                directory.openLog(
                    new io.millrace.protocol.TopicPartition("other", 0),
                    Fixture.TOPIC_ID,
                    Fixture.CONFIG))
        .isInstanceOf(LogDirectoryFailedException.class);
  }
}
