package io.millrace.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Setting;
import io.millrace.metadata.controller.node.FailDirectories;
import io.millrace.metadata.controller.node.RegisterBroker;
import io.millrace.metadata.controller.partition.AlterPartition;
import io.millrace.metadata.controller.partition.AlterPartition.IsrMember;
import io.millrace.metadata.controller.partition.AlterPartition.IsrProposal;
import io.millrace.metadata.controller.partition.AssignReplicas;
import io.millrace.metadata.controller.partition.AssignReplicas.ReplicaDirectory;
import io.millrace.metadata.controller.partition.ElectLeaders;
import io.millrace.metadata.controller.partition.RetryElections;
import io.millrace.metadata.controller.topic.CreateTopics.ManualAssignment;
import io.millrace.metadata.controller.topic.CreateTopics.NewTopic;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Brokers 1, 2 and 3 with two log directories each, some of which fail or disappear.
class DirectoryDecisionsTest {
  private static final Uuid GONE = new Uuid(6, 6);

  private final TestController controller = new TestController(Clusters.DEFAULTS);
  private final SeededEntropy entropy = new SeededEntropy(4);
  private ClusterImage image = ClusterImage.EMPTY;

  DirectoryDecisionsTest() {
    for (int id = 1; id <= 3; id++) {
      image = Clusters.after(image, entropy, registration(id, 1, first(id), second(id)));
    }
  }

  private static Uuid first(int broker) {
    return new Uuid(9, broker);
  }

  private static Uuid second(int broker) {
    return new Uuid(10, broker);
  }

  private static RegisterBroker registration(int id, int incarnation, Uuid... directories) {
    RegisterBroker base = Clusters.broker(id, "");
    return new RegisterBroker(
        id, new Uuid(incarnation, id), base.endpoints(), base.rack(), Arrays.asList(directories));
  }

  private <A> A submit(Command<A> command) {
    Decision<A> decision = controller.decide(image, command, entropy);
    image = Clusters.apply(image, decision.records());
    return decision.answer();
  }

  private void create(String name, String durability, int partitions, Integer... brokers) {
    create(name, durability, "2", partitions, brokers);
  }

  private void create(
      String name, String durability, String minIsr, int partitions, Integer... brokers) {
    List<ManualAssignment> assignments = new ArrayList<>();
    for (int index = 0; index < partitions; index++) {
      assignments.add(new ManualAssignment(index, Arrays.asList(brokers)));
    }
    submit(
        Clusters.create(
            new NewTopic(
                name,
                -1,
                -1,
                assignments,
                List.of(
                    new Setting("min.insync.replicas", minIsr),
                    new Setting("durability", durability)))));
  }

  private Partition partition(String topic, int index) {
    return Clusters.partition(image, topic, index);
  }

  private long epoch(int broker) {
    return image.broker(broker).orElseThrow().epoch();
  }

  private Outcome fail(int broker, Uuid... directories) {
    return submit(new FailDirectories(broker, epoch(broker), Arrays.asList(directories)));
  }

  private Outcome assign(int broker, String topic, int index, Uuid directory) {
    Uuid id = image.topic(topic).orElseThrow().id();
    return submit(
            new AssignReplicas(
                broker, epoch(broker), List.of(new ReplicaDirectory(id, index, directory))))
        .replicas()
        .getFirst();
  }

  @Test
  void newReplicasGoWhereTheFewestAre() {
    create("t", "fsync", 4, 1, 2);
    assertThat(List.of(0, 1, 2, 3))
        .extracting(index -> partition("t", index).directory(1))
        .containsExactly(first(1), second(1), first(1), second(1));
    fail(1, second(1));
    create("u", "fsync", 2, 1, 2);
    assertThat(partition("u", 0).directory(1)).isEqualTo(first(1));
    assertThat(partition("u", 1).directory(1)).isEqualTo(first(1));
  }

  @Test
  void whatAFailedDirectoryHeldIsLedByOthers() {
    create("t", "fsync", 2, 1, 2, 3);
    assertThat(fail(1, first(1)).isDone()).isTrue();
    assertThat(partition("t", 0).leader()).isEqualTo(2);
    assertThat(partition("t", 0).isr()).containsExactly(2, 3);
    assertThat(partition("t", 1).leader()).as("in the other directory").isEqualTo(1);
    assertThat(image.broker(1).orElseThrow().logDirs()).containsExactly(second(1));
    assertThat(
            controller
                .decide(image, new FailDirectories(1, epoch(1), List.of(first(1))), entropy)
                .records())
        .as("said again")
        .isEmpty();
    assertThat(proposeIsr("t", 0, 2, 3, 1)).isEqualTo(ErrorCode.INELIGIBLE_REPLICA);
  }

  private ErrorCode proposeIsr(String topic, int index, Integer... isr) {
    Partition now = partition(topic, index);
    IsrProposal proposal =
        new IsrProposal(
            image.topic(topic).orElseThrow().id(),
            index,
            now.leaderEpoch(),
            now.partitionEpoch(),
            Arrays.stream(isr).map(id -> new IsrMember(id, epoch(id))).toList(),
            false);
    return submit(new AlterPartition(now.leader(), epoch(now.leader()), List.of(proposal)))
        .partitions()
        .getFirst()
        .outcome()
        .error();
  }

  @Test
  void onlyWhatWasOnStableStorageStaysEligible() {
    create("kept", "fsync", 1, 1, 2);
    create("doubtful", "replicated", 1, 1, 2);
    assertThat(partition("doubtful", 0).directory(1)).isEqualTo(second(1));
    fail(1, first(1));
    assertThat(partition("kept", 0).elr()).containsExactly(1);
    create("other", "fsync", 1, 2, 3);
    submit(registration(1, 2, second(1)));
    submit(Clusters.unfence(image, 1));
    assertThat(partition("doubtful", 0).isr()).as("it restarted after a crash").containsExactly(2);
    submit(Clusters.fence(image, 2));
    assertThat(partition("kept", 0).hasLeader()).as("its directory is offline").isFalse();
    submit(registration(1, 3, first(1), second(1)));
    submit(Clusters.unfence(image, 1));
    assertThat(partition("kept", 0).leader()).as("it came back").isEqualTo(1);
    assertThat(partition("kept", 0).recovering()).isFalse();
  }

  @Test
  void aReplicaThatWasMadeAnewIsNotTrusted() {
    create("t", "fsync", 1, 1, 2);
    submit(Clusters.fence(image, 2));
    assertThat(partition("t", 0).elr()).containsExactly(2);
    submit(registration(2, 2, GONE, second(2)));
    submit(Clusters.unfence(image, 2));
    fail(1, first(1));
    assertThat(partition("t", 0).hasLeader()).isFalse();
    assertThat(assign(2, "t", 0, second(2)).isDone()).isTrue();
    assertThat(partition("t", 0).hasLeader()).as("it is empty").isFalse();
    assertThat(partition("t", 0).elr()).containsExactly(1);
  }

  /// Each broker found damage before it learned of the other's.
  @Test
  void theLastOfSeveralDamagedReplicasGoesOnLeading() {
    create("t", "fsync", 1, 1, 2);
    assign(1, "t", 0, Uuid.LOST_DIRECTORY);
    assertThat(partition("t", 0).leader()).isEqualTo(2);
    assign(2, "t", 0, Uuid.LOST_DIRECTORY);
    int epoch = partition("t", 0).leaderEpoch();
    assign(1, "t", 0, first(1));
    // The leader must not rely on the replica's earlier position.
    assertThat(partition("t", 0).leaderEpoch()).isGreaterThan(epoch);
    assign(2, "t", 0, first(2));
    assertThat(partition("t", 0).leader()).isEqualTo(2);
    assertThat(partition("t", 0).isr()).containsExactly(2);
    assertThat(partition("t", 0).elr()).isEmpty();
  }

  /// Its broker found the damage before it learned that no other replica is in sync.
  @Test
  void aDamagedReplicaGoesOnLeadingIfItIsAloneInSync() {
    create("t", "fsync", "1", 1, 1, 2);
    assertThat(proposeIsr("t", 0, 1)).isEqualTo(ErrorCode.NONE);
    Partition before = partition("t", 0);
    assertThat(before.elr()).isEmpty();
    assertThat(assign(1, "t", 0, Uuid.LOST_DIRECTORY).isDone()).isTrue();
    assertThat(partition("t", 0)).isEqualTo(before);
  }

  @Test
  void oneThatCannotBeOpenedLeadsAgainOnceItCan() {
    create("t", "fsync", "1", 1, 1, 2);
    assertThat(proposeIsr("t", 0, 1)).isEqualTo(ErrorCode.NONE);
    assign(1, "t", 0, first(1).asUnusable());
    assign(1, "t", 0, first(1).asUnusable());
    assertThat(partition("t", 0).hasLeader()).as("broker 2 lacks records").isFalse();
    submit(new RetryElections(10));
    assertThat(partition("t", 0).hasLeader()).isFalse();
    assign(1, "t", 0, first(1));
    assertThat(partition("t", 0).leader()).isEqualTo(1);
    assertThat(partition("t", 0).recovering()).isFalse();
  }

  @Test
  void oneThatCannotBeOpenedMakesWayForAnUncleanElection() {
    create("t", "fsync", "1", 1, 1, 2);
    assertThat(proposeIsr("t", 0, 1)).isEqualTo(ErrorCode.NONE);
    assign(1, "t", 0, first(1).asUnusable());
    submit(new ElectLeaders(ElectLeaders.ElectionType.UNCLEAN, null));
    assertThat(partition("t", 0).leader()).isEqualTo(2);
    assertThat(partition("t", 0).recovering()).isTrue();
    assign(1, "t", 0, first(1));
    assertThat(partition("t", 0).leader()).isEqualTo(2);
  }

  /// Its disk was replaced, and the replica was recreated.
  @Test
  void oneThatCouldNotBeOpenedAndIsGoneDoesNotLead() {
    create("t", "fsync", "1", 1, 1, 2);
    assertThat(proposeIsr("t", 0, 1)).isEqualTo(ErrorCode.NONE);
    assign(1, "t", 0, first(1).asUnusable());
    submit(registration(1, 2, GONE, second(1)));
    submit(Clusters.unfence(image, 1));
    assertThat(assign(1, "t", 0, GONE).isDone()).isTrue();
    assertThat(partition("t", 0).hasLeader()).isFalse();
  }

  @Test
  void theOnlyReplicaBeginsAnewOnceItsDirectoryIsGoneForGood() {
    create("sole", "fsync", 1, 1);
    submit(registration(1, 2, GONE, second(1)));
    submit(Clusters.unfence(image, 1));
    assertThat(partition("sole", 0).hasLeader()).isFalse();
    assign(1, "sole", 0, GONE);
    assertThat(partition("sole", 0).leader()).isEqualTo(1);
    assertThat(partition("sole", 0).recovering()).isTrue();
  }

  @Test
  void aMoveBetweenDirectoriesThatAreOnlineChangesNothingElse() {
    create("t", "fsync", 1, 1, 2);
    Partition before = partition("t", 0);
    assertThat(assign(1, "t", 0, second(1)).isDone()).isTrue();
    Partition after = partition("t", 0);
    assertThat(after.directory(1)).isEqualTo(second(1));
    assertThat(after.leadership()).isEqualTo(before.leadership());
    assertThat(after.inSync()).isEqualTo(before.inSync());
    assertThat(assign(3, "t", 0, first(3)).error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    fail(1, first(1));
    assertThat(partition("t", 0).leader()).isEqualTo(1);
    fail(1, second(1));
    assertThat(image.broker(1).orElseThrow().fenced()).as("it has no directory left").isTrue();
    assertThat(partition("t", 0).leader()).isEqualTo(2);
  }
}
