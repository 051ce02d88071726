package io.millrace.storage.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class LatestOffsetsTest {
  /// The key and the results of the reference implementation's test vectors.
  @Test
  void hashIsSipHash() {
    KeyHash hash = new KeyHash(0x0706050403020100L, 0x0f0e0d0c0b0a0908L);
    ByteBuffer counting = ByteBuffer.allocate(64);
    for (int i = 0; i < 64; i++) {
      counting.put(i, (byte) i);
    }
    hash.update(counting, 0, 0);
    assertThat(hex(hash)).isEqualTo("a3817f04ba25a8e66df67214c7550293");
    hash.update(counting, 0, 1);
    assertThat(hex(hash)).isEqualTo("da87c1d86b99af44347659119b22fc45");
    hash.update(counting, 0, 8);
    assertThat(hex(hash)).isEqualTo("3b62a9ba6258f5610f83e264f31497b4");
  }

  private static String hex(KeyHash hash) {
    return "%016x%016x"
        .formatted(Long.reverseBytes(hash.first()), Long.reverseBytes(hash.second()));
  }

  @Test
  void knowsTheSameAsAMap() {
    SplittableRandom random = new SplittableRandom(1);
    for (int round = 0; round < 50; round++) {
      int keys = random.nextInt(1, 3_000);
      int mostBytes = random.nextInt(1, 4_000) * LatestOffsets.SLOT_BYTES;
      long first = random.nextLong(1L << 50);
      Map<Integer, Long> expected = new HashMap<>();
      ByteBuffer key = ByteBuffer.allocate(12);
      try (LatestOffsets latest =
          new LatestOffsets(new KeyHash(round, 1), first, 5_000, mostBytes)) {
        for (int i = 0; i < 5_000; i++) {
          int next = random.nextInt(keys);
          key.putInt(8, next);
          if (latest.put(key, 3, 9, first + i)) {
            expected.put(next, first + i);
          } else {
            assertThat(expected).doesNotContainKey(next);
            assertThat(latest.size())
                .isGreaterThanOrEqualTo(mostBytes / LatestOffsets.SLOT_BYTES * 4 / 5);
          }
        }
        assertThat(latest.size()).isEqualTo(expected.size());
        for (int i = 0; i < keys; i++) {
          key.putInt(8, i);
          assertThat(latest.get(key, 3, 9)).isEqualTo(expected.getOrDefault(i, LatestOffsets.NONE));
        }
      }
    }
  }
}
