package io.millrace.scenarios.swarm;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/// The random choices of one part of a run.
final class Dice {
  private final SplittableRandom random;

  /// The stream with this name. It does not depend on which other streams a run has.
  Dice(long seed, String name) {
    this.random = new SplittableRandom(new SplittableRandom(seed).nextLong() + name.hashCode());
  }

  long seed() {
    return random.nextLong();
  }

  boolean percent(int chance) {
    return random.nextInt(100) < chance;
  }

  /// A number from `first` to `last`, both included.
  int between(int first, int last) {
    return random.nextInt(first, last + 1);
  }

  Duration millis(int shortest, int longest) {
    return Duration.ofMillis(between(shortest, longest));
  }

  <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  <T> Optional<T> tryPick(List<T> choices) {
    return choices.isEmpty() ? Optional.empty() : Optional.of(pick(choices));
  }

  String any(String... choices) {
    return pick(List.of(choices));
  }
}
