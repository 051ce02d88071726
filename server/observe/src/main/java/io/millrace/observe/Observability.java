package io.millrace.observe;

import io.millrace.broker.BrokerServices;
import io.millrace.broker.Feature;
import io.millrace.cluster.Node;
import io.millrace.cluster.Part;
import io.millrace.listeners.metrics.MetricSource;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.observe.audit.AuditQueue;
import io.millrace.observe.telemetry.MetricPusher;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// What a node tells beyond `/metrics`: the history for charts, the audit topic, the metrics of
/// clients, and the push to a collector.
public final class Observability implements Feature {
  @Override
  public List<Part> brokerParts(BrokerServices broker) {
    Node node = broker.node();
    List<Part> parts =
        new ArrayList<>(
            List.of(new HistoryPart(broker), new TelemetryPart(node, broker.metadata())));
    Optional<String> topic =
        node.config().settings().find(BrokerKeys.ACCESS_AUDIT_TOPIC).map(String::strip);
    if (topic.isPresent() && !topic.get().isEmpty()) {
      AuditQueue queue = new AuditQueue(topic.get());
      broker.hooks().denials().add(queue::offer);
      parts.add(new AuditPart(node, queue, broker.producer()));
    }
    return parts;
  }

  @Override
  public List<Part> nodeParts(Node node, MetricSource metrics) {
    return node.config().push().stream()
        .<Part>map(to -> new MetricPusher(node.host(), to, node.id(), metrics))
        .toList();
  }
}
