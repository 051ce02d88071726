package io.millrace.coordinator.share;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class OffsetSetTest {
  @Test
  void behavesLikeABitSet() {
    for (long seed = 0; seed < 100L * Integer.getInteger("millrace.rounds", 1); seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      OffsetSet set = new OffsetSet();
      BitSet bits = new BitSet();
      for (int step = 0; step < 60; step++) {
        int first = random.nextInt(60);
        int last = first + random.nextInt(random.nextBoolean() ? 2 : 15);
        BitSet seen = new BitSet();
        set.forEach(first, last, (from, to) -> seen.set((int) from - first, (int) to + 1 - first));
        assertThat(seen).as("seed %d", seed).isEqualTo(bits.get(first, last + 1));
        assertThat(set.isDisjoint(first, last)).as("seed %d", seed).isEqualTo(seen.isEmpty());
        assertThat(set.endOfRangeAt(first)).as("seed %d", seed).isEqualTo(bits.nextClearBit(first));
        if (random.nextBoolean()) {
          set.add(first, last);
          bits.set(first, last + 1);
        } else {
          assertThat(set.remove(first, last)).as("seed %d", seed).isEqualTo(seen.cardinality());
          bits.clear(first, last + 1);
        }
        assertThat(set.size()).as("seed %d", seed).isEqualTo(bits.cardinality());
        assertThat(set.rangeCount())
            .as("seed %d", seed)
            .isEqualTo(bits.stream().filter(bit -> !bits.get(bit + 1)).count());
      }
    }
  }
}
