package io.millrace.broker.replicas;

import io.millrace.cluster.peer.ControllerChannel;
import io.millrace.cluster.peer.ControllerUnavailableException;
import io.millrace.host.Host;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.AlterPartitionRequest;
import io.millrace.protocol.message.AlterPartitionResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.replication.IsrChanges;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends the ISR changes that leaders propose to the controller. One AlterPartition request is in
/// flight at a time, with all proposals that arose during the previous one.
public final class ControllerIsrChanges implements IsrChanges, Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(ControllerIsrChanges.class);

  private static final short VERSION = 3;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final Host host;
  private final int brokerId;
  private final LongSupplier brokerEpoch;
  private final ControllerChannel controller;
  private final Outbox<Waiting> outbox;

  private record Waiting(Proposal proposal, Consumer<Outcome> answer) {}

  public ControllerIsrChanges(
      Host host, int brokerId, LongSupplier brokerEpoch, ControllerChannel controller) {
    this.host = host;
    this.brokerId = brokerId;
    this.brokerEpoch = brokerEpoch;
    this.controller = controller;
    this.outbox = new Outbox<>(host.tasks());
  }

  public void start() {
    outbox.start("isr-changes", this::propose);
  }

  @Override
  public void propose(Proposal proposal, Consumer<Outcome> answer) {
    outbox.add(new Waiting(proposal, answer));
  }

  private void propose(List<Waiting> batch) throws InterruptedException {
    Map<TopicPartition, Outcome> outcomes = send(batch);
    for (Waiting each : batch) {
      Outcome outcome = outcomes.getOrDefault(each.proposal().partition(), new Outcome.Unknown());
      LOG.debug("{}: {}", each.proposal(), outcome);
      each.answer().accept(outcome);
    }
  }

  /// Returns the controller's outcome for each partition. Partitions without one are omitted.
  private Map<TopicPartition, Outcome> send(List<Waiting> batch) throws InterruptedException {
    Map<TopicPartition, Outcome> outcomes = new HashMap<>();
    AlterPartitionResponse response;
    try {
      response =
          (AlterPartitionResponse)
              controller.send(
                  ApiKey.ALTER_PARTITION,
                  VERSION,
                  request(batch),
                  host.clock().deadlineIn(TIMEOUT));
    } catch (ControllerUnavailableException e) {
      LOG.info("Cannot send ISR changes to the controller: {}", e.getMessage());
      return outcomes;
    }
    if (response.errorCode() != ErrorCode.NONE.code()) {
      LOG.info(
          "The controller rejected the ISR changes: {}", ErrorCode.forCode(response.errorCode()));
      return outcomes;
    }
    Map<Uuid, String> topics = new HashMap<>();
    for (Waiting each : batch) {
      topics.put(each.proposal().topicId(), each.proposal().partition().topic());
    }
    for (AlterPartitionResponse.TopicData topic : response.topics()) {
      String name = topics.get(topic.topicId());
      for (AlterPartitionResponse.PartitionData answer : topic.partitions()) {
        if (name != null) {
          outcomes.put(new TopicPartition(name, answer.partitionIndex()), outcome(answer));
        }
      }
    }
    return outcomes;
  }

  private static Outcome outcome(AlterPartitionResponse.PartitionData answer) {
    ErrorCode error = ErrorCode.forCode(answer.errorCode());
    if (error != ErrorCode.NONE) {
      return new Outcome.Refused(error);
    }
    return new Outcome.Accepted(answer.leaderEpoch(), answer.partitionEpoch(), answer.isr());
  }

  private AlterPartitionRequest request(List<Waiting> batch) {
    Map<Uuid, List<AlterPartitionRequest.PartitionData>> byTopic = new LinkedHashMap<>();
    for (Waiting each : batch) {
      Proposal proposal = each.proposal();
      byTopic.computeIfAbsent(proposal.topicId(), _ -> new ArrayList<>()).add(partition(proposal));
    }
    List<AlterPartitionRequest.TopicData> topics = new ArrayList<>();
    byTopic.forEach(
        (topicId, partitions) ->
            topics.add(
                AlterPartitionRequest.TopicData.builder()
                    .topicId(topicId)
                    .partitions(partitions)
                    .build()));
    return AlterPartitionRequest.builder()
        .brokerId(brokerId)
        .brokerEpoch(brokerEpoch.getAsLong())
        .topics(topics)
        .build();
  }

  private static AlterPartitionRequest.PartitionData partition(Proposal proposal) {
    List<AlterPartitionRequest.BrokerState> isr = new ArrayList<>();
    for (Member member : proposal.isr()) {
      isr.add(
          AlterPartitionRequest.BrokerState.builder()
              .brokerId(member.brokerId())
              .brokerEpoch(member.brokerEpoch())
              .build());
    }
    return AlterPartitionRequest.PartitionData.builder()
        .partitionIndex(proposal.partition().partition())
        .leaderEpoch(proposal.leaderEpoch())
        .newIsrWithEpochs(isr)
        .partitionEpoch(proposal.partitionEpoch())
        .build();
  }

  @Override
  public void close() throws IOException {
    outbox.close();
  }
}
