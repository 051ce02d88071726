package io.millrace.storage.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Disk;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.Fixture;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.health.DamageReports;
import io.millrace.storage.log.PartitionLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The check of cold data in the background.
final class ScrubberTest {
  private static final Path PATH = Path.of("/data");
  private static final Path REPLICA = PATH.resolve(Fixture.PARTITION.toString());

  /// Segments of three batches.
  private static final LogConfig CONFIG =
      ConfigBuilder.from(Fixture.CONFIG).segmentBytes(1200).build();

  private static final int BATCHES = 30;
  private static final int BATCH_BYTES = Fixture.batch(1, 300, 0).remaining();

  private final Simulation simulation = new Simulation(3);
  private final SimulatedHost host = simulation.host("node");
  private LogDirectory directory = open();

  @AfterEach
  void close() {
    simulation.run(host, "close", directory::close);
    simulation.close();
  }

  private LogDirectory open() {
    LogDirectory[] opened = new LogDirectory[1];
    simulation.run(
        host,
        "open",
        () -> {
          opened[0] = LogDirectory.open(host, PATH, Fixture.OPTIONS);
          PartitionLog log = Fixture.openLog(opened[0], CONFIG);
          for (long i = log.logEndOffset(); i < BATCHES; i++) {
            Fixture.append(log, Fixture.batch(1, 300, i));
          }
          log.flush();
        });
    return Objects.requireNonNull(opened[0]);
  }

  /// Changes a byte of the record at an offset.
  private void damage(long offset) {
    simulation.run(
        host,
        "damage",
        () -> {
          Path segment = REPLICA.resolve(LogNames.file(offset / 3 * 3, LogNames.LOG));
          try (Disk.File file = host.disk().open(segment, Disk.OpenMode.EXISTING)) {
            file.write(ByteBuffer.wrap(new byte[] {99}), offset % 3 * BATCH_BYTES + 200);
          }
        });
  }

  private DamageReports.Location found() {
    DamageReports.Location[] found = new DamageReports.Location[1];
    simulation.run(host, "take", () -> found[0] = directory.home().damages().take());
    return Objects.requireNonNull(found[0]);
  }

  @Test
  void findsWhatNobodyReads() {
    damage(16);
    directory.scrubWith(new ScrubOptions(1 << 20, Duration.ofDays(7)));
    assertThat(found()).isEqualTo(new DamageReports.Location(Fixture.PARTITION, 16));
  }

  /// 30 batches of 373 bytes at 100 bytes per second, after a minute of rest.
  @Test
  @Tag("slow")
  void takesItsTimeAndGoesOnAfterARestart() {
    directory.scrubWith(new ScrubOptions(100, Duration.ofDays(7)));
    simulation.runFor(Duration.ofSeconds(60 + 80));
    damage(3);
    simulation.run(host, "close", directory::close);
    directory = open();
    directory.scrubWith(new ScrubOptions(100, Duration.ofDays(7)));
    simulation.runFor(Duration.ofSeconds(60));
    damage(28);
    simulation.runFor(Duration.ofSeconds(20));
    long begin = simulation.nanos();
    assertThat(found().offset()).isEqualTo(28);
    assertThat(Duration.ofNanos(simulation.nanos() - begin))
        .isBetween(Duration.ofSeconds(1), Duration.ofSeconds(20));
    // Damage in the part already scrubbed is found in the next round.
    assertThat(found().offset()).isEqualTo(3);
    assertThat(Duration.ofNanos(simulation.nanos() - begin)).isGreaterThan(Duration.ofDays(6));
  }

  @Test
  void isTurnedOffAndOn() throws IOException {
    damage(16);
    directory.scrubWith(new ScrubOptions(100, Duration.ofDays(7)));
    simulation.runFor(Duration.ofSeconds(62));
    directory.scrubWith(new ScrubOptions(0, Duration.ofDays(7)));
    long begin = simulation.nanos();
    simulation.runFor(Duration.ofHours(2));
    directory.scrubWith(new ScrubOptions(100, Duration.ofDays(7)));
    assertThat(found().offset()).isEqualTo(16);
    assertThat(Duration.ofNanos(simulation.nanos() - begin)).isGreaterThan(Duration.ofHours(2));
  }

  @Test
  void continuesWhileTheDiskIsFull() {
    damage(28);
    host.disk().setCapacity(host.disk().usedBytes());
    directory.scrubWith(new ScrubOptions(100, Duration.ofDays(7)));

    assertThat(found().offset()).isEqualTo(28);
    host.disk().setCapacity(1L << 40);
  }
}
