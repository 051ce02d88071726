package io.millrace.storage.flush;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.simulator.DiskFaults;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.Fixture;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.log.DeferredFlushes;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.recovery.RecoveryCase;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Flushes outside of the flusher's task: by a writer, and at a start.
final class FlushTest {
  private static final Path PATH = Path.of("/data");

  private final Simulation simulation = new Simulation(1);
  private final SimulatedHost host = simulation.host("node");

  @AfterEach
  void close() {
    simulation.close();
  }

  private PartitionLog open() throws IOException, InterruptedException {
    LogDirectory directory =
        LogDirectory.open(host, PATH, Fixture.OPTIONS.withJournalBytes(40_000));
    host.clock().sleep(Duration.ofMillis(1)); // until the flusher waits
    return Fixture.openLog(directory, Fixture.CONFIG);
  }

  private void appendAndFlush(PartitionLog log) throws IOException, InterruptedException {
    Fixture.append(log, Fixture.batch(1, 500, 1));
    awaitFlushed(log);
  }

  private void awaitFlushed(PartitionLog log) throws InterruptedException {
    do {
      host.clock().sleep(Duration.ofMillis(1));
    } while (log.flushedOffset() < log.logEndOffset());
  }

  /// Gives a log its first record. Only then are its files durable, so that it can use the journal.
  private PartitionLog begun(PartitionLog log) throws IOException, InterruptedException {
    appendAndFlush(log);
    return log;
  }

  private static PartitionLog other(LogDirectory directory) throws IOException {
    return directory.openLog(new TopicPartition("other", 0), new Uuid(7, 7), Fixture.CONFIG);
  }

  @Test
  void aWriterThatStallsHoldsUpNoOtherWriter() {
    simulation.run(
        host,
        "append",
        () -> {
          PartitionLog log = begun(open());
          Fixture.append(log, Fixture.batch(1, 10, 1), new DeferredFlushes());
          host.clock().sleep(Duration.ofSeconds(1));
          assertThat(log.flushedOffset()).isOne();
          Fixture.append(log, Fixture.batch(1, 10, 1));
          host.clock().sleep(Duration.ofSeconds(1));
          assertThat(log.flushedOffset()).isEqualTo(3);
        });
  }

  @Test
  void aWriterFlushesItsLogsInOneRound() {
    simulation.run(
        host,
        "append",
        () -> {
          LogDirectory directory = LogDirectory.open(host, PATH, Fixture.withJournal());
          List<PartitionLog> logs =
              List.of(begun(Fixture.openLog(directory, Fixture.CONFIG)), begun(other(directory)));
          long before = directory.work().flushes();
          DeferredFlushes flushes = new DeferredFlushes();
          for (int i = 0; i < 6; i++) {
            Fixture.append(logs.get(i % 2), Fixture.batch(1, 10, 1), flushes);
          }
          flushes.run();
          assertThat(logs).extracting(PartitionLog::flushedOffset).containsExactly(4L, 4L);
          assertThat(directory.work().flushes() - before).isOne();
          assertThat(flushes.isEmpty()).isTrue();
        });
  }

  @Test
  void aWriterLeavesItsLogToAFlusherThatIsBusy() {
    simulation.run(
        host,
        "append",
        () -> {
          LogDirectory directory = LogDirectory.open(host, PATH, Fixture.withJournal());
          PartitionLog log = begun(Fixture.openLog(directory, Fixture.CONFIG));
          assertThat(log.home().flusher().tryTakeTurn()).isTrue();
          DeferredFlushes flushes = new DeferredFlushes();
          Fixture.append(log, Fixture.batch(1, 500, 1), flushes);
          flushes.run();
          assertThat(log.flushedOffset()).isOne();
          log.home().flusher().runRound();
          assertThat(log.flushedOffset()).isEqualTo(2);
        });
  }

  @Test
  void logsInSeveralDirectoriesAreLeftToTheirFlushers() {
    simulation.run(
        host,
        "append",
        () -> {
          PartitionLog first = begun(open());
          PartitionLog second =
              begun(other(LogDirectory.open(host, Path.of("/second"), Fixture.withJournal())));
          DeferredFlushes flushes = new DeferredFlushes();
          Fixture.append(first, Fixture.batch(1, 10, 1), flushes);
          Fixture.append(second, Fixture.batch(1, 10, 1), flushes);
          flushes.run();
          assertThat(first.flushedOffset()).as("the writer has not waited").isOne();
          awaitFlushed(first);
          awaitFlushed(second);
        });
  }

  @Test
  void theJournalTakesSmallAppendsWithoutReadingTheSegment() {
    simulation.run(
        host,
        "append",
        () -> {
          PartitionLog log = open();
          appendAndFlush(log);
          // After a read that fails, the flusher would force the segment.
          host.disk().faults().fail(DiskFaults.Operation.READ, log.path());
          host.disk().faults().fail(DiskFaults.Operation.FORCE, log.path());
          appendAndFlush(log);
          assertThat(log.flushedOffset()).isEqualTo(2);
        });
  }

  @Test
  void aSlowSegmentHoldsUpNoRound() {
    simulation.run(
        host,
        "append",
        () -> {
          LogDirectory directory = LogDirectory.open(host, PATH, Fixture.withJournal());
          PartitionLog small = begun(other(directory));
          PartitionLog large = begun(Fixture.openLog(directory, Fixture.CONFIG));
          host.disk().faults().hang(large.path());
          Fixture.append(large, Fixture.batch(1, 50_000, 1));
          appendAndFlush(small);
          assertThat(large.flushedOffset()).isOne();
        });
  }

  /// Rounds of one append and of several, in different sizes.
  @Test
  void roundsOfSmallAndLargeAppendsOutliveALossOfPower() {
    int large = 2048;
    int[][] rounds = {{1}, {5, 6}, {large, 7}, {7, large}, {8, large, 8}, {900, 900, 900, 9}, {10}};
    long[] end = {0};
    simulation.run(
        host,
        "append",
        () -> {
          PartitionLog log = open();
          for (int[] sizes : rounds) {
            DeferredFlushes flushes = new DeferredFlushes();
            for (int size : sizes) {
              Fixture.append(log, Fixture.batch(1, size, ++end[0]), flushes);
            }
            flushes.run();
            awaitFlushed(log);
          }
        });
    host.crash();
    host.restart();
    simulation.run(host, "look", () -> assertThat(open().logEndOffset()).isEqualTo(end[0]));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTailThatAStartAcceptsOutlivesALossOfPower(boolean isJournaled) {
    simulation.run(
        host,
        "append",
        () -> {
          PartitionLog log = open();
          appendAndFlush(log);
          log.checkpoints().write();
          if (isJournaled) {
            appendAndFlush(log);
          }
          assertThat(log.home().flusher().tryTakeTurn()).isTrue(); // so the rest stays unflushed
          while (log.logEndOffset() < 50) {
            Fixture.append(log, Fixture.batch(1, 500, 1));
          }
          log.view().segments().active().file().drain();
        });
    host.kill();
    host.restart();
    simulation.run(
        host,
        "recover",
        () -> {
          var cases = open().damage().cases();
          assertThat(cases).contains(RecoveryCase.VALID_TAIL);
          assertThat(cases.contains(RecoveryCase.JOURNAL_REPLAYED)).isEqualTo(isJournaled);
        });
    host.crash();
    host.restart();
    simulation.run(host, "look", () -> assertThat(open().logEndOffset()).isEqualTo(50));
  }

  /// With one of these counts the newer file of the journal is the first, with another the second.
  @ParameterizedTest
  @ValueSource(ints = {40, 66})
  void aJournalThatWasHalfDeletedBringsNoCutRecordsBack(int count) {
    simulation.run(
        host,
        "append",
        () -> {
          PartitionLog log = open();
          for (int i = 0; i < count; i++) {
            appendAndFlush(log);
          }
          log.truncateTo(count - 30);
        });
    host.kill();
    host.restart();
    host.disk().faults().fail(DiskFaults.Operation.WRITE, PATH.resolve(Journal.FILE + 1));
    simulation.run(host, "fail", () -> assertThatIOException().isThrownBy(this::open));
    host.kill();
    host.restart();
    host.disk().faults().heal();
    simulation.run(host, "look", () -> assertThat(open().logEndOffset()).isEqualTo(count - 30));
  }
}
