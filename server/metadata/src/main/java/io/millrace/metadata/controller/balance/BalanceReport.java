package io.millrace.metadata.controller.balance;

import io.millrace.metadata.Broker;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.DescribeBalanceResponse;
import io.millrace.protocol.message.DescribeBalanceResponse.BalancedBroker;
import io.millrace.protocol.message.DescribeBalanceResponse.BalancingMove;
import java.util.List;
import java.util.stream.Stream;

/// Describes what the balancer does, and what it would do if it were enabled and the cluster calm.
final class BalanceReport {
  private static final int MAX_MOVES = 10_000;

  private BalanceReport() {}

  static DescribeBalanceResponse of(Survey survey, Plan plan) {
    Stream<BalancingMove> running =
        survey.running.entrySet().stream()
            .map(
                each ->
                    move(
                            each.getKey(),
                            each.getValue().originalReplicas(),
                            each.getValue().targetReplicas())
                        .bytes(survey.sizeOf(each.getKey(), each.getValue()))
                        .build());
    Stream<BalancingMove> planned =
        plan.moves().stream()
            .map(
                each ->
                    move(each.partition(), each.from(), each.to())
                        .bytes(each.bytes())
                        .reason(each.goal().reason())
                        .build());
    return DescribeBalanceResponse.builder()
        .isEnabled(Survey.isEnabled(survey.image, survey.settings))
        .isPaused(survey.settings.get(BrokerKeys.BALANCER_PAUSED))
        .waiting(survey.unrest().orElse(""))
        .runningMoves(survey.running.size())
        .plannedMoves(plan.moves().size())
        .plannedBytes(
            plan.moves().stream().mapToLong(each -> each.bytes() * each.adding().size()).sum())
        .pinnedPartitions(survey.pinned)
        .brokers(survey.brokers.stream().map(broker -> broker(broker, survey, plan)).toList())
        .moves(Stream.concat(running, planned).limit(MAX_MOVES).toList())
        .build();
  }

  private static BalancingMove.Builder move(
      TopicPartition name, List<Integer> from, List<Integer> to) {
    return BalancingMove.builder()
        .topic(name.topic())
        .partition(name.partition())
        .fromReplicas(from)
        .toReplicas(to);
  }

  private static BalancedBroker broker(BrokerView broker, Survey survey, Plan plan) {
    int id = broker.id();
    return BalancedBroker.builder()
        .brokerId(id)
        .mode(survey.image.mode(id).id())
        .isFenced(survey.image.broker(id).map(Broker::fenced).orElse(true))
        .replicas(survey.image.topics().replicaCounts().getOrDefault(id, 0))
        .plannedReplicas(plan.replicas().getOrDefault(id, 0))
        .leaders(survey.leaders.getOrDefault(id, 0))
        .diskPercent(broker.disk().percent())
        .problems(plan.problems().getOrDefault(id, List.of()))
        .build();
  }
}
