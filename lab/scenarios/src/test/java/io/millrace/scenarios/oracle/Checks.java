package io.millrace.scenarios.oracle;

import java.util.function.Supplier;

/// Assertions whose messages are built only when they fail.
public final class Checks {
  private Checks() {}

  public static void require(boolean holds, Supplier<String> failure) {
    if (!holds) {
      throw new AssertionError(failure.get());
    }
  }
}
