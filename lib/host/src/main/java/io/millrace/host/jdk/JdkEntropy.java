package io.millrace.host.jdk;

import io.millrace.host.Entropy;
import java.security.SecureRandom;
import java.util.concurrent.ThreadLocalRandom;

/// Random numbers. [#nextLong] is cryptographically secure, since ids and secrets are generated
/// from it.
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

  /// Created lazily, because initializing the generator adds about 20 ms to startup.
  private static final class Source {
    static final SecureRandom RANDOM = new SecureRandom();
  }
}
