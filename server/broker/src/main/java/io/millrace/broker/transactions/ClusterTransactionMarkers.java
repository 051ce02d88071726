package io.millrace.broker.transactions;

import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.cluster.peer.PeerConnections;
import io.millrace.coordinator.Machine;
import io.millrace.coordinator.transaction.TransactionMarkers;
import io.millrace.host.Clock;
import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.ByTopic;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.WriteTxnMarkersRequest;
import io.millrace.protocol.message.WriteTxnMarkersRequest.WritableTxnMarker;
import io.millrace.protocol.message.WriteTxnMarkersRequest.WritableTxnMarkerTopic;
import io.millrace.protocol.message.WriteTxnMarkersResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes transaction markers into partitions on all brokers. This broker writes to the partitions
/// that it leads, and sends WriteTxnMarkers (KIP-98) to the leaders of all others at the same time.
///
/// Nothing is retried here: the caller looks up the leaders again before its next attempt.
public final class ClusterTransactionMarkers implements TransactionMarkers {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterTransactionMarkers.class);

  /// How long another broker may take to commit the markers. After that, another one may lead the
  /// partitions. A marker that is written twice does no harm.
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final int nodeId;
  private final ClusterMetadata metadata;
  private final TransactionMarkers here;
  private final PeerConnections peers;
  private final Tasks tasks;
  private final Clock clock;

  /// @param here writes to the partitions that this broker leads
  public ClusterTransactionMarkers(
      int nodeId,
      ClusterMetadata metadata,
      TransactionMarkers here,
      PeerConnections peers,
      Host host) {
    this.nodeId = nodeId;
    this.metadata = metadata;
    this.here = here;
    this.peers = peers;
    this.tasks = host.tasks();
    this.clock = host.clock();
  }

  /// The end of a transaction, as it is written to every partition.
  private record Marker(Machine.EndMarker end, short transactionVersion) {}

  @Override
  public List<ErrorCode> write(
      List<TopicPartition> partitions, Machine.EndMarker marker, short transactionVersion)
      throws InterruptedException {
    Map<TopicPartition, ErrorCode> errors = new ConcurrentHashMap<>();
    SortedMap<Integer, List<TopicPartition>> byLeader = byLeader(partitions, errors);
    Marker wanted = new Marker(marker, transactionVersion);
    List<TopicPartition> own = byLeader.remove(nodeId);
    List<Tasks.Task> others = new ArrayList<>(byLeader.size());
    try {
      byLeader.forEach(
          (leader, led) ->
              others.add(
                  tasks.start(
                      "markers-to-" + leader, () -> writeThere(leader, led, wanted, errors))));
      if (own != null) {
        List<ErrorCode> results = here.write(own, marker, transactionVersion);
        for (int i = 0; i < own.size(); i++) {
          errors.put(own.get(i), results.get(i));
        }
      }
      for (Tasks.Task each : others) {
        each.join();
      }
    } finally {
      // The tasks have ended, unless this one was interrupted.
      others.forEach(Tasks.Task::cancel);
    }
    return partitions.stream()
        .map(each -> errors.getOrDefault(each, ErrorCode.NETWORK_EXCEPTION))
        .toList();
  }

  /// The partitions by their leaders. Partitions without a leader go to `errors`.
  private SortedMap<Integer, List<TopicPartition>> byLeader(
      List<TopicPartition> partitions, Map<TopicPartition, ErrorCode> errors) {
    ClusterImage now = metadata.committed();
    TreeMap<Integer, List<TopicPartition>> byLeader = new TreeMap<>();
    for (TopicPartition name : partitions) {
      Topic topic = now.topics().byName().get(name.topic());
      Partition partition = topic == null ? null : topic.partition(name.partition());
      if (partition == null) {
        errors.put(name, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
      } else if (!partition.hasLeader()) {
        errors.put(name, ErrorCode.LEADER_NOT_AVAILABLE);
      } else {
        byLeader.computeIfAbsent(partition.leader(), _ -> new ArrayList<>()).add(name);
      }
    }
    return byLeader;
  }

  private void writeThere(
      int leader, List<TopicPartition> led, Marker marker, Map<TopicPartition, ErrorCode> errors)
      throws InterruptedException {
    try {
      ApiMessage response =
          peers.send(
              leader,
              ApiKey.WRITE_TXN_MARKERS,
              ApiKey.WRITE_TXN_MARKERS.highestStableVersion(),
              request(led, marker),
              clock.deadlineIn(TIMEOUT));
      collect((WriteTxnMarkersResponse) response, errors);
    } catch (IOException e) {
      LOG.info(
          "Broker {} did not write the markers of producer {}: {}",
          leader,
          marker.end().producerId(),
          e.getMessage());
      led.forEach(each -> errors.put(each, ErrorCode.NETWORK_EXCEPTION));
    }
  }

  private static WriteTxnMarkersRequest request(List<TopicPartition> led, Marker marker) {
    return WriteTxnMarkersRequest.builder()
        .markers(
            List.of(
                WritableTxnMarker.builder()
                    .producerId(marker.end().producerId())
                    .producerEpoch(marker.end().producerEpoch())
                    .transactionResult(marker.end().isCommit())
                    .coordinatorEpoch(marker.end().coordinatorEpoch())
                    .transactionVersion((byte) marker.transactionVersion())
                    .decidedMs(marker.end().decidedMs())
                    .topics(
                        ByTopic.indexes(
                            led,
                            (name, indexes) ->
                                WritableTxnMarkerTopic.builder()
                                    .name(name)
                                    .partitionIndexes(indexes)
                                    .build()))
                    .build()))
        .build();
  }

  private static void collect(
      WriteTxnMarkersResponse response, Map<TopicPartition, ErrorCode> errors) {
    response
        .markers()
        .forEach(
            marker ->
                marker
                    .topics()
                    .forEach(
                        topic ->
                            topic
                                .partitions()
                                .forEach(
                                    each ->
                                        errors.put(
                                            new TopicPartition(topic.name(), each.partitionIndex()),
                                            error(ErrorCode.forCode(each.errorCode()))))));
  }

  /// Maps another broker's error. A partition that only its leader does not know is new there, not
  /// deleted.
  private static ErrorCode error(ErrorCode answered) {
    return answered == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
        ? ErrorCode.NOT_LEADER_OR_FOLLOWER
        : answered;
  }
}
