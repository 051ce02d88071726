package io.millrace.checker;

import java.util.List;
import java.util.TreeMap;

/// The anomalies of a history.
public record Report(List<Anomaly> anomalies, int operations) {
  /// How many anomalies of each kind the text shows.
  private static final int SHOWN = 3;

  public Report {
    anomalies = List.copyOf(anomalies);
  }

  public boolean isClean() {
    return anomalies.isEmpty();
  }

  public boolean has(Anomaly.Kind kind) {
    return anomalies.stream().anyMatch(anomaly -> anomaly.kind() == kind);
  }

  @Override
  public String toString() {
    if (isClean()) {
      return operations + " operations, nothing wrong";
    }
    TreeMap<Anomaly.Kind, Integer> counts = new TreeMap<>();
    anomalies.forEach(anomaly -> counts.merge(anomaly.kind(), 1, Integer::sum));
    StringBuilder text =
        new StringBuilder().append(operations).append(" operations, anomalies: ").append(counts);
    TreeMap<Anomaly.Kind, Integer> shown = new TreeMap<>();
    for (Anomaly anomaly : anomalies) {
      if (shown.merge(anomaly.kind(), 1, Integer::sum) <= SHOWN) {
        text.append("\n").append(anomaly);
      }
    }
    return text.toString();
  }
}
