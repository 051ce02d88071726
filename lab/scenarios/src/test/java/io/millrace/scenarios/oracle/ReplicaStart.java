package io.millrace.scenarios.oracle;

import io.millrace.broker.fixture.ReplicaBatches;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.metadata.Topic;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.replication.HostedPartition;
import java.util.ArrayList;
import java.util.List;

/// The first offset that an in-sync replica can serve, from its disk or from the store. Clients see
/// only the leader's, but each replica applies retention by itself.
public record ReplicaStart(String node, Uuid topicId, int partition, long offset) {
  /// Looks into the nodes, which takes no simulated time.
  public static List<ReplicaStart> allOf(SimulatedCluster cluster) {
    List<ReplicaStart> starts = new ArrayList<>();
    for (Topic topic : cluster.image().topics().all()) {
      topic
          .partitions()
          .forEach(
              (index, partition) -> {
                for (int id : partition.isr()) {
                  SimulatedCluster.Node node = cluster.node(id);
                  ReplicaBatches.find(node, new TopicPartition(topic.name(), index))
                      .map(HostedPartition::log)
                      .map(
                          log ->
                              new ReplicaStart(
                                  node.name(), log.topicId(), index, log.firstOffset()))
                      .ifPresent(starts::add);
                }
              });
    }
    return starts;
  }
}
