package io.millrace.broker.metrics;

import io.millrace.cluster.peer.PeerConnections;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.Partition;
import io.millrace.protocol.ByTopic;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeBacklogRequest;
import io.millrace.protocol.message.DescribeBacklogRequest.BacklogPosition;
import io.millrace.protocol.message.DescribeBacklogRequest.BacklogTopic;
import io.millrace.protocol.message.DescribeBacklogResponse;
import io.millrace.protocol.message.DescribeBacklogResponse.BacklogPartitionResult;
import io.millrace.protocol.message.DescribeBacklogResponse.BacklogTopicResult;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.replication.HostedPartition;
import io.millrace.replication.PartitionKey;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Looks up the backlogs of groups: from the replicas on this broker, or else from the partition
/// leaders.
public final class Backlogs {
  private static final Logger LOG = LoggerFactory.getLogger(Backlogs.class);

  /// How long a page waits for all other brokers together.
  private static final Duration LIMIT = Duration.ofSeconds(2);

  /// How long a broker that did not respond is skipped.
  private static final Duration REST = Duration.ofMinutes(1);

  private static final short VERSION = 0;

  private final Function<PartitionKey, Optional<HostedPartition>> replicas;
  private final CommittedMetadata metadata;
  private final PeerConnections peers;
  private final Clock clock;
  private final Map<Integer, Deadline> silent = new ConcurrentHashMap<>();

  /// @param replicas finds the replicas on this broker
  public Backlogs(
      Function<PartitionKey, Optional<HostedPartition>> replicas,
      CommittedMetadata metadata,
      PeerConnections peers,
      Clock clock) {
    this.replicas = replicas;
    this.metadata = metadata;
    this.peers = peers;
    this.clock = clock;
  }

  /// A partition and a consumer's offset in it.
  public record Position(TopicPartition partition, long offset) {}

  /// Returns the backlogs at these positions, omitting those whose leaders do not respond in time.
  public Map<Position, Backlog> of(Collection<Position> positions) throws InterruptedException {
    Map<Position, Backlog> found = new HashMap<>();
    Map<Integer, List<Position>> elsewhere = new TreeMap<>();
    for (Position position : positions) {
      TopicPartition name = position.partition();
      Optional<HostedPartition> here =
          replicas.apply(PartitionKey.byName(name.topic(), name.partition()));
      if (here.isPresent()) {
        found.put(position, Backlog.of(here.get(), position.offset()));
      } else {
        metadata
            .committed()
            .partition(name)
            .filter(Partition::hasLeader)
            .ifPresent(
                partition ->
                    elsewhere
                        .computeIfAbsent(partition.leader(), _ -> new ArrayList<>())
                        .add(position));
      }
    }
    Deadline deadline = clock.deadlineIn(LIMIT);
    for (Map.Entry<Integer, List<Position>> leader : elsewhere.entrySet()) {
      Deadline rest = silent.get(leader.getKey());
      if (rest == null || clock.isPast(rest)) {
        ask(leader.getKey(), leader.getValue(), deadline, found);
      }
    }
    return found;
  }

  private void ask(
      int leader, List<Position> positions, Deadline deadline, Map<Position, Backlog> found)
      throws InterruptedException {
    try {
      DescribeBacklogResponse response =
          (DescribeBacklogResponse)
              peers.send(leader, ApiKey.DESCRIBE_BACKLOG, VERSION, request(positions), deadline);
      for (BacklogTopicResult topic : response.topics()) {
        for (BacklogPartitionResult partition : topic.partitions()) {
          if (partition.errorCode() == ErrorCode.NONE.code()) {
            found.put(
                new Position(
                    new TopicPartition(topic.name(), partition.partitionIndex()),
                    partition.offset()),
                new Backlog(
                    partition.endOffset(),
                    partition.stableOffset(),
                    partition.timeMs(),
                    partition.recordsPerBatch(),
                    partition.skippedOffsets(),
                    partition.firstOffset()));
          }
        }
      }
    } catch (IOException e) {
      // The broker may be too old to know this request, and would log it every time.
      silent.put(leader, clock.deadlineIn(REST));
      LOG.debug("Broker {} did not report the backlog of its partitions: {}", leader, e.toString());
    }
  }

  private static DescribeBacklogRequest request(List<Position> positions) {
    return DescribeBacklogRequest.builder()
        .topics(
            ByTopic.list(
                positions,
                position -> position.partition().topic(),
                position ->
                    BacklogPosition.builder()
                        .partitionIndex(position.partition().partition())
                        .offset(position.offset())
                        .build(),
                (name, parts) -> BacklogTopic.builder().name(name).partitions(parts).build()))
        .build();
  }
}
