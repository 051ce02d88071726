package io.millrace.mirror.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class PatternsTest {
  private static String text(SplittableRandom random, String letters) {
    return random
        .ints(random.nextInt(7), 0, letters.length())
        .mapToObj(i -> letters.substring(i, i + 1))
        .collect(Collectors.joining());
  }

  @Test
  void agreesWithRegularExpressions() {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 20_000; i++) {
      String pattern = text(random, "ab*?");
      String name = text(random, "ab*");
      assertThat(Patterns.matches(pattern, name))
          .as("%s on %s", pattern, name)
          .isEqualTo(name.matches(pattern.replace("?", ".").replace("*", ".*")));
    }
  }
}
