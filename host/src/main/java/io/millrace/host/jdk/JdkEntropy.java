package io.millrace.host.jdk;

import io.millrace.host.Entropy;
import java.security.SecureRandom;
import java.util.concurrent.ThreadLocalRandom;

/// Random numbers. Those of [#nextLong] are unpredictable, since ids and secrets are made from
/// them.
final class JdkEntropy implements Entropy {
  @Override
  public long nextLong() {
    return Source.RANDOM.nextLong();
  }

  @Override
  public int nextInt(int bound) {
    return ThreadLocalRandom.current().nextInt(bound);
  }

  @Override
  public boolean rarely(String site) {
    return false;
  }

  /// Created at the first use, because setting up the generator takes some 20 ms of the start of a
  /// process.
  private static final class Source {
    static final SecureRandom RANDOM = new SecureRandom();
  }
}
