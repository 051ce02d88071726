package io.millrace.client.internal.observe;

import java.io.PrintWriter;
import java.io.Writer;

/// Describes exceptions from application code, whose `getMessage` and `toString` may throw too.
public final class Failures {
  private Failures() {}

  /// Returns the exception's class and message.
  public static String describe(Throwable failure) {
    try {
      return String.valueOf(failure.toString());
    } catch (Throwable e) {
      return failure.getClass().getName() + " (its message threw " + e.getClass().getName() + ")";
    }
  }

  /// Whether a logger can print the exception with its causes.
  static boolean isPrintable(Throwable failure) {
    try {
      failure.printStackTrace(new PrintWriter(Writer.nullWriter()));
      return true;
    } catch (Throwable e) {
      return false;
    }
  }
}
