package io.millrace.client.internal.observe;

import io.millrace.client.observe.Metric;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/// The current values of a client's metrics.
public final class MetricValues {
  private final Map<Metric, LongAdder> counters = new EnumMap<>(Metric.class);
  private final List<Gauge> gauges = new CopyOnWriteArrayList<>();

  /// One contribution to a gauge. Those of all producers and subscriptions are summed.
  public final class Gauge implements AutoCloseable {
    private final Metric metric;
    private final LongSupplier value;

    private Gauge(Metric metric, LongSupplier value) {
      this.metric = metric;
      this.value = value;
    }

    @Override
    public void close() {
      gauges.remove(this);
    }
  }

  MetricValues() {
    for (Metric metric : Metric.values()) {
      counters.put(metric, new LongAdder());
    }
  }

  public void add(Metric counter, long amount) {
    Objects.requireNonNull(counters.get(counter)).add(amount);
  }

  public Gauge register(Metric metric, LongSupplier value) {
    Gauge gauge = new Gauge(metric, value);
    gauges.add(gauge);
    return gauge;
  }

  public long get(Metric metric) {
    long sum = Objects.requireNonNull(counters.get(metric)).sum();
    for (Gauge gauge : gauges) {
      sum += gauge.metric == metric ? gauge.value.getAsLong() : 0;
    }
    return sum;
  }
}
