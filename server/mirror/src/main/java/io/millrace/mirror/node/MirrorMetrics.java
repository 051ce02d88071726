package io.millrace.mirror.node;

import io.millrace.listeners.metrics.Exposition;
import io.millrace.listeners.metrics.Labels;
import io.millrace.listeners.metrics.MetricSource;
import io.millrace.metadata.mirror.MirrorState;
import io.millrace.mirror.copy.Copies;
import io.millrace.mirror.state.MirrorServices;
import io.millrace.mirror.sync.Steward;
import io.millrace.protocol.message.ProbeMirrorResponse.ProbedPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The lag of the partitions that this broker copies and, at the steward, the state of each mirror.
record MirrorMetrics(MirrorServices services, Copies copies, Workers workers)
    implements MetricSource {
  @Override
  public void writeTo(Exposition page) throws IOException {
    Set<String> mirrors = services.image().mirrors().byName().keySet();
    Map<Labels, List<ProbedPartition>> byTopic = new LinkedHashMap<>();
    for (String mirror : mirrors) {
      copies
          .of(mirror)
          .forEach(
              copy ->
                  byTopic
                      .computeIfAbsent(
                          Labels.of("mirror", mirror, "topic", copy.name().topic()),
                          _ -> new ArrayList<>())
                      .add(copy.probe()));
    }
    page.gauge(
        "millrace_mirror_lag_seconds",
        "The longest time since a mirrored partition that this broker leads had all records of its source.");
    for (var topic : byTopic.entrySet()) {
      page.sample(
          topic.getKey(),
          topic.getValue().stream().mapToLong(ProbedPartition::lagMs).reduce(0, Math::max) / 1e3);
    }
    page.gauge(
        "millrace_mirror_lag_offsets",
        "The offsets that these partitions were behind when their source last answered.");
    for (var topic : byTopic.entrySet()) {
      page.sample(
          topic.getKey(),
          topic.getValue().stream()
              .mapToLong(each -> Math.max(0, each.sourceEnd() - each.highWatermark()))
              .sum());
    }
    writeStates(
        page,
        Steward.broker(services.image()) == services.broker().node().id() ? mirrors : Set.of());
  }

  private void writeStates(Exposition page, Set<String> mirrors) throws IOException {
    page.gauge(
        "millrace_mirror_topics", "The topics of a mirror, by state. One broker reports them.");
    for (String mirror : mirrors) {
      for (MirrorState state : MirrorState.values()) {
        page.sample(
            Labels.of("mirror", mirror, "state", state.text()),
            services.store().topics(mirror, state::equals).size());
      }
    }
    page.gauge(
        "millrace_mirror_groups_age_seconds",
        "The age of the offsets of groups that a mirror has last copied.");
    for (String mirror : mirrors) {
      long ageMs = workers.report(mirror).groupsAgeMs();
      if (ageMs >= 0 && !services.store().topics(mirror, MirrorState::isCopying).isEmpty()) {
        page.sample(Labels.of("mirror", mirror), ageMs / 1e3);
      }
    }
    page.gauge(
        "millrace_mirror_problems",
        "The problems that 'millrace mirror status' lists below the topics.");
    for (String mirror : mirrors) {
      page.sample(Labels.of("mirror", mirror), workers.report(mirror).problems().size());
    }
  }
}
