package io.millrace.metadata.controller.partition;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.TopicNames;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.protocol.message.ErrorCode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Keeps the replicas that one decision places within `max.partitions.per.broker` of each broker.
/// The internal topics are always placed: without them no group or transaction would work.
public final class ReplicaLimits {
  private final ClusterImage image;

  /// The number of replicas that the decision has placed so far, by broker.
  private final Map<Integer, Integer> added = new HashMap<>();

  public ReplicaLimits(ClusterImage image) {
    this.image = image;
  }

  /// Counts new replicas of a topic, given as the brokers of each partition. Fails, and counts
  /// none, if a broker would exceed its limit.
  public Outcome take(String topic, List<List<Integer>> partitions) {
    TreeMap<Integer, Integer> wanted = new TreeMap<>();
    partitions.forEach(brokers -> brokers.forEach(broker -> wanted.merge(broker, 1, Integer::sum)));
    for (Map.Entry<Integer, Integer> each : wanted.entrySet()) {
      int broker = each.getKey();
      int held =
          image.topics().replicaCounts().getOrDefault(broker, 0) + added.getOrDefault(broker, 0);
      int max = image.nodes().storageOf(broker).maxPartitions();
      if (each.getValue() > max - held && !TopicNames.isInternal(topic)) {
        return Outcome.failed(
            ErrorCode.POLICY_VIOLATION,
            "Broker %d holds %d partitions and its limit is %d (max.partitions.per.broker, which follows from its heap), so it cannot take %d more of topic '%s'. Give it a larger heap (--heap), add brokers, or delete topics"
                .formatted(broker, held, max, each.getValue(), topic));
      }
    }
    wanted.forEach((broker, count) -> added.merge(broker, count, Integer::sum));
    return Outcome.DONE;
  }
}
