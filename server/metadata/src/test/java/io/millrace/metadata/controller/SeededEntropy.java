package io.millrace.metadata.controller;

import io.millrace.host.Entropy;
import java.util.SplittableRandom;

/// Random numbers that are reproducible from a seed.
public final class SeededEntropy implements Entropy {
  private final SplittableRandom random;

  public SeededEntropy(long seed) {
    random = new SplittableRandom(seed);
  }

  @Override
  public long nextLong() {
    return random.nextLong();
  }

  @Override
  public int nextInt(int bound) {
    return random.nextInt(bound);
  }

  @Override
  public boolean rarely(String site) {
    return false;
  }
}
