package io.millrace.metadata.controller.partition;

import io.millrace.metadata.Topic;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.protocol.TopicPartition;
import java.util.ArrayList;
import java.util.List;

/// Returns what would become of the partitions if a broker stopped now; nothing if they would all
/// stay writable with `acks=all`. Changes nothing.
public record CheckStop(int brokerId) implements Command<List<String>> {
  @Override
  public Decision<List<String>> decide(Situation situation) {
    TopicRules rules = new TopicRules(situation);
    List<TopicPartition> offline = new ArrayList<>();
    List<TopicPartition> belowMinIsr = new ArrayList<>();
    for (Topic topic : situation.image().topics().all()) {
      topic
          .partitions()
          .forEach(
              (index, partition) -> {
                if (!partition.isr().contains(brokerId)) {
                  return;
                }
                int left = partition.isr().size() - 1;
                int counted = partition.replicas().size() - partition.copies().size();
                if (left == 0) {
                  offline.add(new TopicPartition(topic.name(), index));
                } else if (left < Math.min(rules.of(topic.name()).minIsr(), counted)) {
                  belowMinIsr.add(new TopicPartition(topic.name(), index));
                }
              });
    }
    List<String> obstacles = new ArrayList<>();
    if (!offline.isEmpty()) {
      obstacles.add(
          "%d partitions have no other replica in sync and would go offline, such as %s"
              .formatted(offline.size(), offline.getFirst()));
    }
    if (!belowMinIsr.isEmpty()) {
      obstacles.add(
          "%d partitions would fall below min.insync.replicas and reject acks=all, such as %s"
              .formatted(belowMinIsr.size(), belowMinIsr.getFirst()));
    }
    return Decision.unchanged(obstacles);
  }
}
