package io.millrace.host;

/// Random numbers, also used to generate ids.
public interface Entropy {
  long nextLong();

  /// A number from 0 up to, not including, `bound`; `bound` is positive. It may be predictable, so
  /// use it for choices and jitter, not for ids.
  int nextInt(int bound);

  /// Whether to take the rare path at the named site on purpose. Always false in production. The
  /// simulator activates a random choice of sites in each run.
  boolean rarely(String site);
}
