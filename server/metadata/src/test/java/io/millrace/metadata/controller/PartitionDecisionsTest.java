package io.millrace.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.FeatureRange;
import io.millrace.metadata.Partition;
import io.millrace.metadata.controller.config.IncrementalAlterConfigs;
import io.millrace.metadata.controller.config.UpdateFeatures;
import io.millrace.metadata.controller.config.UpdateFeatures.FeatureUpdate;
import io.millrace.metadata.controller.config.UpdateFeatures.UpgradeType;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Setting;
import io.millrace.metadata.controller.node.BeginControlledShutdown;
import io.millrace.metadata.controller.node.FenceBroker;
import io.millrace.metadata.controller.node.FinishControlledShutdown;
import io.millrace.metadata.controller.node.RegisterBroker;
import io.millrace.metadata.controller.node.RegisterController;
import io.millrace.metadata.controller.node.ReplaceFenced;
import io.millrace.metadata.controller.node.UnregisterBroker;
import io.millrace.metadata.controller.node.UnregisterController;
import io.millrace.metadata.controller.partition.AlterPartition;
import io.millrace.metadata.controller.partition.AlterPartition.IsrMember;
import io.millrace.metadata.controller.partition.AlterPartition.IsrProposal;
import io.millrace.metadata.controller.partition.AlterPartitionReassignments;
import io.millrace.metadata.controller.partition.AlterPartitionReassignments.ReassignPartition;
import io.millrace.metadata.controller.partition.AssignReplicas;
import io.millrace.metadata.controller.partition.BalanceLeaders;
import io.millrace.metadata.controller.partition.ElectLeaders;
import io.millrace.metadata.controller.partition.ElectLeaders.ElectionType;
import io.millrace.metadata.controller.partition.Moved;
import io.millrace.metadata.controller.partition.RetryElections;
import io.millrace.metadata.controller.partition.SetBrokerMode;
import io.millrace.metadata.controller.partition.Unpin;
import io.millrace.metadata.controller.topic.CreatePartitions;
import io.millrace.metadata.controller.topic.CreatePartitions.MorePartitions;
import io.millrace.metadata.controller.topic.CreateTopics.ManualAssignment;
import io.millrace.metadata.controller.topic.CreateTopics.NewTopic;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.BrokerMode;
import io.millrace.protocol.Placement;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Elections, ISRs, reassignments and features, decision by decision: one partition on brokers 1, 2
/// and 3 of five, with `min.insync.replicas` 2.
class PartitionDecisionsTest {
  private final TestController controller = new TestController(Clusters.DEFAULTS);
  private final SeededEntropy entropy = new SeededEntropy(4);
  private ClusterImage image = ClusterImage.EMPTY;

  PartitionDecisionsTest() {
    for (int id = 1; id <= 5; id++) {
      image = Clusters.after(image, entropy, Clusters.broker(id, ""));
    }
    create("t", 1, 2, 3);
  }

  private void create(String name, Integer... brokers) {
    submit(
        Clusters.create(
            new NewTopic(
                name,
                -1,
                -1,
                List.of(new ManualAssignment(0, Arrays.asList(brokers))),
                List.of(new Setting("min.insync.replicas", "2")))));
  }

  private <A> A submit(Command<A> command) {
    Decision<A> decision = controller.decide(image, command, entropy);
    image = Clusters.apply(image, decision.records());
    return decision.answer();
  }

  private Partition partition() {
    return partition("t");
  }

  private Partition partition(String topic) {
    return Clusters.partition(image, topic, 0);
  }

  private void fence(int broker) {
    assertThat(submit(Clusters.fence(image, broker))).isEqualTo(Outcome.DONE);
  }

  private void unfence(int broker) {
    assertThat(submit(Clusters.unfence(image, broker))).isEqualTo(Outcome.DONE);
  }

  private long epoch(int broker) {
    return image.broker(broker).orElseThrow().epoch();
  }

  private IsrProposal proposal(Integer... isr) {
    return new IsrProposal(
        image.topic("t").orElseThrow().id(),
        0,
        partition().leaderEpoch(),
        partition().partitionEpoch(),
        Arrays.stream(isr).map(id -> new IsrMember(id, epoch(id))).toList(),
        false);
  }

  private ErrorCode propose(IsrProposal proposal) {
    int leader = partition().leader();
    return submit(new AlterPartition(leader, epoch(leader), List.of(proposal)))
        .partitions()
        .getFirst()
        .outcome()
        .error();
  }

  private void restart(int broker, long previousEpoch) {
    RegisterBroker base = Clusters.broker(broker, "");
    RegisterBroker.Registration answer =
        submit(
            new RegisterBroker(
                broker,
                new Uuid(8, entropy.nextLong()),
                base.endpoints(),
                base.rack(),
                base.logDirs(),
                base.features(),
                previousEpoch));
    assertThat(answer.outcome()).isEqualTo(Outcome.DONE);
  }

  /// So that other commands can run in between.
  @Test
  void aBrokerWithManyPartitionsIsReplacedStepByStep() {
    for (int i = 0; i < 25; i++) {
      create("many" + i, 1, 2, 3);
    }
    ClusterImage before = image;
    fence(1);
    ClusterImage atOnce = image;
    image = before;
    submit(new FenceBroker(1, epoch(1), 10));
    assertThat(countLedBy(1)).isEqualTo(16);
    Command<Moved> next = new ReplaceFenced(1, epoch(1), 10);
    assertThat(submit(next)).isEqualTo(new Moved(10, true));
    assertThat(submit(next)).isEqualTo(new Moved(6, false));
    assertThat(submit(next)).isEqualTo(new Moved(0, false));
    assertThat(image.topics()).isEqualTo(atOnce.topics());

    image = before;
    submit(new FenceBroker(1, epoch(1), 10));
    unfence(1);
    assertThat(submit(next)).as("it is back").isEqualTo(new Moved(0, false));
  }

  private long countLedBy(int broker) {
    return image.topics().names().stream()
        .filter(topic -> partition(topic).leader() == broker)
        .count();
  }

  @Test
  void whoLeavesTheIsrWhileItIsTooSmallStaysEligible() {
    fence(1);
    assertThat(partition().leader()).isEqualTo(2);
    assertThat(partition().isr()).containsExactly(2, 3);
    assertThat(partition().elr()).isEmpty();
    fence(2);
    assertThat(partition().isr()).containsExactly(3);
    assertThat(partition().elr()).containsExactly(2);
    fence(3);
    assertThat(partition().hasLeader()).isFalse();
    assertThat(partition().isr()).isEmpty();
    assertThat(partition().elr()).containsExactly(2, 3);
    assertThat(partition().lastKnownElr()).containsExactly(3);
    unfence(1);
    assertThat(partition().hasLeader()).as("broker 1 may lack records").isFalse();
    unfence(2);
    assertThat(partition().leader()).isEqualTo(2);
    assertThat(partition().isr()).containsExactly(2);
    assertThat(partition().elr()).containsExactly(3);
    assertThat(partition().recovering()).isFalse();
    assertThat(propose(proposal(2, 1))).isEqualTo(ErrorCode.NONE);
    assertThat(partition().elr()).isEmpty();
  }

  @Test
  void aCrashCostsEligibilityUnlessRecordsAreOnStableStorage() {
    set("durability", "replicated");
    create("u", 1, 2, 3);
    for (int broker = 1; broker <= 3; broker++) {
      fence(broker);
    }
    long clean = epoch(2);
    restart(3, -1);
    assertThat(partition().elr()).containsExactly(2);
    assertThat(partition("u").elr()).containsExactly(2, 3);
    restart(2, clean);
    assertThat(partition().elr()).containsExactly(2);
    restart(2, clean);
    assertThat(partition().elr()).as("the epoch proves only one shutdown").isEmpty();
    unfence(2);
    assertThat(partition().hasLeader()).isFalse();
    unfence(3);
    assertThat(partition().leader()).as("the last leader").isEqualTo(3);
    assertThat(partition().recovering()).isTrue();
    int uncleanEpoch = partition().leaderEpoch();
    assertThat(partition().uncleanEpoch()).isEqualTo(uncleanEpoch);
    assertThat(propose(proposal(3))).isEqualTo(ErrorCode.NONE);
    assertThat(partition().recovering()).isFalse();
    assertThat(partition().uncleanEpoch())
        .as("for broker 1, which has yet to come back")
        .isEqualTo(uncleanEpoch);
    assertThat(ClusterImage.of(image.offset(), image.epoch(), image.toRecords())).isEqualTo(image);
    assertThat(partition("u").leader()).isEqualTo(2);
    assertThat(partition("u").recovering()).isFalse();
  }

  @Test
  void aReplicaWhoseDirectoryIsGoneIsNotTrusted() {
    fence(1);
    fence(2);
    fence(3);
    RegisterBroker base = Clusters.broker(3, "");
    submit(
        new RegisterBroker(
            3, new Uuid(8, 9), base.endpoints(), base.rack(), List.of(new Uuid(6, 6))));
    unfence(3);
    assertThat(partition().hasLeader()).as("the directory may come back").isFalse();
    submit(
        new AssignReplicas(
            3,
            epoch(3),
            List.of(
                new AssignReplicas.ReplicaDirectory(
                    image.topic("t").orElseThrow().id(), 0, new Uuid(6, 6)))));
    assertThat(partition().hasLeader()).isFalse();
    assertThat(partition().elr()).containsExactly(2);
    assertThat(partition().directory(3)).isEqualTo(new Uuid(6, 6));
  }

  @Test
  void whatOnlyOneBrokerHoldsIsNotTouchedByItsRestart() {
    create("sole", 1);
    Partition before = partition("sole");
    restart(1, -1);
    assertThat(partition("sole")).isEqualTo(before);
    assertThat(partition().isr()).containsExactly(2, 3);
    assertThat(controller.decide(image, Clusters.unfence(image, 1), entropy).records()).hasSize(1);
    fence(2);
    unfence(1);
    fence(1);
    assertThat(partition("sole").hasLeader()).isFalse();
    assertThat(partition("sole").elr()).containsExactly(1);
    restart(1, -1);
    unfence(1);
    assertThat(partition("sole").leader()).isEqualTo(1);
    assertThat(partition("sole").recovering()).isFalse();
  }

  @Test
  void aSoleReplicaThatMayHaveLostRecordsGetsANewEpoch() {
    List<ManualAssignment> sole = List.of(new ManualAssignment(0, List.of(1)));
    submit(
        Clusters.create(
            new NewTopic("lazy", -1, -1, sole, List.of(new Setting("durability", "replicated")))));
    restart(1, epoch(1));
    unfence(1);
    assertThat(partition("lazy").leaderEpoch()).as("after a clean stop").isZero();

    restart(1, -1);
    unfence(1);

    assertThat(partition("lazy").leader()).isEqualTo(1);
    assertThat(partition("lazy").leaderEpoch()).isPositive();
  }

  @Test
  void anUnchangedIsrRulesOutAnEarlierProposal() {
    assertThat(propose(proposal(1, 2))).isEqualTo(ErrorCode.NONE);
    IsrProposal delayed = proposal(1, 2, 3);

    assertThat(propose(proposal(1, 2))).isEqualTo(ErrorCode.NONE);

    assertThat(propose(delayed)).isEqualTo(ErrorCode.INVALID_UPDATE_VERSION);
  }

  @Test
  void isrsAreCheckedAsKafkaDoes() {
    assertThat(propose(proposal(1, 2))).isEqualTo(ErrorCode.NONE);
    assertThat(propose(proposal(2, 3))).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(propose(proposal(1, 1))).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(propose(proposal(1, 4))).isEqualTo(ErrorCode.INVALID_REQUEST);
    IsrProposal good = proposal(1, 2, 3);
    assertThat(propose(with(good, -1, 0))).isEqualTo(ErrorCode.FENCED_LEADER_EPOCH);
    assertThat(propose(with(good, 1, 0))).isEqualTo(ErrorCode.NOT_CONTROLLER);
    assertThat(propose(with(good, 0, 1))).isEqualTo(ErrorCode.NOT_CONTROLLER);
    assertThat(propose(with(good, 0, -1))).isEqualTo(ErrorCode.INVALID_UPDATE_VERSION);
    fence(3);
    assertThat(propose(proposal(1, 2, 3))).isEqualTo(ErrorCode.INELIGIBLE_REPLICA);
    unfence(3);
    long stale = epoch(3) - 1;
    IsrProposal old = proposal(1, 2, 3);
    assertThat(
            propose(
                new IsrProposal(
                    old.topicId(),
                    0,
                    old.leaderEpoch(),
                    old.partitionEpoch(),
                    List.of(new IsrMember(1, epoch(1)), new IsrMember(3, stale)),
                    false)))
        .isEqualTo(ErrorCode.INELIGIBLE_REPLICA);
    assertThat(
            propose(
                new IsrProposal(
                    new Uuid(3, 3), 0, 0, 0, List.of(new IsrMember(1, epoch(1))), false)))
        .isEqualTo(ErrorCode.UNKNOWN_TOPIC_ID);
    assertThat(submit(new AlterPartition(1, epoch(1) + 1, List.of(old))).outcome().error())
        .isEqualTo(ErrorCode.STALE_BROKER_EPOCH);
    assertThat(propose(old)).isEqualTo(ErrorCode.NONE);
  }

  private static IsrProposal with(IsrProposal proposal, int leaderEpoch, int partitionEpoch) {
    return new IsrProposal(
        proposal.topicId(),
        proposal.partition(),
        proposal.leaderEpoch() + leaderEpoch,
        proposal.partitionEpoch() + partitionEpoch,
        proposal.isr(),
        proposal.recovering());
  }

  @Test
  void fewerInSyncReplicasThatAreNeededMakeOthersIneligible() {
    fence(2);
    fence(3);
    assertThat(partition().elr()).containsExactly(3);
    set("min.insync.replicas", "1");
    assertThat(partition().elr()).isEmpty();
  }

  private void set(String name, String value) {
    submit(
        new IncrementalAlterConfigs(
            List.of(
                new IncrementalAlterConfigs.ConfigChange(
                    ConfigResource.topic("t"),
                    List.of(
                        new IncrementalAlterConfigs.Edit(
                            name, IncrementalAlterConfigs.EditKind.SET, value)))),
            false));
  }

  @Test
  void whoIsDownIsNotTrustedBecauseCommitsAreOnStableStorageFromNowOn() {
    set("durability", "replicated");
    fence(2);
    fence(3);
    assertThat(partition().elr()).containsExactly(3);
    set("durability", "fsync");
    assertThat(partition().elr()).isEmpty();
  }

  @Test
  void leadersAreElectedWhenAskedFor() {
    List<TopicPartition> named = List.of(new TopicPartition("t", 0), new TopicPartition("x", 0));
    assertThat(errors(ElectionType.PREFERRED, named))
        .containsExactly(ErrorCode.ELECTION_NOT_NEEDED, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(errors(ElectionType.PREFERRED, null)).isEmpty();
    fence(1);
    assertThat(errors(ElectionType.PREFERRED, null))
        .containsExactly(ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE);
    unfence(1);
    assertThat(propose(proposal(2, 3, 1))).isEqualTo(ErrorCode.NONE);
    assertThat(submit(new BalanceLeaders(0))).isEqualTo(new Moved(0, true));
    assertThat(errors(ElectionType.PREFERRED, null)).containsExactly(ErrorCode.NONE);
    assertThat(partition().leader()).isEqualTo(1);
    fence(1);
    fence(2);
    fence(3);
    assertThat(errors(ElectionType.UNCLEAN, null))
        .containsExactly(ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE);
    unfence(1);
    assertThat(submit(new RetryElections(10)).partitions()).isZero();
    assertThat(errors(ElectionType.UNCLEAN, null)).containsExactly(ErrorCode.NONE);
    assertThat(partition().leader()).isEqualTo(1);
    assertThat(partition().recovering()).isTrue();
    assertThat(partition().elr()).isEmpty();
  }

  private List<ErrorCode> errors(ElectionType type, @Nullable List<TopicPartition> partitions) {
    return submit(new ElectLeaders(type, partitions)).stream()
        .map(each -> each.outcome().error())
        .toList();
  }

  @Test
  void aReassignmentEndsWhenTheNewReplicasAreInSync() {
    assertThat(reassign(List.of(4, 5, 3), true)).isEqualTo(ErrorCode.NONE);
    assertThat(partition().replicas()).containsExactly(4, 5, 3, 1, 2);
    assertThat(partition().adding()).containsExactly(4, 5);
    assertThat(partition().removing()).containsExactly(1, 2);
    assertThat(partition().directory(4)).isEqualTo(new Uuid(9, 4));
    assertThat(partition().leader()).isEqualTo(1);
    assertThat(propose(proposal(1, 2, 3, 4))).isEqualTo(ErrorCode.NONE);
    assertThat(partition().isReassigning()).isTrue();
    int epoch = partition().leaderEpoch();
    assertThat(propose(proposal(1, 2, 3, 4, 5))).isEqualTo(ErrorCode.NEW_LEADER_ELECTED);
    assertThat(partition().replicas()).containsExactly(4, 5, 3);
    assertThat(partition().isr()).containsExactly(3, 4, 5);
    assertThat(partition().leader()).isEqualTo(4);
    assertThat(partition().leaderEpoch()).isGreaterThan(epoch);
    assertThat(reassign(null, true)).isEqualTo(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS);
  }

  @Test
  void aReassignmentDoesNotEndWithFewerCopiesThanACommitAsksFor() {
    fence(1);
    unfence(1);
    assertThat(partition().isr()).containsExactly(2, 3);
    assertThat(reassign(List.of(1, 2), true)).isEqualTo(ErrorCode.NONE);
    assertThat(partition().replicas()).as("1 has yet to catch up").containsExactly(1, 2, 3);
    assertThat(propose(proposal(2, 3, 1))).isEqualTo(ErrorCode.NONE);
    assertThat(partition().replicas()).containsExactly(1, 2);
  }

  @Test
  void aReassignmentCanBeGivenUpAndChanged() {
    assertThat(reassign(List.of(4, 5), false)).isEqualTo(ErrorCode.INVALID_REPLICATION_FACTOR);
    assertThat(reassign(List.of(4, 4), true)).isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    assertThat(reassign(List.of(9), true)).isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    assertThat(reassign(List.of(), true)).isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    assertThat(reassign(List.of(4), true)).isEqualTo(ErrorCode.NONE);
    assertThat(reassign(List.of(5, 1, 2), false))
        .as("one replica is to be left")
        .isEqualTo(ErrorCode.INVALID_REPLICATION_FACTOR);
    assertThat(reassign(List.of(5), false)).isEqualTo(ErrorCode.NONE);
    assertThat(reassign(List.of(5, 1, 2), true)).isEqualTo(ErrorCode.NONE);
    assertThat(partition().replicas()).containsExactly(5, 1, 2, 3);
    assertThat(partition().adding()).containsExactly(5);
    assertThat(reassign(null, true)).isEqualTo(ErrorCode.NONE);
    assertThat(partition().replicas()).containsExactly(1, 2, 3);
    assertThat(partition().isReassigning()).isFalse();
    assertThat(reassign(List.of(2, 1), true)).isEqualTo(ErrorCode.NONE);
    assertThat(partition().replicas()).containsExactly(2, 1);
  }

  /// Meanwhile the first partition has replicas on five brokers.
  @Test
  void partitionsAreAddedDuringAReassignmentWithAsManyReplicasAsItLeaves() {
    assertThat(reassign(List.of(4, 5, 1), true)).isEqualTo(ErrorCode.NONE);
    assertThat(partition().replicas()).hasSize(5);
    submit(new CreatePartitions(List.of(new MorePartitions("t", 2, null)), false));
    assertThat(Clusters.partition(image, "t", 1).replicas()).hasSize(3);
  }

  /// Leaves broker 4 as the leader, and the only replica in sync, during a move to 4, 5 and 3.
  private void moveUntilOnlyTheNewReplicaIsLeft() {
    set("min.insync.replicas", "1");
    assertThat(reassign(List.of(4, 5, 3), true)).isEqualTo(ErrorCode.NONE);
    assertThat(propose(proposal(1, 2, 3, 4))).isEqualTo(ErrorCode.NONE);
    List.of(1, 2, 3).forEach(this::fence);
    assertThat(partition().isr()).containsExactly(4);
  }

  @Test
  void aDrainDoesNotTakeBackTheOnlyCompleteReplica() {
    set("unclean.leader.election.enable", "true");
    moveUntilOnlyTheNewReplicaIsLeft();

    assertThat(submit(new SetBrokerMode(4, BrokerMode.DRAINING))).isEqualTo(Outcome.DONE);

    assertThat(partition().leader()).isEqualTo(4);
  }

  @Test
  void aSecondMoveDoesNotDropTheOnlyCompleteReplica() {
    set("unclean.leader.election.enable", "true");
    moveUntilOnlyTheNewReplicaIsLeft();

    assertThat(reassign(List.of(5, 2, 3), true)).isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
  }

  @Test
  void noReassignmentDropsTheLastKnownLeader() {
    set("durability", "replicated");
    moveUntilOnlyTheNewReplicaIsLeft();
    fence(4);
    restart(4, -1);
    assertThat(partition().elr()).isEmpty();
    assertThat(partition().lastKnownElr()).containsExactly(4);

    assertThat(reassign(null, true)).isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    assertThat(reassign(List.of(5, 2, 3), true)).isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    assertThat(submit(new SetBrokerMode(4, BrokerMode.DRAINING))).isEqualTo(Outcome.DONE);

    assertThat(partition().replicas()).contains(4);
  }

  @Test
  void noCancellationDropsTheLeaderForAnEligibleReplicaThatIsDown() {
    assertThat(reassign(List.of(1), true)).isEqualTo(ErrorCode.NONE);
    assertThat(reassign(List.of(1, 2, 3), true)).isEqualTo(ErrorCode.NONE);
    assertThat(propose(proposal(1, 2))).isEqualTo(ErrorCode.NONE);
    fence(1);
    assertThat(partition().elr()).containsExactly(1);

    assertThat(reassign(null, true)).isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    assertThat(reassign(List.of(1), true)).isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    assertThat(submit(new SetBrokerMode(3, BrokerMode.DRAINING))).isEqualTo(Outcome.DONE);

    assertThat(partition().leader()).isEqualTo(2);
  }

  /// The move is the balancer's, or one of `cluster replicate`.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anUncleanElectionTakesAnUnpinnedCopyOnlyByOrder(boolean isBalancing) {
    submit(new Unpin("t"));
    set("unclean.leader.election.enable", "true");
    submit(
        new AlterPartitionReassignments(
            List.of(new ReassignPartition("t", 0, List.of(4, 2, 3))),
            true,
            new Placement(false, isBalancing, isBalancing)));
    List.of(2, 3, 1).forEach(this::fence);
    assertThat(partition().hasLeader()).isFalse();

    unfence(2);
    assertThat(partition().leader()).isEqualTo(2);

    fence(2);
    assertThat(errors(ElectionType.UNCLEAN, List.of(new TopicPartition("t", 0))))
        .containsExactly(ErrorCode.NONE);
    assertThat(partition().leader()).isEqualTo(4);
  }

  private ErrorCode reassign(@Nullable List<Integer> replicas, boolean allowsOtherCount) {
    return submit(
            new AlterPartitionReassignments(
                List.of(new ReassignPartition("t", 0, replicas)), allowsOtherCount))
        .getFirst()
        .outcome()
        .error();
  }

  @Test
  void aBrokerThatStopsHandsOverWhatOthersCanLead() {
    create("sole", 1);
    BeginControlledShutdown.ShutdownProgress progress =
        submit(new BeginControlledShutdown(1, epoch(1)));
    assertThat(progress).isEqualTo(new BeginControlledShutdown.ShutdownProgress(Outcome.DONE, 0));
    assertThat(partition().leader()).isEqualTo(2);
    assertThat(partition().isr()).containsExactly(2, 3);
    assertThat(partition("sole").leader()).isEqualTo(1);
    assertThat(submit(new FinishControlledShutdown(1, epoch(1)))).isEqualTo(Outcome.DONE);
    assertThat(partition("sole").hasLeader()).isFalse();
    assertThat(submit(new UnregisterBroker(2)).error()).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(submit(new UnregisterBroker(1))).isEqualTo(Outcome.DONE);
    assertThat(image.broker(1)).isEmpty();
    assertThat(submit(new UnregisterBroker(1)).error())
        .isEqualTo(ErrorCode.BROKER_ID_NOT_REGISTERED);
  }

  @Test
  void aLeaderThatStopsWaitsForSomebodyToCatchUp() {
    assertThat(propose(proposal(1))).isEqualTo(ErrorCode.NONE);
    submit(
        new IncrementalAlterConfigs(
            List.of(
                new IncrementalAlterConfigs.ConfigChange(
                    ConfigResource.topic("t"),
                    List.of(
                        new IncrementalAlterConfigs.Edit(
                            "min.insync.replicas", IncrementalAlterConfigs.EditKind.SET, "1")))),
            false));
    assertThat(submit(new BeginControlledShutdown(1, epoch(1))).leaderships()).isEqualTo(1);
    assertThat(partition().leader()).isEqualTo(1);
    assertThat(propose(proposal(1, 3))).isEqualTo(ErrorCode.NEW_LEADER_ELECTED);
    assertThat(partition().leader()).isEqualTo(3);
    assertThat(partition().isr()).containsExactly(3);
    assertThat(submit(new BeginControlledShutdown(1, epoch(1))).leaderships()).isZero();
  }

  @Test
  void featureLevelsChangeAllOrNone() {
    TreeMap<String, FeatureRange> supported =
        new TreeMap<>(
            Map.of(
                "metadata.version", new FeatureRange((short) 7, (short) 33),
                "group.version", new FeatureRange((short) 0, (short) 1)));
    assertThat(update(supported, "metadata.version", 30, UpgradeType.UPGRADE))
        .isEqualTo(ErrorCode.NONE);
    assertThat(update(supported, "metadata.version", 29, UpgradeType.UPGRADE))
        .isEqualTo(ErrorCode.INVALID_UPDATE_VERSION);
    assertThat(update(supported, "metadata.version", 34, UpgradeType.UPGRADE))
        .isEqualTo(ErrorCode.INVALID_UPDATE_VERSION);
    assertThat(update(supported, "metadata.version", 31, UpgradeType.SAFE_DOWNGRADE))
        .isEqualTo(ErrorCode.INVALID_UPDATE_VERSION);
    assertThat(update(supported, "metadata.version", 29, UpgradeType.SAFE_DOWNGRADE))
        .isEqualTo(ErrorCode.NONE);
    assertThat(update(supported, "metadata.version", 0, UpgradeType.UNSAFE_DOWNGRADE))
        .isEqualTo(ErrorCode.INVALID_UPDATE_VERSION);
    assertThat(update(supported, "no.such", 1, UpgradeType.UPGRADE))
        .isEqualTo(ErrorCode.INVALID_UPDATE_VERSION);
    assertThat(update(supported, "group.version", 1, UpgradeType.UPGRADE))
        .isEqualTo(ErrorCode.NONE);
    assertThat(image.features().levels()).containsOnlyKeys("group.version", "metadata.version");
    assertThat(update(supported, "group.version", 0, UpgradeType.SAFE_DOWNGRADE))
        .isEqualTo(ErrorCode.NONE);
    assertThat(image.features().levels()).containsOnlyKeys("metadata.version");
  }

  private ErrorCode update(
      SortedMap<String, FeatureRange> supported, String name, int level, UpgradeType type) {
    return submit(
            new UpdateFeatures(
                List.of(new FeatureUpdate(name, (short) level, type)), supported, false))
        .outcome()
        .error();
  }

  @Test
  void controllersComeAndGo() {
    RegisterController register =
        new RegisterController(
            9,
            new Uuid(1, 9),
            List.of(new Broker.Endpoint("CONTROLLER", "h", 9093, (short) 0)),
            new TreeMap<>(Map.of("metadata.version", new FeatureRange((short) 7, (short) 33))));
    assertThat(submit(register)).isEqualTo(Outcome.DONE);
    assertThat(controller.decide(image, register, entropy).records()).isEmpty();
    List<MetadataRecord> snapshot = image.toRecords();
    assertThat(Clusters.apply(ClusterImage.EMPTY, snapshot).controllers())
        .isEqualTo(image.controllers());
    assertThat(submit(new UnregisterController(9))).isEqualTo(Outcome.DONE);
    assertThat(submit(new UnregisterController(9)).error())
        .isEqualTo(ErrorCode.CONTROLLER_ID_NOT_REGISTERED);
    assertThat(image.controllers()).isEmpty();
  }
}
