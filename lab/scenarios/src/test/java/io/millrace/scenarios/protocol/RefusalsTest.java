package io.millrace.scenarios.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.broker.fixture.Requests;
import io.millrace.broker.fixture.WireClient;
import io.millrace.broker.fixture.samples.ControllerSamples;
import io.millrace.broker.fixture.samples.ValidRequests;
import io.millrace.host.Net;
import io.millrace.nodes.FreePorts;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ApiVersionsResponse;
import io.millrace.protocol.message.FollowMetadataRequest;
import io.millrace.protocol.message.QuorumMessageRequest;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateDelegationTokenOptions;
import org.apache.kafka.clients.admin.DescribeProducersOptions;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.MemberToRemove;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.DelegationTokenAuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Kafka's own classes can parse each denial sent to a client without permissions.
@Timeout(300)
@Tag("slow")
final class RefusalsTest {
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);

  /// These need no permission, or leave out what the client may not see.
  private static final Set<ApiKey> OPEN =
      Set.of(
          ApiKey.API_VERSIONS,
          ApiKey.SASL_HANDSHAKE,
          ApiKey.SASL_AUTHENTICATE,
          ApiKey.DESCRIBE_CALLER,
          ApiKey.DESCRIBE_ACTIVITY,
          ApiKey.DESCRIBE_MASK,
          ApiKey.DESCRIBE_CLUSTER,
          ApiKey.DESCRIBE_TABLES,
          ApiKey.LIST_GROUPS,
          ApiKey.LIST_DELETED_TOPICS,
          ApiKey.LIST_TRANSACTIONS,
          ApiKey.GET_TELEMETRY_SUBSCRIPTIONS,
          ApiKey.PUSH_TELEMETRY);

  /// Their samples name nothing that could be denied.
  private static final Set<ApiKey> EMPTY =
      Set.of(
          ApiKey.DELETE_TOPICS,
          ApiKey.WRITE_TXN_MARKERS,
          ApiKey.ALTER_CLIENT_QUOTAS,
          ApiKey.ALTER_USER_SCRAM_CREDENTIALS);

  @TempDir static Path directory;
  private static InProcessBroker broker;
  private static Uuid topicId;
  private static Net.Endpoint controller;

  @BeforeAll
  static void start() throws Exception {
    controller = new Net.Endpoint("127.0.0.1", FreePorts.next());
    broker =
        InProcessBroker.startWith(
            directory,
            """
        listeners=PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0,CONTROLLER://VOTER
        controller.quorum.voters=1@VOTER
        listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT
        sasl.enabled.mechanisms=PLAIN
        sasl.jaas.config=~plain.PlainLoginModule required username=node password=n user_root=pw user_guest=pw;
        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
        super.users=User:root
        delegation.token.secret.key=of the nodes
        """
                .replace("VOTER", controller.toString()));
    try (Admin root = admin("root")) {
      topicId = root.createTopics(List.of(new NewTopic("t", 1, (short) 1))).topicId("t").get();
    }
  }

  @AfterAll
  static void stop() throws Exception {
    broker.close();
  }

  private static Admin admin(String user) {
    return Admin.create(
        Map.of(
            "bootstrap.servers",
            broker.endpoints().getLast().toString(),
            "security.protocol",
            "SASL_PLAINTEXT",
            "sasl.mechanism",
            "PLAIN",
            "sasl.jaas.config",
            "org.apache.kafka.common.security.plain.PlainLoginModule required username="
                + user
                + " password=pw;"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyVersionOfEveryApiHasARefusalThatKafkaReads(boolean isController) throws Exception {
    Net.Endpoint address = isController ? controller : broker.endpoint();
    List<ValidRequests.Sample> samples = samples(address);
    List<String> wrong = new ArrayList<>();
    for (ValidRequests.Sample sample : samples) {
      try (WireClient client = new WireClient(broker.host(), address)) {
        if (isController) {
          client.authenticate("guest", "pw");
        }
        client.send(sample.api(), sample.version(), sample.request());
        String response = read(sample, client);
        if (!isRefusal(sample, response)) {
          wrong.add(sample.api() + " v" + sample.version() + ": " + response);
        }
      } catch (EOFException e) {
        wrong.add(sample.api() + " v" + sample.version() + ": closed");
      }
    }
    assertThat(samples).hasSizeGreaterThan(50);
    assertThat(samples)
        .extracting(ValidRequests.Sample::api)
        .filteredOn(api -> api.name().matches(".*_ARCHIVE|RESTORE_CLUSTER"))
        .as("only the controller listener serves AlterArchive")
        .isEqualTo(
            isController
                ? List.of(ApiKey.ALTER_ARCHIVE)
                : List.of(ApiKey.DESCRIBE_ARCHIVE, ApiKey.RESTORE_CLUSTER));
    assertThat(wrong).isEmpty();
  }

  private static List<ValidRequests.Sample> samples(Net.Endpoint address) throws IOException {
    var id =
        new io.millrace.protocol.Uuid(
            topicId.getMostSignificantBits(), topicId.getLeastSignificantBits());
    List<ValidRequests.Sample> samples = new ArrayList<>();
    try (WireClient client = new WireClient(broker.host(), address)) {
      for (var range :
          client
              .call(ApiVersionsResponse.class, ApiKey.API_VERSIONS, 3, Requests.apiVersions())
              .apiKeys()) {
        ApiKey api = ApiKey.forId(range.apiKey()).orElseThrow();
        for (int version = Math.max(range.minVersion(), api.lowestVersion());
            version <= range.maxVersion() && !OPEN.contains(api);
            version++) {
          ApiMessage request =
              switch (api) {
                case QUORUM_MESSAGE -> QuorumMessageRequest.builder().build();
                case FOLLOW_METADATA -> FollowMetadataRequest.builder().build();
                default -> ControllerSamples.ofNodes(api, version, "cluster", 1, id);
              };
          samples.add(
              new ValidRequests.Sample(
                  api,
                  version,
                  request != null ? request : ValidRequests.sample(api, version, "t", id)));
        }
      }
    }
    return samples;
  }

  /// With Kafka's classes, unless the API is one of our own.
  private static String read(ValidRequests.Sample sample, WireClient client) throws IOException {
    if (!ApiKeys.hasId(sample.api().id())) {
      return client.receive(ApiMessage.class, sample.api(), sample.version()).toString();
    }
    ByteBuffer frame = client.receiveFrame();
    ApiKeys api = ApiKeys.forId(sample.api().id());
    short version = (short) sample.version();
    ResponseHeader.parse(frame, api.responseHeaderVersion(version));
    var response = AbstractResponse.parseResponse(api, new ByteBufferAccessor(frame), version);
    assertThat(frame.remaining()).as("after %s v%d", api, version).isZero();
    return response.data().toString();
  }

  private static boolean isRefusal(ValidRequests.Sample sample, String response) {
    // Before version 3 the denial is an empty list.
    return (sample.api() == ApiKey.DESCRIBE_LOG_DIRS && sample.version() < 3)
        || EMPTY.contains(sample.api())
        // The sample lists subjects, and two bytes are the empty list.
        || (sample.api() == ApiKey.SCHEMA_REGISTRY && response.endsWith("body=2 bytes)"))
        || response.matches("(?s).*rrorCode=(29|30|31|53|64)\\b.*");
  }

  private static void assertRefused(
      Class<? extends AuthorizationException> error, Future<?>... calls) {
    for (int i = 0; i < calls.length; i++) {
      Future<?> call = calls[i];
      assertThatThrownBy(call::get, "call %d", i).as("call %d", i).hasRootCauseInstanceOf(error);
    }
  }

  private static Future<?> alter(Admin admin, ConfigResource resource, String name) {
    return admin
        .incrementalAlterConfigs(
            Map.of(
                resource,
                List.of(
                    new AlterConfigOp(new ConfigEntry(name, "50000"), AlterConfigOp.OpType.SET))))
        .all();
  }

  @Test
  void callsAboutTheCluster() {
    var node = new ConfigResource(ConfigResource.Type.BROKER, "1");
    var loggers = new ConfigResource(ConfigResource.Type.BROKER_LOGGER, "1");
    var metrics = new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "m");
    var acl =
        new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, "t", PatternType.LITERAL),
            new AccessControlEntry("User:a", "*", AclOperation.ALL, AclPermissionType.ALLOW));
    var quota =
        new ClientQuotaAlteration(
            new ClientQuotaEntity(Map.of("user", "a")),
            List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e6)));
    var replica = new TopicPartitionReplica("t", 0, 1);
    try (Admin admin = admin("guest")) {
      assertRefused(
          ClusterAuthorizationException.class,
          admin.describeAcls(AclBindingFilter.ANY).values(),
          admin.createAcls(List.of(acl)).all(),
          admin.deleteAcls(List.of(AclBindingFilter.ANY)).all(),
          admin.describeConfigs(List.of(node)).all(),
          admin.describeConfigs(List.of(loggers)).all(),
          admin.describeConfigs(List.of(metrics)).all(),
          alter(admin, node, "max.connections"),
          alter(admin, loggers, "root"),
          alter(admin, metrics, "interval.ms"),
          admin.listConfigResources().all(),
          admin.alterReplicaLogDirs(Map.of(replica, "/elsewhere")).all(),
          admin.describeLogDirs(List.of(1)).allDescriptions(),
          admin.electLeaders(ElectionType.PREFERRED, Set.of(PARTITION)).all(),
          admin.electLeaders(ElectionType.UNCLEAN, null).all(),
          admin
              .alterPartitionReassignments(
                  Map.of(
                      PARTITION,
                      Optional.of(new NewPartitionReassignment(List.of(1))),
                      new TopicPartition("u", 3),
                      Optional.empty()))
              .all(),
          admin.listPartitionReassignments().reassignments(),
          admin.listPartitionReassignments(Set.of(PARTITION)).reassignments(),
          admin.describeClientQuotas(ClientQuotaFilter.all()).entities(),
          admin.alterClientQuotas(List.of(quota)).all(),
          admin.describeUserScramCredentials().all(),
          admin.describeUserScramCredentials(List.of("a")).description("a"),
          admin
              .alterUserScramCredentials(
                  List.of(new UserScramCredentialDeletion("a", ScramMechanism.SCRAM_SHA_256)))
              .all(),
          admin
              .updateFeatures(
                  Map.of(
                      "group.version",
                      new FeatureUpdate((short) 1, FeatureUpdate.UpgradeType.UPGRADE)),
                  new UpdateFeaturesOptions())
              .all(),
          admin.describeMetadataQuorum().quorumInfo(),
          admin.unregisterBroker(9).all(),
          admin.unregisterController(9).all(),
          admin
              .addRaftVoter(9, topicId, Set.of(new RaftVoterEndpoint("CONTROLLER", "127.0.0.1", 1)))
              .all(),
          admin.removeRaftVoter(9, topicId).all());
    }
  }

  @Test
  void callsAboutTopics() {
    var topic = new ConfigResource(ConfigResource.Type.TOPIC, "t");
    try (Admin admin = admin("guest")) {
      assertRefused(
          TopicAuthorizationException.class,
          admin.createTopics(List.of(new NewTopic("u", 1, (short) 1))).all(),
          admin.deleteTopics(List.of("t")).all(),
          admin.deleteTopics(TopicCollection.ofTopicIds(List.of(topicId))).all(),
          admin.describeTopics(List.of("t")).allTopicNames(),
          admin.describeConfigs(List.of(topic)).all(),
          alter(admin, topic, "retention.ms"),
          admin.createPartitions(Map.of("t", NewPartitions.increaseTo(2))).all(),
          admin.deleteRecords(Map.of(PARTITION, RecordsToDelete.beforeOffset(0))).all(),
          admin.listOffsets(Map.of(PARTITION, OffsetSpec.latest())).all(),
          admin
              .describeProducers(List.of(PARTITION), new DescribeProducersOptions().brokerId(1))
              .all(),
          admin.abortTransaction(new AbortTransactionSpec(PARTITION, 0, (short) 0, 0)).all());
    }
  }

  @Test
  void callsAboutGroupsTransactionsAndTokens() {
    var group = new ConfigResource(ConfigResource.Type.GROUP, "g");
    try (Admin admin = admin("guest")) {
      assertRefused(
          GroupAuthorizationException.class,
          admin.describeConsumerGroups(List.of("g")).all(),
          admin.describeClassicGroups(List.of("g")).all(),
          admin.listConsumerGroupOffsets("g").all(),
          admin.deleteConsumerGroups(List.of("g")).all(),
          admin.deleteConsumerGroupOffsets("g", Set.of(PARTITION)).all(),
          admin
              .removeMembersFromConsumerGroup(
                  "g", new RemoveMembersFromConsumerGroupOptions(List.of(new MemberToRemove("m"))))
              .all(),
          admin.describeConfigs(List.of(group)).all(),
          alter(admin, group, "consumer.session.timeout.ms"));
      assertRefused(
          AuthorizationException.class,
          admin.alterConsumerGroupOffsets("g", Map.of(PARTITION, new OffsetAndMetadata(0))).all());
      assertRefused(
          TransactionalIdAuthorizationException.class,
          admin.describeTransactions(List.of("x")).all(),
          admin.fenceProducers(List.of("x")).all(),
          admin.forceTerminateTransaction("x").result());
      assertRefused(
          DelegationTokenAuthorizationException.class,
          admin
              .createDelegationToken(
                  new CreateDelegationTokenOptions().owner(new KafkaPrincipal("User", "root")))
              .delegationToken());
    }
  }
}
