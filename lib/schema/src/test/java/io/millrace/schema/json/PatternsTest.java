package io.millrace.schema.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(300)
final class PatternsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
      ^[a-z]{1,2048}$ ; abc ; aBc
      ^((\\w{1,4}:){7}\\w{1,4}|(\\w{1,4}:){1,7}:|(\\w{1,4}:){1,6}:\\w{1,4}|(\\w{1,4}:){1,5}(:\\w{1,4}){1,2})$ ; fe80::1 ; fe80
      ^(?!tmp)\\w+$ ; data ; tmp1
      ^(?=.*\\d)(?=.*[a-z]).{4,}$ ; abc1 ; abcd
      (?<!a|bb)c ; bc ; bbc
      ^(?<the_quote>.)a\\k<the_quote>\\1$ ; -a-- ; -a+-
      ^(?!x)[[&&]{x}$ ; &{x} ; a{x}
      ^(?!x)[^]\\u00e9$ ; aé ; ae
      ^\\p{Letter}+$ ; aé ; a1
      """)
  void matches(String pattern, String good, String bad) {
    Predicate<String> test = Patterns.compile(pattern);
    assertThat(test.test(good)).isTrue();
    assertThat(test.test(bad)).isFalse();
  }

  @Test
  void theEndIsNotBeforeALineFeed() {
    assertThat(Patterns.compile("^(?!b)a$").test("a\n")).isFalse();
  }

  @Test
  void backtrackingEnds() {
    for (String pattern :
        List.of(
            "(?!x)(.*a){20}b",
            "(|)".repeat(60) + "(?!)",
            "()" + "\\1?".repeat(60) + "(?!)",
            "(?!x)((){999}){999999}b",
            "^{999999999}b")) {
      assertThatExceptionOfType(Patterns.TooSlow.class)
          .as(pattern)
          .isThrownBy(() -> Patterns.compile(pattern).test("a".repeat(50)));
    }
    assertThatExceptionOfType(Patterns.TooSlow.class)
        .isThrownBy(() -> Patterns.compile("(?!x)(a|bc)*d").test("a".repeat(1_000_000)));
  }

  @Test
  void anyTextIsAPatternOrInvalid() {
    long seed = new SplittableRandom().nextLong();
    SplittableRandom random = new SplittableRandom(seed);
    String letters = "ab()[]{}\\^$|?*+,12<>=!:kpu-";
    for (int i = 0; i < 5000; i++) {
      String pattern =
          random
              .ints(random.nextInt(10), 0, letters.length())
              .mapToObj(at -> letters.substring(at, at + 1))
              .collect(Collectors.joining());
      Throwable thrown = catchThrowable(() -> Patterns.compile(pattern).test("ab1"));
      assertThat(
              thrown == null
                  || thrown instanceof Patterns.Invalid
                  || thrown instanceof Patterns.TooSlow)
          .as("seed %d: %s gives %s", seed, pattern, thrown)
          .isTrue();
    }
  }
}
