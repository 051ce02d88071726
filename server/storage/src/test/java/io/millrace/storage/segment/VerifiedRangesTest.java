package io.millrace.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Disk;
import io.millrace.protocol.TopicPartition;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.Fixture;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.log.PartitionLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class VerifiedRangesTest {
  private static final int UNIT = VerifiedRanges.MIN_BYTES;

  private final VerifiedRanges ranges = new VerifiedRanges();

  @Test
  void theNextReaderSkipsWhatWasJustVerified() {
    ranges.add(0, UNIT, 0);
    ranges.add(UNIT, 3 * UNIT, 10);
    assertThat(ranges.endFrom(100, 20)).isEqualTo(3 * UNIT);
    assertThat(ranges.endFrom(100, VerifiedRanges.LIMIT_NANOS)).isEqualTo(100);
  }

  @Test
  void aReadThatMeetsDamageAfterAVerifiedRangeEndsAtItsOffset() {
    try (Simulation simulation = new Simulation(1)) {
      SimulatedHost host = simulation.host("node");
      simulation.run(host, "read", () -> readUpToDamage(host));
    }
  }

  private static void readUpToDamage(SimulatedHost host) throws IOException, InterruptedException {
    LogConfig config = ConfigBuilder.from(Fixture.CONFIG).segmentBytes(1 << 20).build();
    PartitionLog log =
        LogDirectory.open(host, Path.of("/data"), Fixture.OPTIONS)
            .openLog(new TopicPartition("a", 0), Fixture.TOPIC_ID, config);
    for (int i = 0; i < 3; i++) {
      Fixture.append(log, Fixture.batch(1, UNIT, host.clock().wallMs()));
    }
    host.clock().sleep(Duration.ofSeconds(5));
    Path segment = log.view().segments().first().file().path();
    try (Disk.File file = host.disk().open(segment, Disk.OpenMode.EXISTING)) {
      file.write(ByteBuffer.wrap(new byte[] {9, 1, 7, 3}), UNIT + UNIT / 2);
    }

    for (int reader = 0; reader < 2; reader++) {
      try (LogSlice slice = log.read(0, 1 << 20, 3, true).orThrow()) {
        assertThat(slice.endOffset()).isOne();
      }
    }
  }

  @Test
  void noByteIsSkippedThatWasNotVerifiedWithinTheLimit() {
    SplittableRandom random = new SplittableRandom(1);
    long[] verified = new long[40];
    long now = VerifiedRanges.LIMIT_NANOS;
    for (int step = 0; step < 10_000; step++) {
      now += random.nextLong(VerifiedRanges.LIMIT_NANOS / 4);
      int from = random.nextInt(36);
      int to = from + random.nextInt(1, 5);
      ranges.add(from * UNIT, to * UNIT, now);
      Arrays.fill(verified, from, to, now);
      int begin = random.nextInt(40);
      for (int unit = begin; unit < ranges.endFrom(begin * UNIT, now) / UNIT; unit++) {
        assertThat(now - verified[unit]).isLessThan(VerifiedRanges.LIMIT_NANOS);
      }
    }
  }
}
