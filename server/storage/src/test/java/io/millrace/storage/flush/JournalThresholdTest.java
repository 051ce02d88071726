package io.millrace.storage.flush;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class JournalThresholdTest {
  private final JournalThreshold threshold = new JournalThreshold();

  /// Writes frames of 1 to 500 kB to a model of a disk. Every seventh write is delayed by a busy
  /// CPU.
  private int bytesWith(long forceMicros, int megabytesPerSecond) {
    for (int i = 0; i < JournalThreshold.WINDOW; i++) {
      int bytes = i % 2 == 0 ? 1_000 : 500_000;
      long micros = forceMicros + bytes / megabytesPerSecond + (i % 7 == 0 ? 20_000 : 0);
      threshold.note(bytes, micros * 1_000);
    }
    return threshold.bytesIn(1 << 20);
  }

  @Test
  void followsTheDiskInBothDirections() {
    assertThat(threshold.bytesIn(1 << 20)).isEqualTo(JournalThreshold.MIN_BYTES);
    assertThat(bytesWith(1_000, 125)).isBetween(100_000, 125_000);
    assertThat(bytesWith(10_000, 200)).isEqualTo(JournalThreshold.MAX_BYTES);
    assertThat(bytesWith(100, 550)).isBetween(45_000, 55_000);
    assertThat(bytesWith(10, 1_000)).isEqualTo(JournalThreshold.MIN_BYTES);
  }

  @Test
  void aProducersWindowOfFiveBatchesGoesToTheJournal() {
    assertThat(threshold.bytesIn(5 * 16_384)).isGreaterThanOrEqualTo(5 * 16_384);
  }
}
