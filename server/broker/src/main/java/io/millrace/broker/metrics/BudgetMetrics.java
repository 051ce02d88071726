package io.millrace.broker.metrics;

import io.millrace.coordinator.StateBudget;
import io.millrace.listeners.metrics.Exposition;
import io.millrace.listeners.metrics.Labels;
import io.millrace.listeners.metrics.MetricSource;
import java.io.IOException;
import java.util.Map;
import java.util.function.ToLongFunction;

/// How much of their [StateBudget]s the coordinators use, and what did not fit.
///
/// @param budgets by the kind of coordinator
public record BudgetMetrics(Map<String, StateBudget> budgets) implements MetricSource {

  private static final String PREFIX = "millrace_coordinator_";

  @Override
  public void writeTo(Exposition page) throws IOException {
    page.gauge(PREFIX + "state_bytes", "Estimated heap of the state of a coordinator.");
    write(page, StateBudget::usedBytes);
    page.gauge(
        PREFIX + "state_max_bytes",
        "Limit of that: group.state.max.bytes, transaction.state.max.bytes, or half of share.state.max.bytes.");
    write(page, StateBudget::limitBytes);
    page.counter(PREFIX + "refusals_total", "Requests that were refused because of the limit.");
    write(page, StateBudget::refusals);
    page.counter(
        PREFIX + "evictions_total",
        "Unused groups or transactional ids that were removed early to free memory.");
    write(page, StateBudget::evictions);
  }

  private void write(Exposition page, ToLongFunction<StateBudget> value) throws IOException {
    for (Map.Entry<String, StateBudget> each : budgets.entrySet()) {
      page.sample(Labels.of("coordinator", each.getKey()), value.applyAsLong(each.getValue()));
    }
  }
}
