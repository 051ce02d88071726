package io.millrace.broker.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.fixture.InProcessBroker;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeClusterResult;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.FinalizedVersionRange;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.BrokerIdNotRegisteredException;
import org.apache.kafka.common.errors.ElectionNotNeededException;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.NoReassignmentInProgressException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Leaders, reassignments, features and the quorum through Kafka's own admin client, on a
/// standalone node.
@Timeout(300)
class ClusterAdminApiTest {
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);

  @TempDir Path directory;

  @SuppressWarnings("NullAway.Init") // by start
  private InProcessBroker server;

  @SuppressWarnings("NullAway.Init") // by start
  private Admin admin;

  @BeforeEach
  void start() throws Exception {
    server = InProcessBroker.start(directory);
    admin = Admin.create(Map.of("bootstrap.servers", server.endpoint().toString()));
    get(admin.createTopics(List.of(new NewTopic("t", 1, (short) 1))).all());
  }

  @AfterEach
  void stop() throws Exception {
    admin.close();
    server.close();
  }

  private static <T> T get(KafkaFuture<T> future) throws Exception {
    return future.get();
  }

  private static void assertFails(KafkaFuture<?> future, Class<? extends Throwable> cause) {
    assertThatThrownBy(future::get)
        .isInstanceOf(ExecutionException.class)
        .hasCauseInstanceOf(cause);
  }

  @Test
  void leadersAreElectedOnlyWhereThatIsNeeded() throws Exception {
    Map<TopicPartition, Optional<Throwable>> elected =
        get(admin.electLeaders(ElectionType.PREFERRED, Set.of(PARTITION)).partitions());
    assertThat(elected.get(PARTITION)).get().isInstanceOf(ElectionNotNeededException.class);
    TopicPartition missing = new TopicPartition("missing", 0);
    assertThat(
            get(admin.electLeaders(ElectionType.UNCLEAN, Set.of(missing)).partitions())
                .get(missing))
        .get()
        .isInstanceOf(UnknownTopicOrPartitionException.class);
    assertThat(get(admin.electLeaders(ElectionType.PREFERRED, null).partitions())).isEmpty();
  }

  @Test
  void partitionsCannotMoveToBrokersThatAreNotThere() throws Exception {
    assertThat(get(admin.listPartitionReassignments().reassignments())).isEmpty();
    assertFails(
        admin
            .alterPartitionReassignments(
                Map.of(PARTITION, Optional.of(new NewPartitionReassignment(List.of(2)))))
            .all(),
        InvalidReplicaAssignmentException.class);
    assertFails(
        admin.alterPartitionReassignments(Map.of(PARTITION, Optional.empty())).all(),
        NoReassignmentInProgressException.class);
  }

  @Test
  void featuresAreDescribedAndTheirLevelsChanged() throws Exception {
    Map<String, FinalizedVersionRange> finalized =
        get(admin.describeFeatures().featureMetadata()).finalizedFeatures();
    assertThat(finalized)
        .containsKeys(
            "metadata.version", "eligible.leader.replicas.version", "transaction.version");
    get(
        admin
            .updateFeatures(
                Map.of(
                    "transaction.version",
                    new FeatureUpdate((short) 1, FeatureUpdate.UpgradeType.SAFE_DOWNGRADE)),
                new UpdateFeaturesOptions())
            .all());
    FinalizedVersionRange level =
        get(admin.describeFeatures().featureMetadata())
            .finalizedFeatures()
            .get("transaction.version");
    assertThat(level).isEqualTo(new FinalizedVersionRange((short) 1, (short) 1));
    assertThatThrownBy(
            () ->
                get(
                    admin
                        .updateFeatures(
                            Map.of(
                                "transaction.version",
                                new FeatureUpdate((short) 9, FeatureUpdate.UpgradeType.UPGRADE)),
                            new UpdateFeaturesOptions())
                        .all()))
        .isInstanceOf(ExecutionException.class)
        .hasMessageContaining("transaction.version");
  }

  @Test
  void theQuorumIsThisNode() throws Exception {
    QuorumInfo quorum = get(admin.describeMetadataQuorum().quorumInfo());
    assertThat(quorum.leaderId()).isEqualTo(1);
    assertThat(quorum.highWatermark()).isPositive();
    assertThat(quorum.voters())
        .singleElement()
        .satisfies(
            voter -> {
              assertThat(voter.replicaId()).isEqualTo(1);
              assertThat(voter.logEndOffset()).isEqualTo(quorum.highWatermark());
            });
    assertThat(quorum.observers()).isEmpty();
  }

  @Test
  void theClusterIsThisNode() throws Exception {
    DescribeClusterResult cluster =
        admin.describeCluster(new DescribeClusterOptions().includeFencedBrokers(true));
    assertThat(get(cluster.nodes())).singleElement().extracting("id").isEqualTo(1);
    assertThat(get(cluster.controller()).id()).isEqualTo(1);
    assertFails(admin.unregisterBroker(9).all(), BrokerIdNotRegisteredException.class);
    assertFails(admin.unregisterController(1).all(), InvalidRequestException.class);
  }
}
