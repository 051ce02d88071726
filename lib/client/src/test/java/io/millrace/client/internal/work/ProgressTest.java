package io.millrace.client.internal.work;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class ProgressTest {
  /// Compares with a plain set of unfinished offsets.
  @Test
  void nothingIsDoneBeforeAllBeforeIt() {
    for (int seed = 0; seed < 200; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      long next = random.nextInt(100);
      Progress progress = new Progress(next);
      TreeSet<Long> open = new TreeSet<>();
      List<Progress.Entry> entries = new ArrayList<>();
      for (int step = 0; step < 300; step++) {
        if (random.nextBoolean() || entries.isEmpty()) {
          // Compaction and markers leave gaps.
          long offset = next + random.nextInt(3);
          entries.add(progress.begin(offset));
          open.add(offset);
          next = offset + 1;
        } else {
          Progress.Entry done = entries.remove(random.nextInt(entries.size()));
          progress.end(done);
          open.remove(done.offset);
        }
        if (random.nextInt(10) == 0) {
          next += random.nextInt(5);
          progress.skipTo(next);
        }
        assertThat(progress.doneTo())
            .as("seed %d", seed)
            .isEqualTo(open.isEmpty() ? next : open.first());
        long limit = next - random.nextInt(20);
        assertThat(progress.openUpTo(limit))
            .as("seed %d", seed)
            .isEqualTo(open.headSet(limit, true).size());
      }
    }
  }
}
