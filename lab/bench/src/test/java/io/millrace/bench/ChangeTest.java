package io.millrace.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ChangeTest {
  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4, 5, 6, 10, 40})
  void intervalHoldsTheTrueFactorIn95PercentOfComparisons(int rounds) {
    var random = new Random(rounds);
    int hits = 0;
    for (int i = 0; i < 20_000; i++) {
      double[] ratios = new double[rounds];
      for (int round = 0; round < rounds; round++) {
        ratios[round] = 1.1 * Math.exp(0.2 * random.nextGaussian());
      }
      Change change = Change.of(ratios);
      hits += change.low() <= 1.1 && 1.1 <= change.high() ? 1 : 0;
    }

    assertThat(hits).isBetween(18_900, 19_100);
  }
}
