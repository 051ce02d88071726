package io.millrace.broker.transactions;

import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.cluster.peer.PeerConnections;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.CoordinatorException;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.metadata.Partition;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.ByTopic;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.AddPartitionsToTxnRequest;
import io.millrace.protocol.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTopic;
import io.millrace.protocol.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTransaction;
import io.millrace.protocol.message.AddPartitionsToTxnResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.ToIntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the coordinator of a transaction, on this broker or on another. Other brokers are asked by
/// AddPartitionsToTxn in its version for brokers (KIP-890).
///
/// While a coordinator moves to another broker, this retries for a short time. Then the producer
/// gets a retriable error.
public final class ClusterCoordinatorVerification implements CoordinatorVerification {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterCoordinatorVerification.class);

  private static final int MAX_ATTEMPTS = 5;
  private static final Duration PAUSE = Duration.ofMillis(40);

  /// The producer is waiting, and retries on its own.
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final int nodeId;
  private final ClusterMetadata metadata;
  private final Where where;
  private final CoordinatorVerification here;
  private final PeerConnections peers;
  private final Clock clock;

  /// Finds the partition of `__transaction_state` for a transactional id.
  ///
  /// @param topic the name of that topic
  /// @param partition returns the partition, -1 if the topic is not known yet
  public record Where(String topic, ToIntFunction<String> partition) {
    static Where of(Coordinator<?> coordinator) {
      return new Where(
          coordinator.topic(),
          transactionalId -> {
            try {
              return coordinator.partitionFor(transactionalId);
            } catch (CoordinatorException _) {
              return -1;
            }
          });
    }
  }

  /// @param here asks the coordinator on this broker
  public ClusterCoordinatorVerification(
      int nodeId,
      ClusterMetadata metadata,
      Where where,
      CoordinatorVerification here,
      PeerConnections peers,
      Clock clock) {
    this.nodeId = nodeId;
    this.metadata = metadata;
    this.where = where;
    this.here = here;
    this.peers = peers;
    this.clock = clock;
  }

  private record Asked(
      String transactionalId,
      long producerId,
      short producerEpoch,
      boolean verifyOnly,
      List<TopicPartition> partitions) {}

  @Override
  public List<ErrorCode> add(
      String transactionalId, long producerId, short producerEpoch, List<TopicPartition> partitions)
      throws InterruptedException {
    return ask(new Asked(transactionalId, producerId, producerEpoch, false, partitions));
  }

  @Override
  public List<ErrorCode> verify(
      String transactionalId, long producerId, short producerEpoch, List<TopicPartition> partitions)
      throws InterruptedException {
    return ask(new Asked(transactionalId, producerId, producerEpoch, true, partitions));
  }

  private List<ErrorCode> ask(Asked asked) throws InterruptedException {
    Deadline deadline = clock.deadlineIn(TIMEOUT);
    for (int attempt = 1; ; attempt++) {
      List<ErrorCode> errors = askOnce(asked, deadline);
      boolean isElsewhere =
          errors.contains(ErrorCode.NOT_COORDINATOR)
              || errors.contains(ErrorCode.COORDINATOR_NOT_AVAILABLE);
      if (!isElsewhere || attempt == MAX_ATTEMPTS || clock.isPast(deadline)) {
        return errors;
      }
      // Not a warning: every write of a transaction gets here while its coordinator moves.
      LOG.debug(
          "Cannot reach the coordinator of {}: {}. Retrying", asked.transactionalId(), errors);
      clock.sleep(PAUSE);
    }
  }

  private List<ErrorCode> askOnce(Asked asked, Deadline deadline) throws InterruptedException {
    OptionalInt coordinator = coordinator(asked.transactionalId());
    if (coordinator.isEmpty()) {
      return all(asked, ErrorCode.COORDINATOR_NOT_AVAILABLE);
    }
    if (coordinator.getAsInt() == nodeId) {
      return asked.verifyOnly()
          ? here.verify(
              asked.transactionalId(),
              asked.producerId(),
              asked.producerEpoch(),
              asked.partitions())
          : here.add(
              asked.transactionalId(),
              asked.producerId(),
              asked.producerEpoch(),
              asked.partitions());
    }
    try {
      ApiMessage response =
          peers.send(
              coordinator.getAsInt(),
              ApiKey.ADD_PARTITIONS_TO_TXN,
              ApiKey.ADD_PARTITIONS_TO_TXN.highestStableVersion(),
              request(asked),
              deadline);
      return errors(asked, (AddPartitionsToTxnResponse) response);
    } catch (IOException e) {
      LOG.debug(
          "Cannot ask broker {} about the transaction of {}: {}",
          coordinator.getAsInt(),
          asked.transactionalId(),
          e.getMessage());
      return all(asked, ErrorCode.COORDINATOR_NOT_AVAILABLE);
    }
  }

  private OptionalInt coordinator(String transactionalId) {
    int index = where.partition().applyAsInt(transactionalId);
    return metadata
        .committed()
        .partition(new TopicPartition(where.topic(), index))
        .filter(Partition::hasLeader)
        .map(partition -> OptionalInt.of(partition.leader()))
        .orElseGet(OptionalInt::empty);
  }

  private static AddPartitionsToTxnRequest request(Asked asked) {
    return AddPartitionsToTxnRequest.builder()
        .transactions(
            List.of(
                AddPartitionsToTxnTransaction.builder()
                    .transactionalId(asked.transactionalId())
                    .producerId(asked.producerId())
                    .producerEpoch(asked.producerEpoch())
                    .verifyOnly(asked.verifyOnly())
                    .topics(
                        ByTopic.indexes(
                            asked.partitions(),
                            (name, indexes) ->
                                AddPartitionsToTxnTopic.builder()
                                    .name(name)
                                    .partitions(indexes)
                                    .build()))
                    .build()))
        .build();
  }

  private static List<ErrorCode> errors(Asked asked, AddPartitionsToTxnResponse response) {
    ErrorCode whole = ErrorCode.forCode(response.errorCode());
    if (whole != ErrorCode.NONE) {
      return all(asked, forProducer(whole));
    }
    Map<TopicPartition, ErrorCode> errors = new HashMap<>();
    response
        .resultsByTransaction()
        .forEach(
            transaction ->
                transaction
                    .topicResults()
                    .forEach(
                        topic ->
                            topic
                                .resultsByPartition()
                                .forEach(
                                    each ->
                                        errors.put(
                                            new TopicPartition(topic.name(), each.partitionIndex()),
                                            ErrorCode.forCode(each.partitionErrorCode())))));
    return asked.partitions().stream()
        .map(each -> forProducer(errors.getOrDefault(each, ErrorCode.COORDINATOR_NOT_AVAILABLE)))
        .toList();
  }

  private static ErrorCode forProducer(ErrorCode error) {
    return switch (error) {
      // This broker knows the partition already, and the other one will in a moment.
      case UNKNOWN_TOPIC_OR_PARTITION, OPERATION_NOT_ATTEMPTED ->
          ErrorCode.COORDINATOR_NOT_AVAILABLE;
      default -> LocalCoordinatorVerification.forProducer(error);
    };
  }

  private static List<ErrorCode> all(Asked asked, ErrorCode error) {
    return Collections.nCopies(asked.partitions().size(), error);
  }
}
