package io.millrace.broker.replicas;

import io.millrace.cluster.peer.PeerConnections;
import io.millrace.host.Clock;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeLogDirsRequest;
import io.millrace.protocol.message.DescribeLogDirsResponse;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.repair.LossReport;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks leaders which offsets they have lost, with one request for each broker.
record LeaderLosses(Clock clock, PeerConnections peers) {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderLosses.class);

  /// The version with the size of the disk.
  private static final short VERSION = 4;

  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /// Leaves out the partitions whose leader has not responded, or is still repairing damage.
  Map<TopicPartition, List<OffsetRange>> ask(ClusterImage image, List<TopicPartition> partitions)
      throws InterruptedException {
    Map<TopicPartition, List<OffsetRange>> lost = new TreeMap<>();
    Map<Integer, List<DescribeLogDirsRequest.DescribableLogDirTopic>> byLeader = new TreeMap<>();
    for (TopicPartition name : partitions) {
      Partition placement = image.partition(name).orElse(null);
      if (placement == null) {
        lost.put(name, List.of()); // Its topic is deleted.
      } else if (placement.hasLeader()) {
        byLeader
            .computeIfAbsent(placement.leader(), _ -> new ArrayList<>())
            .add(
                DescribeLogDirsRequest.DescribableLogDirTopic.builder()
                    .topic(name.topic())
                    .partitions(List.of(name.partition()))
                    .build());
      }
    }
    for (var each : byLeader.entrySet()) {
      var request = DescribeLogDirsRequest.builder().topics(each.getValue()).build();
      try {
        var response =
            (DescribeLogDirsResponse)
                peers.send(
                    each.getKey(),
                    ApiKey.DESCRIBE_LOG_DIRS,
                    VERSION,
                    request,
                    clock.deadlineIn(TIMEOUT));
        // A disk that hangs has no size, and its logs are listed without their losses.
        response.results().stream()
            .filter(directory -> directory.totalBytes() >= 0)
            .flatMap(directory -> directory.topics().stream())
            .forEach(topic -> add(topic, lost));
      } catch (IOException e) {
        LOG.debug("Broker {} did not describe its logs", each.getKey(), e);
      }
    }
    return lost;
  }

  private static void add(
      DescribeLogDirsResponse.DescribeLogDirsTopic topic,
      Map<TopicPartition, List<OffsetRange>> lost) {
    for (var partition : topic.partitions()) {
      if (!partition.isFutureKey() && partition.underRepair() <= 0) {
        lost.put(
            new TopicPartition(topic.name(), partition.partitionIndex()),
            LossReport.missingIn(partition.losses()));
      }
    }
  }
}
