package io.millrace.console;

import io.millrace.client.Client;
import io.millrace.client.cluster.TopicView;
import io.millrace.schema.text.JsonLine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The nodes of the cluster, and its unhealthy partitions.
final class ClusterPages {
  private ClusterPages() {}

  static void list(Client client, Lines lines) throws IOException {
    List<TopicView.Partition> partitions = new ArrayList<>();
    for (TopicView topic : client.admin().topics().list()) {
      partitions.addAll(topic.partitions());
    }
    for (Broker node : Broker.all(client)) {
      lines.add(
          new JsonLine()
              .put("node", node.id())
              .put("isDown", node.isDown())
              .put("address", node.endpoint().toString())
              .put("rack", node.rack())
              .put("leads", partitions.stream().filter(each -> each.leader() == node.id()).count())
              .put(
                  "replicas",
                  partitions.stream().filter(each -> each.replicas().contains(node.id())).count()));
    }
  }

  /// Partitions without a leader, or with replicas that are not in sync.
  static void unhealthy(Client client, Lines lines) throws IOException {
    for (TopicView topic : client.admin().topics().list()) {
      for (int i = 0; i < topic.partitions().size(); i++) {
        TopicView.Partition partition = topic.partition(i);
        List<Integer> missing = new ArrayList<>(partition.replicas());
        missing.removeAll(partition.inSync());
        if (!missing.isEmpty() || partition.leader() < 0) {
          lines.add(
              new JsonLine()
                  .put("topic", topic.name())
                  .put("isInternal", topic.isInternal())
                  .put("partition", i)
                  .put("leader", partition.leader())
                  .put("missing", missing.toString()));
        }
      }
    }
  }
}
