package io.millrace.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.controller.partition.AlterPartition;
import io.millrace.metadata.controller.partition.AlterPartition.IsrMember;
import io.millrace.metadata.controller.partition.AlterPartition.IsrProposal;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The time since when a partition is impaired is part of the metadata, so it survives controller
/// changes and restarts.
final class ImpairedSinceTest {
  private final SeededEntropy entropy = new SeededEntropy(3);
  private ClusterImage image =
      Clusters.after(ClusterImage.EMPTY, entropy, Clusters.broker(1, ""), Clusters.broker(2, ""));

  private void submit(long atMs, Command<?> command) {
    Situation situation = new Situation(image, Clusters.DEFAULTS, entropy, atMs);
    image = Clusters.apply(image, command.decide(situation).records());
  }

  private Partition partition(String topic) {
    return Clusters.partition(image, topic, 0);
  }

  @Test
  void itIsTheTimeOfTheFirstLossUntilThePartitionIsWhole() {
    submit(100, Clusters.create(Clusters.topic("t", 1, 2)));
    assertThat(partition("t").isFullyInSync()).isTrue();
    assertThat(partition("t").impairedSinceMs()).isEqualTo(-1);

    int leader = partition("t").leader();
    int follower = 3 - leader;
    submit(200, Clusters.fence(image, follower));
    assertThat(partition("t").impairedSinceMs()).isEqualTo(200);
    submit(300, Clusters.fence(image, leader));
    assertThat(partition("t").hasLeader()).isFalse();
    assertThat(partition("t").impairedSinceMs()).isEqualTo(200);

    ClusterImage restored = ClusterImage.of(image.offset(), image.epoch(), image.toRecords());
    assertThat(restored).isEqualTo(image);

    submit(400, Clusters.unfence(image, leader));
    submit(500, Clusters.unfence(image, follower));
    assertThat(partition("t").impairedSinceMs()).isEqualTo(200);
    submit(600, allInSync("t"));
    assertThat(partition("t").impairedSinceMs()).isEqualTo(-1);
  }

  private AlterPartition allInSync(String topic) {
    Partition now = partition(topic);
    int leader = now.leader();
    IsrProposal proposal =
        new IsrProposal(
            image.topic(topic).orElseThrow().id(),
            0,
            now.leaderEpoch(),
            now.partitionEpoch(),
            List.of(new IsrMember(1, -1), new IsrMember(2, -1)),
            false);
    return new AlterPartition(
        leader, image.broker(leader).orElseThrow().epoch(), List.of(proposal));
  }

  @Test
  void aPartitionMayLackAReplicaFromTheBeginning() {
    submit(100, Clusters.fence(image, 2));
    submit(200, Clusters.create(Clusters.topic("t", 1, 2)));
    assertThat(partition("t").isr()).containsExactly(1);
    assertThat(partition("t").impairedSinceMs()).isEqualTo(200);
  }
}
