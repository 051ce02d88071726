package io.millrace.listeners.metrics;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLongArray;

/// A counter for each constant of an enum. All are written from the start, because Prometheus sees
/// no increase in the first sample of a series.
public final class EnumCounts<E extends Enum<E>> {
  private final String label;
  private final List<E> constants;
  private final AtomicLongArray counts;

  /// @param label the name of the label whose values are the constants
  public EnumCounts(String label, E[] constants) {
    this.label = label;
    this.constants = List.of(constants);
    this.counts = new AtomicLongArray(constants.length);
  }

  /// The value of a label for a constant.
  public static String text(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  public void increment(E constant) {
    counts.incrementAndGet(constants.indexOf(constant));
  }

  /// Writes the samples of the metric that the page has begun.
  public void sample(Exposition page, Labels others) throws IOException {
    for (int i = 0; i < constants.size(); i++) {
      page.sample(others.and(label, text(constants.get(i))), counts.get(i));
    }
  }
}
