package io.millrace.broker.api.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.broker.fixture.samples.StreamsSamples;
import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.client.admin.GroupDescription;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.StreamsGroupDescribeResponse;
import io.millrace.protocol.message.StreamsGroupDescribeResponse.DescribedGroup;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest.KeyValue;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest.Subtopology;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest.TopicInfo;
import io.millrace.protocol.message.StreamsGroupHeartbeatResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The APIs of streams groups with ACLs, quotas and limits. Members on PLAINTEXT are ANONYMOUS and
/// start with no permissions.
@Timeout(300)
final class StreamsGroupWireTest {
  @TempDir Path directory;
  private InProcessBroker broker;
  private Admin admin;
  private BrokerClient client;

  @BeforeEach
  void start() throws Exception {
    broker =
        InProcessBroker.startWith(
            directory,
            """
        listeners=PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0
        sasl.enabled.mechanisms=PLAIN
        sasl.jaas.config=~plain.PlainLoginModule required user_root=pw;
        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
        super.users=User:root
        offsets.topic.num.partitions=1
        max.partitions.per.broker=20
        group.streams.initial.rebalance.delay.ms=0
        group.streams.assignment.interval.ms=0
        """);
    admin =
        Admin.create(
            Map.of(
                "bootstrap.servers",
                broker.endpoints().getLast().toString(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=root password=pw;"));
    admin.createTopics(List.of(new NewTopic("in", 3, (short) 1))).all().get();
    // Returns once the coordinator has loaded.
    admin.listConsumerGroupOffsets("app").all().get();
    client = broker.connect();
  }

  @AfterEach
  void stop() throws Exception {
    client.close();
    admin.close();
    broker.close();
  }

  private void allow(AclOperation operation, ResourceType type, String prefix) throws Exception {
    admin
        .createAcls(
            List.of(
                new AclBinding(
                    new ResourcePattern(type, prefix, PatternType.PREFIXED),
                    new AccessControlEntry(
                        "User:ANONYMOUS", "*", operation, AclPermissionType.ALLOW))))
        .all()
        .get();
  }

  private void allowAll() throws Exception {
    allow(AclOperation.ALL, ResourceType.GROUP, "app");
    allow(AclOperation.DESCRIBE, ResourceType.TOPIC, "in");
    allow(AclOperation.ALL, ResourceType.TOPIC, "app-");
  }

  private static TopicInfo changelog(String name, String policy) {
    return TopicInfo.builder()
        .name(name)
        .topicConfigs(List.of(KeyValue.builder().key("cleanup.policy").value(policy).build()))
        .build();
  }

  private StreamsGroupHeartbeatResponse send(int version, StreamsGroupHeartbeatRequest request)
      throws IOException {
    return client.call(
        StreamsGroupHeartbeatResponse.class, ApiKey.STREAMS_GROUP_HEARTBEAT, version, request);
  }

  private ErrorCode error(StreamsGroupHeartbeatRequest request) throws IOException {
    return BrokerClient.error(send(1, request).errorCode());
  }

  private String status(StreamsGroupHeartbeatRequest request) throws IOException {
    return String.valueOf(send(1, request).status());
  }

  private DescribedGroup describe(int version) throws IOException {
    return client
        .call(
            StreamsGroupDescribeResponse.class,
            ApiKey.STREAMS_GROUP_DESCRIBE,
            version,
            StreamsSamples.describe("app", version))
        .groups()
        .getFirst();
  }

  @Test
  void eachStepNeedsItsAcl() throws Exception {
    StreamsGroupHeartbeatRequest join =
        StreamsSamples.join("app", "in", changelog("app-log", "compact"));
    assertThat(error(join)).isEqualTo(ErrorCode.GROUP_AUTHORIZATION_FAILED);
    assertThat(BrokerClient.error(describe(1).errorCode()))
        .isEqualTo(ErrorCode.GROUP_AUTHORIZATION_FAILED);
    allow(AclOperation.READ, ResourceType.GROUP, "app");
    assertThat(error(StreamsSamples.join("app", "__consumer_offsets")))
        .isEqualTo(ErrorCode.STREAMS_INVALID_TOPOLOGY);
    allow(AclOperation.DESCRIBE, ResourceType.TOPIC, "in");
    assertThat(error(join)).isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    allow(AclOperation.DESCRIBE, ResourceType.TOPIC, "app-");
    assertThat(status(join))
        .contains("statusCode=3", "Cannot create app-log (the member needs an ACL for CREATE");
    assertThat(admin.listTopics().names().get()).containsExactly("in");

    allow(AclOperation.CREATE, ResourceType.TOPIC, "app-");
    assertThat(status(join)).contains("statusCode=3").doesNotContain("Cannot create");
    var topic = new ConfigResource(ConfigResource.Type.TOPIC, "app-log");
    assertThat(
            Objects.requireNonNull(admin.describeConfigs(List.of(topic)).all().get().get(topic))
                .get("cleanup.policy")
                .value())
        .isEqualTo("compact");
    for (int version = 0; version <= 1; version++) {
      StreamsGroupHeartbeatResponse response = send(version, join);
      assertThat(response.activeTasks())
          .singleElement()
          .satisfies(tasks -> assertThat(tasks.partitions()).containsExactly(0, 1, 2));
      assertThat(response.acceptableRecoveryLag()).isEqualTo(version == 0 ? -1 : 10_000);
      DescribedGroup group = describe(version);
      assertThat(group.groupState()).isEqualTo("Stable");
      assertThat(group.assignorName()).isEqualTo(version == 0 ? null : "sticky");
      assertThat(group.topologyDescriptionStatus())
          .as("not stored, if it was requested")
          .isEqualTo((byte) version);
      assertThat(group.authorizedOperations())
          .isEqualTo(1 << AclOperation.READ.code() | 1 << AclOperation.DESCRIBE.code());
    }

    admin
        .createAcls(
            List.of(
                new AclBinding(
                    new ResourcePattern(ResourceType.TOPIC, "app-log", PatternType.LITERAL),
                    new AccessControlEntry(
                        "User:ANONYMOUS", "*", AclOperation.ALL, AclPermissionType.DENY))))
        .all()
        .get();
    assertThat(BrokerClient.error(describe(1).errorCode()))
        .isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    assertThat(describe(1).toString()).doesNotContain("app-log", "a-member");
  }

  @Test
  void settingsOfTheGroupAreValidatedAndReachItsMembers() throws Exception {
    allowAll();
    assertThatThrownBy(() -> set("streams.assignor.name", "own"))
        .hasMessageContaining("only sticky");
    assertThatThrownBy(() -> set("streams.num.standby.replicas", "3"))
        .hasMessageContaining("group.streams.max.standby.replicas");
    set("streams.assignor.name", "sticky");
    set("streams.heartbeat.interval.ms", "6000");
    assertThat(send(1, StreamsSamples.join("app", "in")).heartbeatIntervalMs()).isEqualTo(6_000);
  }

  private void set(String name, String value) throws Exception {
    admin
        .incrementalAlterConfigs(
            Map.of(
                new ConfigResource(ConfigResource.Type.GROUP, "app"),
                List.of(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET))))
        .all()
        .get();
  }

  @Test
  void topicsThatCannotBeCreatedAreReported() throws Exception {
    allowAll();
    assertThat(status(StreamsSamples.join("app-1", "in", changelog("app-wrong", "shred"))))
        .contains("Cannot create app-wrong", "cleanup.policy");
    assertThat(
            status(
                StreamsSamples.join(
                    "app-2",
                    "in",
                    changelog("app-wide", "compact").toBuilder()
                        .replicationFactor((short) 3)
                        .build())))
        .contains("Cannot create app-wide");
    TopicInfo[] many =
        IntStream.range(0, 6)
            .mapToObj(i -> changelog("app-" + i, "compact"))
            .toArray(TopicInfo[]::new);
    assertThat(status(StreamsSamples.join("app-3", "in", many)))
        .contains("Cannot create app-5", "max.partitions.per.broker");
  }

  @Test
  void theMutationQuotaAppliesWithoutDelayingHeartbeats() throws Exception {
    allowAll();
    admin
        .alterClientQuotas(
            List.of(
                new ClientQuotaAlteration(
                    new ClientQuotaEntity(Map.of("user", "ANONYMOUS")),
                    List.of(new ClientQuotaAlteration.Op("controller_mutation_rate", 0.001)))))
        .all()
        .get();
    StreamsGroupHeartbeatResponse response =
        send(
            1,
            StreamsSamples.join(
                "app", "in", changelog("app-a", "compact"), changelog("app-b", "compact")));
    assertThat(String.valueOf(response.status()))
        .contains("Cannot create app-b", "controller_mutation_rate");
    assertThat(response.throttleTimeMs()).isZero();
    assertThat(admin.listTopics().names().get()).containsExactlyInAnyOrder("in", "app-a");
  }

  @Test
  void ourClientDescribesThePartitionsOfActiveTasks() throws Exception {
    allowAll();
    admin.createTopics(List.of(new NewTopic("in-small", 1, (short) 1))).all().get();
    Subtopology both =
        Subtopology.builder().subtopologyId("0").sourceTopics(List.of("in", "in-small")).build();
    send(
        1,
        StreamsSamples.join("app", "in").toBuilder()
            .topology(
                StreamsGroupHeartbeatRequest.Topology.builder()
                    .subtopologies(List.of(both))
                    .build())
            .build());
    try (Client own = Client.connect(ClientSettings.of(broker.endpoint().toString()))) {
      GroupDescription group = own.admin().groups().describe("app");
      assertThat(List.of(group.type(), group.state(), group.assignor()))
          .containsExactly("streams", "Stable", "sticky");
      assertThat(group.members().getFirst().partitions())
          .map(String::valueOf)
          .containsExactly("in-0", "in-1", "in-2", "in-small-0");
      assertThat(own.admin().groups().history("app").rebalances()).isEqualTo(Map.of("joined", 1L));
      assertThatThrownBy(() -> own.admin().groups().describe("app-absent"))
          .hasMessageContaining("there is no such group");
    }
  }
}
