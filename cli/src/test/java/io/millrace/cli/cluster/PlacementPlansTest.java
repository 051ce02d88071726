package io.millrace.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.BrokerMode;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.DescribeClusterResponse.DescribeClusterBroker;
import io.millrace.protocol.message.DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponsePartition;
import io.millrace.protocol.message.DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponseTopic;
import io.millrace.protocol.message.ListPartitionReassignmentsResponse.OngoingPartitionReassignment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class PlacementPlansTest {
  private static final TopicPartition FIRST = new TopicPartition("orders", 0);

  private final List<DescribeClusterBroker> brokers = new ArrayList<>();

  private DescribeClusterBroker.Builder broker(int id, @Nullable String rack) {
    return DescribeClusterBroker.builder().brokerId(id).host("host" + id).port(9092).rack(rack);
  }

  @SafeVarargs
  private static DescribeTopicPartitionsResponseTopic topic(List<Integer>... replicas) {
    var partitions = new ArrayList<DescribeTopicPartitionsResponsePartition>();
    for (List<Integer> each : replicas) {
      partitions.add(
          DescribeTopicPartitionsResponsePartition.builder()
              .partitionIndex(partitions.size())
              .replicaNodes(each)
              .isrNodes(each)
              .build());
    }
    return DescribeTopicPartitionsResponseTopic.builder()
        .name("orders")
        .partitions(partitions)
        .build();
  }

  @SafeVarargs
  private DrainPlan drain(int broker, Set<TopicPartition> moving, List<Integer>... replicas) {
    return new DrainPlan(broker, brokers, List.of(topic(replicas)), moving);
  }

  @Test
  void aReplicaGoesToARackOfItsOwnAndKeepsItsPlace() {
    brokers.add(broker(1, "a").build());
    brokers.add(broker(2, "b").build());
    brokers.add(broker(3, "b").build());
    brokers.add(broker(4, "c").build());
    brokers.add(broker(5, "c").isFenced(true).build());

    DrainPlan plan = drain(3, Set.of(), List.of(3, 1), List.of(1, 2), List.of(2, 3), List.of(4, 3));

    assertThat(plan.held()).isEqualTo(3);
    assertThat(plan.targets())
        .extracting(Reassignments.Target::replicas)
        .containsExactly(List.of(4, 1), List.of(2, 1), List.of(4, 2));
  }

  @Test
  void theReplicasSpreadOverAllThatRemain() {
    for (int id = 1; id <= 4; id++) {
      brokers.add(broker(id, null).build());
    }

    DrainPlan plan = drain(1, Set.of(), List.of(1), List.of(1), List.of(1), List.of(1), List.of(1));

    assertThat(plan.targets())
        .extracting(target -> target.replicas().getFirst())
        .containsExactly(2, 3, 4, 2, 3);
  }

  @Test
  void whatIsOnItsWayIsLeftAlone() {
    brokers.add(broker(1, null).build());
    brokers.add(broker(2, null).build());

    DrainPlan plan = drain(1, Set.of(FIRST), List.of(2, 1));

    assertThat(plan.held()).isEqualTo(1);
    assertThat(plan.targets()).isEmpty();
    assertThat(plan.stuck()).isEmpty();
  }

  @Test
  void whatIsOnAllOthersAlreadyIsNamed() {
    brokers.add(broker(1, null).build());
    brokers.add(broker(2, null).build());

    assertThat(drain(1, Set.of(), List.of(2, 1)).stuck()).containsExactly(FIRST);
  }

  @Test
  void whatHasTooFewReplicasGetsMoreAndKeepsItsLeader() {
    brokers.add(broker(1, null).build());
    brokers.add(broker(2, null).build());
    brokers.add(broker(3, null).build());
    brokers.add(broker(4, null).isFenced(true).build());
    brokers.add(broker(5, null).mode(BrokerMode.DRAINING.id()).build());

    ReplicatePlan plan =
        new ReplicatePlan(
            2,
            brokers,
            List.of(topic(List.of(1), List.of(1), List.of(1), List.of(1, 2))),
            Set.of(new TopicPartition("orders", 1)),
            Map.of());

    assertThat(plan.lacking()).as("one is on its way").isEqualTo(3);
    assertThat(plan.targets())
        .extracting(Reassignments.Target::replicas)
        .containsExactly(List.of(1, 3), List.of(1, 2));
    assertThat(plan.missing()).isEmpty();
  }

  @Test
  void aFullBrokerGetsAReplicaOnlyIfNoOtherCan() {
    List.of(1, 2, 3).forEach(id -> brokers.add(broker(id, null).build()));
    var topics = List.of(topic(List.of(1)));

    assertThat(new ReplicatePlan(2, brokers, topics, Set.of(), Map.of(), Set.of(2)).targets())
        .extracting(Reassignments.Target::replicas)
        .containsExactly(List.of(1, 3));
    assertThat(new ReplicatePlan(3, brokers, topics, Set.of(), Map.of(), Set.of(2)).targets())
        .extracting(Reassignments.Target::replicas)
        .containsExactly(List.of(1, 3, 2));
  }

  @Test
  void aDrainIsInTheWayOnlyOfNewReplicas() {
    brokers.add(broker(1, null).build());
    brokers.add(broker(2, null).mode(BrokerMode.DRAINING.id()).build());

    ReplicatePlan done =
        new ReplicatePlan(2, brokers, List.of(topic(List.of(1, 2))), Set.of(), Map.of());
    ReplicatePlan open =
        new ReplicatePlan(2, brokers, List.of(topic(List.of(1))), Set.of(), Map.of());

    assertThat(done.lacking()).isZero();
    assertThat(done.needsMoreBrokers()).isFalse();
    assertThat(open.needsMoreBrokers()).isTrue();
  }

  @Test
  void aPartitionThatMovesHasItsOldAndNewReplicasOnlyForAWhile() {
    List.of(1, 2).forEach(id -> brokers.add(broker(id, null).build()));

    ReplicatePlan plan =
        new ReplicatePlan(
            2, brokers, List.of(topic(List.of(1, 2))), Set.of(FIRST), move(List.of(2), List.of(1)));

    assertThat(plan.lacking()).isOne();
    assertThat(plan.isStuck()).isFalse();
  }

  @Test
  void aMoveThatLowersTheFactorIsAwaited() {
    List<Integer> all = List.of(1, 2, 3, 4, 5);
    all.forEach(id -> brokers.add(broker(id, null).build()));
    var move = move(List.of(4, 5), List.of(1, 2, 3));

    ReplicatePlan three = new ReplicatePlan(3, brokers, List.of(topic(all)), Set.of(FIRST), move);
    ReplicatePlan two = new ReplicatePlan(2, brokers, List.of(topic(all)), Set.of(FIRST), move);

    assertThat(three.lacking()).isOne();
    assertThat(three.targets()).isEmpty();
    assertThat(three.isStuck()).isFalse();
    assertThat(two.lacking()).isZero();
  }

  private static Map<TopicPartition, OngoingPartitionReassignment> move(
      List<Integer> adding, List<Integer> removing) {
    return Map.of(
        FIRST,
        OngoingPartitionReassignment.builder()
            .addingReplicas(adding)
            .removingReplicas(removing)
            .build());
  }

  @Test
  void whoseReplicaIsNotThereIsNamed() {
    brokers.add(broker(1, null).build());
    brokers.add(broker(2, null).isFenced(true).build());
    brokers.add(broker(3, null).build());
    var lacking = topic(List.of(1, 2)).toBuilder();
    lacking.partitions(
        List.of(
            DescribeTopicPartitionsResponsePartition.builder()
                .replicaNodes(List.of(1, 2))
                .isrNodes(List.of(1))
                .build()));

    for (Set<TopicPartition> inProgress : List.of(Set.<TopicPartition>of(), Set.of(FIRST))) {
      ReplicatePlan plan =
          new ReplicatePlan(2, brokers, List.of(lacking.build()), inProgress, Map.of());

      assertThat(plan.targets()).isEmpty();
      assertThat(plan.missing()).containsExactly(2);
      assertThat(plan.isStuck()).isTrue();
    }
  }
}
