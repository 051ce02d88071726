package io.millrace.storage.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.Fixture;
import io.millrace.storage.checkpoint.CompactionTimes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CompactionTimesTest {
  private static final long RETENTION_MS = 1_600;

  @TempDir Path log;

  private CompactionTimes open() {
    return new CompactionTimes(Fixture.host().disk(), log);
  }

  private static long settled(CompactionTimes times, long compactedTo, long nowMs) {
    var _ = times.update(compactedTo, nowMs, RETENTION_MS);
    return times.settledOffset();
  }

  @Test
  void aBusyLogSettlesNeverEarlyAndAtMostASixteenthLate() throws IOException {
    CompactionTimes times = open();
    // At each time, the log is compacted up to the offset with the same number.
    for (long now = 1; now <= 5_000; now++) {
      times.add(now - 1, now, RETENTION_MS);
      long exact = Math.max(0, now - RETENTION_MS);
      assertThat(settled(times, now, now)).isBetween(exact - 100, exact);
    }
    times.write();
    assertThat(Files.readAllLines(log.resolve("compaction-times"))).hasSize(34);
    assertThat(settled(open(), 5_000, 5_000)).isEqualTo(times.settledOffset());
  }

  @Test
  void aLogOfAnEarlierVersionIsSettledUntilItsTimeRestarts() {
    CompactionTimes times = open();
    assertThat(settled(times, 7, 0)).isEqualTo(7);
    times.restart();
    assertThat(times.settledOffset()).isZero();
    assertThat(settled(times, 7, 100)).isZero();
    assertThat(settled(times, 7, 100 + RETENTION_MS)).isEqualTo(7);
  }

  @Test
  void aDamagedFileRestartsTheTime() throws IOException {
    CompactionTimes times = open();
    times.add(3, 100, RETENTION_MS);
    times.write();
    Path file = log.resolve("compaction-times");
    String whole = Files.readString(file);
    assertThat(settled(open(), 7, 200)).isEqualTo(3);
    for (int length = 0; length < whole.length() - 1; length++) {
      Files.writeString(file, whole.substring(0, length));
      assertThat(settled(open(), 7, 200)).isZero();
    }
  }

  @Test
  void aTimeInTheFutureCountsAsNow() {
    CompactionTimes times = open();
    times.add(3, 1_000_000, RETENTION_MS);
    assertThat(settled(times, 7, 0)).isEqualTo(3);
    assertThat(settled(times, 7, RETENTION_MS)).isEqualTo(7);
  }
}
