package io.millrace.ops.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.protocol.TopicPartition;
import java.net.URLEncoder;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class CursorTest {
  @Test
  void anyOffsetsComeBack() {
    long seed = new SplittableRandom().nextLong();
    SplittableRandom random = new SplittableRandom(seed);
    for (int count : new int[] {1, 300, 600, 1500, 15_000}) {
      Map<TopicPartition, Long> offsets = new TreeMap<>();
      for (int i = 0, partition = 0;
          i < count;
          i++, partition += random.nextInt(9) == 0 ? 200 : 1) {
        offsets.put(
            new TopicPartition("t", partition),
            random.nextLong(i % 100 == 0 ? 999_999_999_999_999_999L : 1L << 32));
      }
      String cursor = Cursor.format(offsets);
      assertThat(Cursor.parse("t", cursor)).as("seed %d", seed).isEqualTo(offsets);
      assertThat(URLEncoder.encode(cursor, UTF_8).length()).isLessThan(Math.max(7500, 8 * count));
      if (count >= 1500) {
        assertThatThrownBy(() -> Cursor.parse("t", cursor.substring(0, 4001)))
            .isInstanceOf(IllegalArgumentException.class);
      }
    }
  }

  @Test
  void aPlainCursorOfAnyLengthIsRead() {
    assertThat(Cursor.format(Cursor.parse("t", "0:17,1:4"))).isEqualTo("0:17,1:4");
    String wide = IntStream.range(0, 1500).mapToObj(i -> i + ":7").collect(Collectors.joining(","));
    assertThat(Cursor.parse("t", wide))
        .hasSize(1500)
        .containsEntry(new TopicPartition("t", 1499), 7L);
  }
}
