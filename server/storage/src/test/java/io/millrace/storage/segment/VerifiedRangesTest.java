package io.millrace.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;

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
