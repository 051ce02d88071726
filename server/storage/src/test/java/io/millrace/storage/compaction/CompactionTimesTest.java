package io.millrace.storage.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.Fixture;
import io.millrace.storage.checkpoint.CompactionTimes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CompactionTimesTest {
  private static final long RETENTION_MS = 1_600;

  @TempDir Path log;

  private CompactionTimes open() {
    return new CompactionTimes(Fixture.host().disk(), log);
  }

  private CompactionTimes compactedAt(long nowMs) {
    CompactionTimes times = open();
    assertThat(times.update(7, nowMs, RETENTION_MS)).isTrue();
    return times;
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
      long exact = Math.max(0, now - RETENTION_MS);
      assertThat(settled(times, now, now)).isBetween(exact - 100, exact);
    }
    times.write();
    assertThat(Files.readAllLines(log.resolve("compaction-times"))).hasSize(3 + 2 * 17);
    assertThat(settled(open(), 5_000, 5_000)).isEqualTo(times.settledOffset());
  }

  @Test
  void aReplicaThatLeavesRestartsTheTimeAlsoWhileTheLogIsClosed() throws IOException {
    CompactionTimes times = compactedAt(0);
    times.watchReplicas(() -> List.of(1, 2));
    assertThat(settled(times, 7, RETENTION_MS)).isEqualTo(7);
    times.write();
    for (CompactionTimes each : List.of(times, open())) {
      each.watchReplicas(() -> List.of(1));
      assertThat(each.settledOffset()).isZero();
      assertThat(settled(each, 7, 5_000)).isZero();
      assertThat(settled(each, 7, 5_000 + RETENTION_MS)).isEqualTo(7);
    }
  }

  @Test
  void whatTheFileLacksCountsAsCompactedNow() throws IOException {
    compactedAt(0).write();
    Path file = log.resolve("compaction-times");
    String whole = Files.readString(file);
    assertThat(settled(open(), 9, 5_000)).isEqualTo(7);
    for (int length = 0; length < whole.length() - 1; length++) {
      Files.writeString(file, whole.substring(0, length));
      assertThat(settled(open(), 9, 5_000)).isZero();
    }
  }

  @Test
  void aTimeInTheFutureCountsAsNow() {
    CompactionTimes times = compactedAt(1_000_000);
    assertThat(settled(times, 7, 0)).isZero();
    assertThat(settled(times, 7, RETENTION_MS)).isEqualTo(7);
  }
}
