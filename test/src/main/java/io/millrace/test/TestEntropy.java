package io.millrace.test;

import io.millrace.host.Entropy;
import java.util.concurrent.ThreadLocalRandom;

/// Non-secure random numbers. Initializing a secure source would be the slowest part of starting a
/// test broker.
final class TestEntropy implements Entropy {
  @Override
  public long nextLong() {
    return ThreadLocalRandom.current().nextLong();
  }

  @Override
  public int nextInt(int bound) {
    return ThreadLocalRandom.current().nextInt(bound);
  }

  @Override
  public boolean rarely(String site) {
    return false;
  }
}
