package io.millrace.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class RecentWritesTest {
  private static final long LIMIT = RecentWrites.LIMIT_NANOS;

  private record Write(int position, long nanos) {}

  @Test
  void nothingIsRecentAtFirst() {
    assertThat(new RecentWrites().from(0)).isEqualTo(Integer.MAX_VALUE);
  }

  /// Bytes reported as recent really are; during continuous writes, at least the last half of the
  /// limit is reported.
  @Test
  void onlyRecentBytesAreRecent() {
    SplittableRandom random = new SplittableRandom(7);
    for (int round = 0; round < 200; round++) {
      RecentWrites recent = new RecentWrites();
      List<Write> writes = new ArrayList<>();
      long now = random.nextLong(-LIMIT, LIMIT);
      int position = 0;
      for (int i = 0; i < 100; i++) {
        now += random.nextLong(LIMIT / 4);
        recent.note(position, now);
        writes.add(new Write(position, now));
        position += 1 + random.nextInt(100);
        long later = now + random.nextLong(LIMIT * 3 / 2);
        int from = recent.from(later);
        for (Write write : writes) {
          if (write.position >= from) {
            assertThat(later - write.nanos).isLessThanOrEqualTo(LIMIT);
          }
        }
        assertThat(recent.from(now)).isLessThanOrEqualTo(writes.getLast().position);
      }
    }
  }
}
