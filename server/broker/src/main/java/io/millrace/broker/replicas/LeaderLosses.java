package io.millrace.broker.replicas;

import io.millrace.cluster.peer.PeerConnections;
import io.millrace.host.Clock;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.protocol.TopicPartition;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.repair.LossReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Asks leaders which offsets they have lost, with one request for each broker.
record LeaderLosses(Clock clock, PeerConnections peers) {

  /// Leaves out the partitions whose leader has not responded, or is still repairing damage.
  Map<TopicPartition, List<OffsetRange>> ask(ClusterImage image, List<TopicPartition> partitions)
      throws InterruptedException {
    Map<TopicPartition, List<OffsetRange>> lost = new TreeMap<>();
    Map<Integer, List<TopicPartition>> byLeader = new TreeMap<>();
    for (TopicPartition name : partitions) {
      Partition placement = image.partition(name).orElse(null);
      if (placement == null) {
        lost.put(name, List.of()); // Its topic is deleted.
      } else if (placement.hasLeader()) {
        byLeader.computeIfAbsent(placement.leader(), _ -> new ArrayList<>()).add(name);
      }
    }
    for (var each : byLeader.entrySet()) {
      new PeerLogDescriptions(clock, peers)
          .ask(each.getKey(), each.getValue())
          .forEach((name, log) -> lost.put(name, LossReport.missingIn(log.losses())));
    }
    return lost;
  }
}
