package io.millrace.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Entropy;
import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.Features;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.controller.config.AlterConfigs;
import io.millrace.metadata.controller.config.AlterConfigs.NewConfig;
import io.millrace.metadata.controller.config.FinalizeFeatures;
import io.millrace.metadata.controller.config.IncrementalAlterConfigs;
import io.millrace.metadata.controller.config.IncrementalAlterConfigs.ConfigChange;
import io.millrace.metadata.controller.config.IncrementalAlterConfigs.Edit;
import io.millrace.metadata.controller.config.IncrementalAlterConfigs.EditKind;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Setting;
import io.millrace.metadata.controller.node.AllocateProducerIds;
import io.millrace.metadata.controller.node.RegisterBroker;
import io.millrace.metadata.controller.node.RegisterController;
import io.millrace.metadata.controller.topic.CreatePartitions;
import io.millrace.metadata.controller.topic.CreatePartitions.MorePartitions;
import io.millrace.metadata.controller.topic.CreateTopics;
import io.millrace.metadata.controller.topic.CreateTopics.CreatedTopic;
import io.millrace.metadata.controller.topic.CreateTopics.ManualAssignment;
import io.millrace.metadata.controller.topic.CreateTopics.NewTopic;
import io.millrace.metadata.controller.topic.DeleteTopics;
import io.millrace.metadata.controller.topic.DeleteTopics.TopicRef;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ControllerTest {
  private final TestController controller = new TestController(Clusters.DEFAULTS);
  private final Entropy entropy = new SeededEntropy(42);
  private final ClusterImage single = Clusters.single();

  private ErrorCode createError(ClusterImage image, NewTopic... topics) {
    List<CreatedTopic> answers =
        controller.decide(image, Clusters.create(topics), entropy).answer();
    return answers.getLast().outcome().error();
  }

  @Test
  void aTopicIsCreatedWithItsPartitionsAndSettings() {
    ClusterImage image =
        Clusters.after(
            single,
            entropy,
            Clusters.create(Clusters.topic("t", 3, 1, new Setting("retention.ms", "1000"))));
    Topic topic = image.topic("t").orElseThrow();
    assertThat(topic.partitionCount()).isEqualTo(3);
    assertThat(topic.partition(2))
        .isEqualTo(
            new Partition(
                List.of(1),
                List.of(new Uuid(9, 1)),
                Partition.Reassignment.NONE,
                Partition.InSync.of(List.of(1)),
                Partition.Leadership.first(1),
                0,
                -1));
    assertThat(image.topic(topic.id())).contains(topic);
    assertThat(image.config(ConfigResource.topic("t"))).isEqualTo(Map.of("retention.ms", "1000"));
  }

  @Test
  void defaultsComeFromTheBrokersSettings() {
    TestController other = new TestController(BrokerConfigs.read(Map.of("num.partitions", "5")));
    CreatedTopic created =
        other
            .decide(single, Clusters.create(Clusters.topic("t", -1, -1)), entropy)
            .answer()
            .getFirst();
    assertThat(created.topic().orElseThrow().partitionCount()).isEqualTo(5);
  }

  @Test
  void validateOnlyAnswersAndWritesNothing() {
    var decision =
        controller.decide(
            single, new CreateTopics(List.of(Clusters.topic("t", 2, 1)), true), entropy);
    assertThat(decision.records()).isEmpty();
    assertThat(decision.answer().getFirst().topic().orElseThrow().partitionCount()).isEqualTo(2);
  }

  @Test
  void namesThatAreNoTopicNamesAreRefused() {
    for (String name :
        List.of("", ".", "..", "a/b", "../a", "a\\b", "a b", "a\0", "é", "x".repeat(250), "a,b")) {
      assertThat(createError(single, Clusters.topic(name, 1, 1)))
          .as(name)
          .isEqualTo(ErrorCode.INVALID_TOPIC_EXCEPTION);
    }
    assertThat(createError(single, Clusters.topic("__cluster_metadata", 1, 1)))
        .isEqualTo(ErrorCode.INVALID_TOPIC_EXCEPTION);
    assertThat(createError(single, Clusters.topic("x".repeat(249), 1, 1)))
        .isEqualTo(ErrorCode.NONE);
  }

  @Test
  void namesThatCollideAreRefused() {
    ClusterImage image =
        Clusters.after(single, entropy, Clusters.create(Clusters.topic("a.b", 1, 1)));
    assertThat(createError(image, Clusters.topic("a_b", 1, 1)))
        .isEqualTo(ErrorCode.INVALID_TOPIC_EXCEPTION);
    assertThat(createError(image, Clusters.topic("a.b", 1, 1)))
        .isEqualTo(ErrorCode.TOPIC_ALREADY_EXISTS);
    assertThat(createError(image, Clusters.topic("c_d", 1, 1), Clusters.topic("c.d", 1, 1)))
        .isEqualTo(ErrorCode.INVALID_TOPIC_EXCEPTION);
    ClusterImage deleted =
        Clusters.after(image, entropy, new DeleteTopics(List.of(new TopicRef("a.b", Uuid.ZERO))));
    assertThat(createError(deleted, Clusters.topic("a_b", 1, 1))).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void countsOutOfRangeAreRefused() {
    for (int partitions : new int[] {0, -2, 10_001, 1_000_000, Integer.MAX_VALUE}) {
      assertThat(createError(single, Clusters.topic("t", partitions, 1)))
          .as("%d partitions", partitions)
          .isEqualTo(ErrorCode.INVALID_PARTITIONS);
    }
    for (int replicas : new int[] {0, -2, 2, 32767}) {
      assertThat(createError(single, Clusters.topic("t", 1, replicas)))
          .as("%d replicas", replicas)
          .isEqualTo(ErrorCode.INVALID_REPLICATION_FACTOR);
    }
    assertThat(createError(single, Clusters.topic("a", 9_000, 1), Clusters.topic("b", 1_001, 1)))
        .isEqualTo(ErrorCode.INVALID_PARTITIONS);
    assertThat(createError(ClusterImage.EMPTY, Clusters.topic("t", 1, 1)))
        .isEqualTo(ErrorCode.INVALID_REPLICATION_FACTOR);
  }

  @Test
  void settingsAreChecked() {
    assertThat(createError(single, Clusters.topic("t", 1, 1, new Setting("retention.ms", "x"))))
        .isEqualTo(ErrorCode.INVALID_CONFIG);
    assertThat(createError(single, Clusters.topic("t", 1, 1, new Setting("no.such", "x"))))
        .isEqualTo(ErrorCode.INVALID_CONFIG);
    assertThat(createError(single, Clusters.topic("t", 1, 1, new Setting("retention.ms", null))))
        .isEqualTo(ErrorCode.INVALID_CONFIG);
  }

  @Test
  void aNameTwiceInARequestIsRefusedOnce() {
    var decision =
        controller.decide(
            single,
            Clusters.create(
                Clusters.topic("a", 1, 1), Clusters.topic("b", 1, 1), Clusters.topic("a", 1, 1)),
            entropy);
    assertThat(decision.answer().stream().map(each -> each.name() + each.outcome().error()))
        .containsExactly("aINVALID_REQUEST", "bNONE");
  }

  @Test
  void assignmentsAreChecked() {
    ClusterImage image = Clusters.after(single, entropy, Clusters.broker(2, ""));
    assertThat(assigned(image, -1, -1, new ManualAssignment(0, List.of(2, 1))))
        .isEqualTo(ErrorCode.NONE);
    assertThat(assigned(image, 1, -1, new ManualAssignment(0, List.of(1))))
        .isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(assigned(image, -1, -1, new ManualAssignment(1, List.of(1))))
        .isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    assertThat(assigned(image, -1, -1, new ManualAssignment(0, List.of(1, 1))))
        .isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    assertThat(assigned(image, -1, -1, new ManualAssignment(0, List.of(3))))
        .isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    assertThat(assigned(image, -1, -1, new ManualAssignment(0, List.of())))
        .isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    assertThat(
            assigned(
                image,
                -1,
                -1,
                new ManualAssignment(0, List.of(1)),
                new ManualAssignment(1, List.of(1, 2))))
        .isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
  }

  private ErrorCode assigned(
      ClusterImage image, int partitions, int replicas, ManualAssignment... assignments) {
    return createError(
        image, new NewTopic("t", partitions, replicas, List.of(assignments), List.of()));
  }

  @Test
  void topicsAreDeletedByNameAndById() {
    ClusterImage image =
        Clusters.after(
            single,
            entropy,
            Clusters.create(
                Clusters.topic("a", 1, 1, new Setting("retention.ms", "1")),
                Clusters.topic("b", 1, 1)));
    Uuid b = image.topic("b").orElseThrow().id();
    var decision =
        controller.decide(
            image,
            new DeleteTopics(
                List.of(
                    new TopicRef("a", Uuid.ZERO),
                    new TopicRef(null, b),
                    new TopicRef("c", Uuid.ZERO),
                    new TopicRef(null, new Uuid(1, 2)))),
            entropy);
    assertThat(decision.answer().stream().map(each -> each.outcome().error()))
        .containsExactly(
            ErrorCode.NONE,
            ErrorCode.NONE,
            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
            ErrorCode.UNKNOWN_TOPIC_ID);
    ClusterImage after = Clusters.apply(image, decision.records());
    assertThat(after.topics().names()).isEmpty();
    assertThat(after.settings().byResource()).isEmpty();
    assertThat(after.topics()).isEqualTo(ClusterImage.EMPTY.topics());
  }

  @Test
  void partitionsAreAdded() {
    ClusterImage image =
        Clusters.after(single, entropy, Clusters.create(Clusters.topic("t", 2, 1)));
    assertThat(addError(image, new MorePartitions("t", 4, null))).isEqualTo(ErrorCode.NONE);
    assertThat(addError(image, new MorePartitions("t", 2, null)))
        .isEqualTo(ErrorCode.INVALID_PARTITIONS);
    assertThat(addError(image, new MorePartitions("t", Integer.MAX_VALUE, null)))
        .isEqualTo(ErrorCode.INVALID_PARTITIONS);
    assertThat(addError(image, new MorePartitions("t", Integer.MIN_VALUE, null)))
        .isEqualTo(ErrorCode.INVALID_PARTITIONS);
    assertThat(addError(image, new MorePartitions("u", 2, null)))
        .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(addError(image, new MorePartitions("t", 4, List.of(List.of(1)))))
        .isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    ClusterImage after =
        Clusters.after(
            image, entropy, new CreatePartitions(List.of(new MorePartitions("t", 4, null)), false));
    assertThat(after.topic("t").orElseThrow().partitions().keySet()).containsExactly(0, 1, 2, 3);
  }

  private ErrorCode addError(ClusterImage image, MorePartitions wanted) {
    return controller
        .decide(image, new CreatePartitions(List.of(wanted), false), entropy)
        .answer()
        .getFirst()
        .outcome()
        .error();
  }

  @Test
  void settingsAreEditedOneByOne() {
    ClusterImage image =
        Clusters.after(single, entropy, Clusters.create(Clusters.topic("t", 1, 1)));
    ConfigResource topic = ConfigResource.topic("t");
    image = edited(image, topic, new Edit("cleanup.policy", EditKind.APPEND, "compact"));
    assertThat(image.config(topic)).containsEntry("cleanup.policy", "delete,compact");
    image = edited(image, topic, new Edit("cleanup.policy", EditKind.SUBTRACT, "delete"));
    assertThat(image.config(topic)).containsEntry("cleanup.policy", "compact");
    image = edited(image, topic, new Edit("cleanup.policy", EditKind.DELETE, null));
    assertThat(image.config(topic)).isEmpty();
    assertThat(editError(image, topic, new Edit("retention.ms", EditKind.APPEND, "1")))
        .isEqualTo(ErrorCode.INVALID_CONFIG);
    assertThat(editError(image, topic, new Edit("retention.ms", EditKind.SET, null)))
        .isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(editError(image, topic, new Edit("retention.ms", EditKind.SET, "soon")))
        .isEqualTo(ErrorCode.INVALID_CONFIG);
    assertThat(
            editError(
                image, ConfigResource.topic("u"), new Edit("retention.ms", EditKind.SET, "1")))
        .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  }

  @Test
  void allSettingsOfAResourceAreReplaced() {
    ConfigResource topic = ConfigResource.topic("t");
    ClusterImage image =
        Clusters.after(
            single,
            entropy,
            Clusters.create(Clusters.topic("t", 1, 1, new Setting("retention.ms", "1"))),
            new AlterConfigs(
                List.of(new NewConfig(topic, List.of(new Setting("segment.ms", "9")))), false));
    assertThat(image.config(topic)).isEqualTo(Map.of("segment.ms", "9"));
  }

  @Test
  void brokerSettingsChangeOnlyWhereKafkaLetsThem() {
    ConfigResource one = ConfigResource.broker(1);
    ConfigResource all = ConfigResource.ALL_BROKERS;
    assertThat(editError(single, all, set("log.retention.ms", "5"))).isEqualTo(ErrorCode.NONE);
    assertThat(editError(single, one, set("log.retention.ms", "5"))).isEqualTo(ErrorCode.NONE);
    assertThat(editError(single, all, set("log.retention.hours", "5")))
        .isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(editError(single, all, set("ssl.keystore.type", "PEM")))
        .isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(editError(single, one, set("ssl.keystore.type", "JKS"))).isEqualTo(ErrorCode.NONE);
    assertThat(editError(single, one, set("listener.name.x.ssl.keystore.type", "JKS")))
        .isEqualTo(ErrorCode.NONE);
    assertThat(editError(single, one, set("no.such.setting", "5")))
        .isEqualTo(ErrorCode.INVALID_CONFIG);
    assertThat(editError(single, ConfigResource.broker(2), set("log.retention.ms", "5")))
        .isEqualTo(ErrorCode.BROKER_ID_NOT_REGISTERED);
    assertThat(
            editError(
                single,
                new ConfigResource(ConfigResource.Type.BROKER, "one"),
                set("log.retention.ms", "5")))
        .isEqualTo(ErrorCode.INVALID_REQUEST);
  }

  @Test
  void noSettingAsksInVainForProtection() {
    for (String name :
        List.of(
            "ssl.keystore.type",
            "listener.name.x.ssl.keystore.password",
            "ssl.client.auth",
            "listener.name.x.ssl.cipher.suites")) {
      assertThat(editError(single, ConfigResource.broker(1), set(name, "required")))
          .as(name)
          .isEqualTo(ErrorCode.INVALID_CONFIG);
    }
  }

  @Test
  void noSettingThatNamesCodeOrFilesIsTakenFromClients() {
    for (String name :
        List.of(
            "sasl.jaas.config",
            "listener.name.x.scram-sha-256.sasl.jaas.config",
            "metric.reporters",
            "principal.builder.class",
            "ssl.engine.factory.class",
            "ssl.keystore.location",
            "listener.name.x.ssl.truststore.location",
            "sasl.kerberos.kinit.cmd",
            "config.providers",
            "config.providers.file.class",
            "sasl.oauthbearer.jwks.endpoint.url",
            "sasl.login.callback.handler.class",
            "rsm.config.anything")) {
      assertThat(editError(single, ConfigResource.broker(1), set(name, "com.example.Evil")))
          .as(name)
          .isIn(ErrorCode.INVALID_CONFIG, ErrorCode.INVALID_REQUEST);
    }
  }

  private static Edit set(String name, String value) {
    return new Edit(name, EditKind.SET, value);
  }

  private ClusterImage edited(ClusterImage image, ConfigResource resource, Edit edit) {
    assertThat(editError(image, resource, edit)).isEqualTo(ErrorCode.NONE);
    return Clusters.after(image, entropy, edit(resource, edit));
  }

  private ErrorCode editError(ClusterImage image, ConfigResource resource, Edit edit) {
    return controller
        .decide(image, edit(resource, edit), entropy)
        .answer()
        .getFirst()
        .outcome()
        .error();
  }

  private static IncrementalAlterConfigs edit(ConfigResource resource, Edit edit) {
    return new IncrementalAlterConfigs(List.of(new ConfigChange(resource, List.of(edit))), false);
  }

  @Test
  void nodesThatAreControllersOnlyHaveSettingsToo() {
    ConfigResource node = new ConfigResource(ConfigResource.Type.BROKER, "9");
    Edit edit = new Edit("leader.replication.throttled.rate", EditKind.DELETE, null);
    assertThat(editError(single, node, edit)).isEqualTo(ErrorCode.BROKER_ID_NOT_REGISTERED);
    ClusterImage image =
        Clusters.after(
            single, entropy, new RegisterController(9, new Uuid(1, 9), List.of(), new TreeMap<>()));
    assertThat(editError(image, node, edit)).isEqualTo(ErrorCode.NONE);
    assertThat(edited(image, node, set("log.cleaner.threads", "2")).config(node))
        .isEqualTo(Map.of("log.cleaner.threads", "2"));
  }

  @Test
  void producerIdsAreNeverGivenTwice() {
    Broker broker = single.broker(1).orElseThrow();
    AllocateProducerIds allocate = new AllocateProducerIds(1, broker.epoch());
    assertThat(controller.decide(single, allocate, entropy).answer())
        .isEqualTo(new AllocateProducerIds.ProducerIdBlock(Outcome.DONE, 0, 1000));
    ClusterImage image = Clusters.after(single, entropy, allocate);
    assertThat(controller.decide(image, allocate, entropy).answer().first()).isEqualTo(1000);
    assertThat(
            controller
                .decide(image, new AllocateProducerIds(1, broker.epoch() + 1), entropy)
                .answer()
                .outcome()
                .error())
        .isEqualTo(ErrorCode.STALE_BROKER_EPOCH);
    assertThat(
            controller
                .decide(image, new AllocateProducerIds(2, 0), entropy)
                .answer()
                .outcome()
                .error())
        .isEqualTo(ErrorCode.BROKER_ID_NOT_REGISTERED);
  }

  @Test
  void aBrokerKeepsItsEpochUntilItRestarts() {
    RegisterBroker again = Clusters.broker(1, "");
    assertThat(controller.decide(single, again, entropy).records()).isEmpty();
    RegisterBroker restarted =
        new RegisterBroker(1, new Uuid(8, 8), again.endpoints(), again.rack(), again.logDirs());
    assertThat(controller.decide(single, restarted, entropy).answer().brokerEpoch())
        .isGreaterThan(single.broker(1).orElseThrow().epoch());
  }

  /// Each controller start proposes the initial levels again.
  @Test
  void featuresKeepTheLevelsThatUsersGiveThem() {
    TreeMap<String, Short> first =
        new TreeMap<>(Map.of("metadata.version", (short) 30, "transaction.version", (short) 2));
    FinalizeFeatures features = new FinalizeFeatures(first);
    ClusterImage image = Clusters.after(single, entropy, features);
    assertThat(image.features().levels()).containsAllEntriesOf(first).hasSize(3);
    assertThat(controller.decide(image, features, entropy).records()).isEmpty();
    ClusterImage ended =
        Clusters.apply(image, List.of(Features.toRecord("transaction.version", (short) 0)));
    assertThat(Clusters.after(ended, entropy, features).features().levels())
        .containsOnlyKeys("metadata.version", Features.BALANCER);
  }
}
