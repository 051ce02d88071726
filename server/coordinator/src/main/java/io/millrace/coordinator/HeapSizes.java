package io.millrace.coordinator;

import org.jspecify.annotations.Nullable;

/// Estimates the heap that state takes. Estimates are a little high for a heap below 32 GB.
public final class HeapSizes {
  /// An entry of a tree or a hash table, with a boxed number.
  public static final int ENTRY = 56;

  private HeapSizes() {}

  /// The size of a string, assuming two bytes per character.
  public static long of(@Nullable String text) {
    return text == null || text.isEmpty() ? 0 : 40 + 2L * text.length();
  }
}
