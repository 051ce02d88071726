package io.millrace.registry.node;

import io.millrace.listeners.metrics.Exposition;
import io.millrace.listeners.metrics.MetricSource;
import io.millrace.registry.state.Catalog;
import io.millrace.registry.state.RegistryState;
import java.io.IOException;
import java.util.Optional;

/// What the whole registry holds, from each broker that has a copy of it. The topic's leader alone
/// would not do: it serves the other brokers from its log, and may never load the registry.
///
/// @param maxBytes `schema.registry.max.bytes`
record ContentMetrics(LazyRegistry registry, long maxBytes) implements MetricSource {
  private static final String PREFIX = "millrace_registry_";

  @Override
  public void writeTo(Exposition page) throws IOException, InterruptedException {
    Optional<RegistryState> state = registry.loadedState();
    if (state.isEmpty()) {
      return;
    }
    Catalog.Size size = state.get().catalog().size();
    page.gauge(PREFIX + "subjects", "Subjects of the whole registry, without deleted ones.");
    page.sample(size.subjects());
    page.gauge(PREFIX + "versions", "Versions of these subjects, without deleted ones.");
    page.sample(size.versions());
    page.gauge(PREFIX + "schemas", "Different schema IDs among these versions.");
    page.sample(size.schemas());
    page.gauge(
        PREFIX + "state_bytes", "Estimated heap of the registry, with soft-deleted versions.");
    page.sample(state.get().heapBytes());
    page.gauge(PREFIX + "state_max_bytes", "Limit of that: schema.registry.max.bytes.");
    page.sample(maxBytes);
  }
}
