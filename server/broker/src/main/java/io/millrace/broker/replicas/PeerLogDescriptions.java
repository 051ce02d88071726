package io.millrace.broker.replicas;

import io.millrace.cluster.peer.PeerConnections;
import io.millrace.host.Clock;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeLogDirsRequest;
import io.millrace.protocol.message.DescribeLogDirsResponse;
import io.millrace.protocol.message.DescribeLogDirsResponse.DescribeLogDirsPartition;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks another broker about its logs.
record PeerLogDescriptions(Clock clock, PeerConnections peers) {
  private static final Logger LOG = LoggerFactory.getLogger(PeerLogDescriptions.class);

  /// The version with the size of the disk.
  private static final short VERSION = 4;

  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /// Leaves out the logs that are under repair, and all if the broker does not respond.
  Map<TopicPartition, DescribeLogDirsPartition> ask(int broker, List<TopicPartition> partitions)
      throws InterruptedException {
    var request =
        DescribeLogDirsRequest.builder()
            .topics(
                partitions.stream()
                    .map(
                        name ->
                            DescribeLogDirsRequest.DescribableLogDirTopic.builder()
                                .topic(name.topic())
                                .partitions(List.of(name.partition()))
                                .build())
                    .toList())
            .build();
    Map<TopicPartition, DescribeLogDirsPartition> found = new TreeMap<>();
    try {
      var response =
          (DescribeLogDirsResponse)
              peers.send(
                  broker, ApiKey.DESCRIBE_LOG_DIRS, VERSION, request, clock.deadlineIn(TIMEOUT));
      // A disk that hangs has no size, and its logs are listed without Millrace's fields.
      response.results().stream()
          .filter(directory -> directory.totalBytes() >= 0)
          .flatMap(directory -> directory.topics().stream())
          .forEach(topic -> add(topic, found));
    } catch (IOException e) {
      LOG.debug("Broker {} did not describe its logs", broker, e);
    }
    return found;
  }

  private static void add(
      DescribeLogDirsResponse.DescribeLogDirsTopic topic,
      Map<TopicPartition, DescribeLogDirsPartition> found) {
    for (var partition : topic.partitions()) {
      if (!partition.isFutureKey() && partition.underRepair() <= 0) {
        found.put(new TopicPartition(topic.name(), partition.partitionIndex()), partition);
      }
    }
  }
}
