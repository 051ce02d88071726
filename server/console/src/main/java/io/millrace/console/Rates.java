package io.millrace.console;

import io.millrace.ops.cluster.ClusterActivity;

/// Formats rates for the page.
final class Rates {
  private Rates() {}

  /// Returns the rate as a JSON number; -1 if the cluster does not measure it.
  static String json(ClusterActivity activity, double perSecond) {
    return activity.hasRates() && perSecond >= 0 ? Float.toString((float) perSecond) : "-1";
  }
}
