package io.millrace.scenarios.oracle;

import io.millrace.broker.fixture.ReplicaBatches;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topic;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.replication.HostedPartition;
import io.millrace.storage.log.PartitionLog;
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
                                  node.name(),
                                  log.topicId(),
                                  index,
                                  firstOffset(cluster, node, log)))
                      .ifPresent(starts::add);
                }
              });
    }
    return starts;
  }

  /// A node that has not learnt yet that the partition is tiered will have before it leads.
  private static long firstOffset(
      SimulatedCluster cluster, SimulatedCluster.Node node, PartitionLog log) {
    PartitionArchive committed = archiveOf(log, cluster.image());
    ClusterImage known = node.server().orElseThrow().services().metadata().committed();
    return committed.isTiered() && !archiveOf(log, known).isTiered()
        ? committed.start()
        : log.firstOffset();
  }

  private static PartitionArchive archiveOf(PartitionLog log, ClusterImage image) {
    return image.archive().of(log.topicId(), log.partition().partition());
  }
}
