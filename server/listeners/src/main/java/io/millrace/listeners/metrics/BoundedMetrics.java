package io.millrace.listeners.metrics;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// The metrics of several sources, with at most `metrics.max.series` series that are not totals.
/// Each [DetailedSource] gets an equal share, and unused shares go to the others, so many
/// partitions do not hide the groups.
public record BoundedMetrics(List<MetricSource> sources, long maxSeries) implements MetricSource {
  @Override
  public void writeTo(Exposition page) throws IOException, InterruptedException {
    long[] shares = shares(page);
    long leftOut = 0;
    for (int i = 0; i < sources.size(); i++) {
      if (sources.get(i) instanceof DetailedSource detailed) {
        leftOut += detailed.writeTo(page, shares[i]);
      } else {
        sources.get(i).writeTo(page);
      }
    }
    page.gauge(
        "millrace_metrics_series_left_out",
        "Series about individual partitions, topics, groups and clients that metrics.max.series keeps off this page.");
    page.sample(leftOut);
  }

  private long[] shares(Exposition page) throws InterruptedException {
    long[] shares = new long[sources.size()];
    List<Integer> detailed = new ArrayList<>();
    for (int i = 0; i < shares.length; i++) {
      if (sources.get(i) instanceof DetailedSource source) {
        shares[i] = source.countSeries(page);
        detailed.add(i);
      }
    }
    detailed.sort(Comparator.comparingLong(i -> shares[i]));
    long left = maxSeries;
    for (int k = 0; k < detailed.size(); k++) {
      int i = detailed.get(k);
      shares[i] = Math.min(shares[i], left / (detailed.size() - k));
      left -= shares[i];
    }
    // A source may have grown by the time that it is written.
    for (int i : detailed) {
      shares[i] += left / detailed.size();
    }
    return shares;
  }
}
