package io.millrace.broker.replicas;

import io.millrace.cluster.peer.PeerConnections;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ListOffsetsRequest;
import io.millrace.protocol.message.ListOffsetsResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks other brokers for the leader epoch of their replicas, while no controller responds.
public final class EpochQuestions {
  private static final Logger LOG = LoggerFactory.getLogger(EpochQuestions.class);

  private static final short VERSION = 8;

  /// The replica id with which a follower responds too.
  private static final int DEBUGGING_CONSUMER = -2;

  private static final long LATEST = -1;
  private static final Duration TIMEOUT = Duration.ofMillis(500);

  /// How long a silent broker is not asked again. A request may name thousands of partitions.
  private static final Duration REST = Duration.ofSeconds(2);

  private final Clock clock;
  private final PeerConnections peers;
  private final Map<Integer, Deadline> silentUntil = new ConcurrentHashMap<>();

  public EpochQuestions(Clock clock, PeerConnections peers) {
    this.clock = clock;
    this.peers = peers;
  }

  boolean confirms(int brokerId, TopicPartition name, int leaderEpoch) throws InterruptedException {
    Deadline rest = silentUntil.get(brokerId);
    if (rest != null && !clock.isPast(rest)) {
      return false;
    }
    var partition =
        ListOffsetsRequest.ListOffsetsPartition.builder()
            .partitionIndex(name.partition())
            .currentLeaderEpoch(leaderEpoch)
            .timestamp(LATEST);
    var topic =
        ListOffsetsRequest.ListOffsetsTopic.builder()
            .name(name.topic())
            .partitions(List.of(partition.build()));
    var request =
        ListOffsetsRequest.builder().replicaId(DEBUGGING_CONSUMER).topics(List.of(topic.build()));
    try {
      var response =
          (ListOffsetsResponse)
              peers.send(
                  brokerId,
                  ApiKey.LIST_OFFSETS,
                  VERSION,
                  request.build(),
                  clock.deadlineIn(TIMEOUT));
      return response.topics().stream()
          .flatMap(each -> each.partitions().stream())
          .anyMatch(each -> each.errorCode() == ErrorCode.NONE.code());
    } catch (IOException e) {
      LOG.debug("Broker {} does not confirm the leader of {}: {}", brokerId, name, e.getMessage());
      silentUntil.put(brokerId, clock.deadlineIn(REST));
      return false;
    }
  }
}
