package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.ControllerLink;
import io.millrace.broker.api.LatestMetadata;
import io.millrace.broker.api.LocalController;
import io.millrace.broker.api.controller.ControllerRoutes;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.broker.fixture.Requests;
import io.millrace.broker.fixture.samples.ControllerSamples;
import io.millrace.broker.fixture.samples.ValidRequests;
import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.cluster.peer.ControllerChannel;
import io.millrace.config.BrokerConfig;
import io.millrace.host.Clock;
import io.millrace.host.Host;
import io.millrace.host.jdk.JdkHost;
import io.millrace.listeners.SecureNet;
import io.millrace.listeners.StoreChanges;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.ApiRegistry;
import io.millrace.listeners.request.Caller;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.listeners.route.Route;
import io.millrace.listeners.settings.BrokerSettings;
import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.controller.BrokerSessions;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.controller.balance.Balancer;
import io.millrace.metadata.log.LocalMetadataLog;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.MessageReader;
import io.millrace.protocol.MessageWriter;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.AllocateProducerIdsRequest;
import io.millrace.protocol.message.AllocateProducerIdsResponse;
import io.millrace.protocol.message.AlterPartitionRequest;
import io.millrace.protocol.message.AlterPartitionResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.BrokerHeartbeatRequest;
import io.millrace.protocol.message.BrokerHeartbeatResponse;
import io.millrace.protocol.message.BrokerRegistrationRequest;
import io.millrace.protocol.message.BrokerRegistrationResponse;
import io.millrace.protocol.message.ControllerRegistrationRequest;
import io.millrace.protocol.message.CreateTopicsRequest;
import io.millrace.protocol.message.DescribeClusterRequest;
import io.millrace.protocol.message.DescribeClusterResponse;
import io.millrace.protocol.message.DescribeQuorumResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.UnregisterBrokerRequest;
import io.millrace.protocol.message.UnregisterBrokerResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Requests from nodes to a controller, through the wire format of every version.
@Timeout(300)
final class ControllerHandlersTest {
  private static final String CLUSTER = "the-cluster";
  private static final Duration LONG = Duration.ofDays(1);

  @TempDir Path directory;

  private final Host host = new JdkHost((_, _) -> {});
  private final Clock clock = host.clock();

  @SuppressWarnings("NullAway.Init") // by start
  private ControllerRuntime controller;

  @SuppressWarnings("NullAway.Init") // by start
  private BrokerSessions sessions;

  @SuppressWarnings("NullAway.Init") // by start
  private List<ApiHandler<?>> handlers;

  @SuppressWarnings("NullAway.Init") // by start
  private ApiRegistry apis;

  @BeforeEach
  void start() throws Exception {
    BrokerConfig config = InProcessBroker.config("localhost", 0, directory, Map.of());
    controller =
        new ControllerRuntime(
            host, new LocalMetadataLog(1, host, directory, 1 << 20), config.settings());
    sessions =
        new BrokerSessions(
            host,
            controller,
            new BrokerSessions.Settings(1, LONG, LONG, Duration.ZERO, LONG),
            _ -> false);
    controller.addLeadershipListener(sessions);
    controller.start();
    Balancer balancer = new Balancer(host, controller, config.settings());
    ClusterMetadata metadata = new ClusterMetadata(controller::image, clock);
    ControllerChannel nobody =
        (_, _, _, _) -> {
          throw new AssertionError("the controller asks no other node");
        };
    handlers =
        Route.unguarded(
            ControllerRoutes.of(
                    new LocalController(1, CLUSTER, controller, metadata, clock),
                    new LatestMetadata(new ControllerLink(() -> true, nobody, metadata, clock)),
                    new BrokerSettings(1, config.settings()),
                    config,
                    new StoreChanges(new SecureNet(host, config)),
                    controller.quorum()::describe,
                    balancer)
                .atController(sessions, balancer));
    apis = new ApiRegistry(handlers);
  }

  @AfterEach
  void stop() throws Exception {
    sessions.close();
    controller.close();
  }

  private <T extends ApiMessage> T call(Class<T> type, ApiKey api, ApiMessage request)
      throws IOException, InterruptedException {
    return type.cast(call(api, api.highestStableVersion(), request));
  }

  private ApiMessage call(ApiKey api, short version, ApiMessage request)
      throws IOException, InterruptedException {
    RequestContext context = new RequestContext(version, "", Caller.unconnected("CONTROLLER"));
    ApiMessage received = api.readRequest(wire(request, version), version);
    ApiMessage response =
        switch (apis.find(api.id()).orElseThrow().handle(received, context)) {
          case Reply.Now now -> now.response();
          case Reply.Later later -> later.answer().await();
          case Reply.Silent _, Reply.Close _ -> throw new AssertionError("no response to " + api);
        };
    return api.readResponse(wire(response, version), version);
  }

  private static MessageReader wire(ApiMessage message, short version) {
    MessageWriter writer = new MessageWriter();
    message.write(writer, version);
    return new MessageReader(writer.toByteBuffer());
  }

  private static ErrorCode error(short code) {
    return ErrorCode.forCode(code);
  }

  private static BrokerRegistrationRequest registration() {
    return ofNodes(BrokerRegistrationRequest.class, ApiKey.BROKER_REGISTRATION, -1, Uuid.ZERO);
  }

  private static <Q extends ApiMessage> Q ofNodes(
      Class<Q> type, ApiKey api, long brokerEpoch, Uuid topicId) {
    return Objects.requireNonNull(
        type.cast(
            ControllerSamples.ofNodes(
                api, api.highestStableVersion(), CLUSTER, brokerEpoch, topicId)));
  }

  /// Registers and unfences broker 1; returns its epoch.
  private long join() throws Exception {
    BrokerRegistrationResponse registered =
        call(BrokerRegistrationResponse.class, ApiKey.BROKER_REGISTRATION, registration());
    assertThat(error(registered.errorCode())).isEqualTo(ErrorCode.NONE);
    BrokerHeartbeatResponse alive;
    do {
      alive = heartbeat(registered.brokerEpoch());
      assertThat(error(alive.errorCode())).isEqualTo(ErrorCode.NONE);
    } while (alive.isFenced());
    return registered.brokerEpoch();
  }

  private BrokerHeartbeatResponse heartbeat(long epoch) throws Exception {
    return call(
        BrokerHeartbeatResponse.class,
        ApiKey.BROKER_HEARTBEAT,
        BrokerHeartbeatRequest.builder()
            .brokerId(1)
            .brokerEpoch(epoch)
            .currentMetadataOffset(controller.image().offset())
            .build());
  }

  private Uuid createTopic() throws Exception {
    call(
        ApiMessage.class,
        ApiKey.CREATE_TOPICS,
        CreateTopicsRequest.builder()
            .topics(
                List.of(
                    CreateTopicsRequest.CreatableTopic.builder()
                        .name("t")
                        .numPartitions(1)
                        .replicationFactor((short) 1)
                        .build()))
            .timeoutMs(Requests.TIMEOUT_MS)
            .build());
    return controller.image().topic("t").orElseThrow().id();
  }

  @Test
  void everyVersionIsAnswered() throws Exception {
    long epoch = join();
    Uuid topic = createTopic();
    for (ApiHandler<?> handler : handlers) {
      ApiKey api = handler.api();
      for (short version = api.lowestVersion(); version <= api.highestStableVersion(); version++) {
        ApiMessage sample = ControllerSamples.ofNodes(api, version, CLUSTER, epoch, topic);
        if (sample == null) {
          sample = ValidRequests.sample(api, version, "t", topic);
        }
        assertThat(call(api, version, sample).toString())
            .as("%s version %d", api, version)
            .doesNotContain("errorCode=" + ErrorCode.UNKNOWN_SERVER_ERROR.code() + ",");
        short asked = version;
        handler
            .failure(ErrorCode.NOT_CONTROLLER, version)
            .ifPresent(failure -> api.readResponse(wire(failure, asked), asked));
      }
    }
  }

  @Test
  void aBrokerJoinsAndIsForgotten() throws Exception {
    long epoch = join();
    Broker broker = controller.image().broker(1).orElseThrow();
    assertThat(broker.epoch()).isEqualTo(epoch);
    assertThat(broker.isActive()).isTrue();
    assertThat(broker.endpoint("PLAINTEXT").orElseThrow().port()).isEqualTo(9092);

    assertThat(error(heartbeat(epoch - 1).errorCode())).isEqualTo(ErrorCode.STALE_BROKER_EPOCH);
    BrokerHeartbeatResponse fenced =
        call(
            BrokerHeartbeatResponse.class,
            ApiKey.BROKER_HEARTBEAT,
            BrokerHeartbeatRequest.builder()
                .brokerId(1)
                .brokerEpoch(epoch)
                .currentMetadataOffset(0)
                .wantFence(true)
                .build());
    assertThat(fenced.isFenced()).isTrue();
    UnregisterBrokerResponse gone =
        call(
            UnregisterBrokerResponse.class,
            ApiKey.UNREGISTER_BROKER,
            UnregisterBrokerRequest.builder().brokerId(1).build());
    assertThat(error(gone.errorCode())).isEqualTo(ErrorCode.NONE);
    assertThat(controller.image().broker(1)).isEmpty();
  }

  @Test
  void aBrokerOfAnotherClusterIsNotRegistered() throws Exception {
    BrokerRegistrationResponse answer =
        call(
            BrokerRegistrationResponse.class,
            ApiKey.BROKER_REGISTRATION,
            registration().toBuilder().clusterId("another").build());
    assertThat(error(answer.errorCode())).isEqualTo(ErrorCode.INCONSISTENT_CLUSTER_ID);
    assertThat(controller.image().brokers()).isEmpty();
  }

  @Test
  void producerIdsAreReservedForBrokersThatAreKnown() throws Exception {
    long epoch = join();
    AllocateProducerIdsRequest request =
        AllocateProducerIdsRequest.builder().brokerId(1).brokerEpoch(epoch).build();
    AllocateProducerIdsResponse first =
        call(AllocateProducerIdsResponse.class, ApiKey.ALLOCATE_PRODUCER_IDS, request);
    AllocateProducerIdsResponse second =
        call(AllocateProducerIdsResponse.class, ApiKey.ALLOCATE_PRODUCER_IDS, request);
    assertThat(first.producerIdLen()).isPositive();
    assertThat(second.producerIdStart())
        .isGreaterThanOrEqualTo(first.producerIdStart() + first.producerIdLen());
    assertThat(
            error(
                call(
                        AllocateProducerIdsResponse.class,
                        ApiKey.ALLOCATE_PRODUCER_IDS,
                        request.toBuilder().brokerEpoch(epoch + 1).build())
                    .errorCode()))
        .isEqualTo(ErrorCode.STALE_BROKER_EPOCH);
  }

  @Test
  void aLeaderProposesAnIsr() throws Exception {
    long epoch = join();
    Uuid topic = createTopic();
    AlterPartitionRequest request =
        ofNodes(AlterPartitionRequest.class, ApiKey.ALTER_PARTITION, epoch, topic);
    AlterPartitionResponse.PartitionData answer =
        call(AlterPartitionResponse.class, ApiKey.ALTER_PARTITION, request)
            .topics()
            .getFirst()
            .partitions()
            .getFirst();
    assertThat(error(answer.errorCode())).isEqualTo(ErrorCode.NONE);
    assertThat(answer.isr()).containsExactly(1);
    assertThat(answer.leaderId()).isEqualTo(1);
    assertThat(
            error(
                call(
                        AlterPartitionResponse.class,
                        ApiKey.ALTER_PARTITION,
                        request.toBuilder().brokerEpoch(epoch + 1).build())
                    .errorCode()))
        .isEqualTo(ErrorCode.STALE_BROKER_EPOCH);
  }

  @Test
  void clientsAreToldTheControllers() throws Exception {
    call(
        ApiMessage.class,
        ApiKey.CONTROLLER_REGISTRATION,
        ControllerRegistrationRequest.builder()
            .controllerId(1)
            .incarnationId(new Uuid(3, 3))
            .listeners(
                List.of(
                    ControllerRegistrationRequest.Listener.builder()
                        .name("CONTROLLER")
                        .host("here")
                        .port(9093)
                        .build()))
            .build());
    DescribeClusterResponse answer =
        call(
            DescribeClusterResponse.class,
            ApiKey.DESCRIBE_CLUSTER,
            DescribeClusterRequest.builder().endpointType((byte) 2).build());
    assertThat(answer.clusterId()).isEqualTo(CLUSTER);
    assertThat(answer.controllerId()).isEqualTo(1);
    assertThat(answer.endpointType()).isEqualTo((byte) 2);
    assertThat(answer.brokers())
        .singleElement()
        .satisfies(
            node -> {
              assertThat(node.brokerId()).isEqualTo(1);
              assertThat(node.host()).isEqualTo("here");
              assertThat(node.port()).isEqualTo(9093);
            });
    assertThat(
            error(
                call(
                        DescribeClusterResponse.class,
                        ApiKey.DESCRIBE_CLUSTER,
                        DescribeClusterRequest.builder().endpointType((byte) 1).build())
                    .errorCode()))
        .isEqualTo(ErrorCode.MISMATCHED_ENDPOINT_TYPE);
  }

  @Test
  void theQuorumIsDescribed() throws Exception {
    DescribeQuorumResponse.PartitionData partition =
        call(
                DescribeQuorumResponse.class,
                ApiKey.DESCRIBE_QUORUM,
                ValidRequests.sample(ApiKey.DESCRIBE_QUORUM, 2, "t", Uuid.ZERO))
            .topics()
            .getFirst()
            .partitions()
            .getFirst();
    ClusterImage image = controller.image();
    assertThat(error(partition.errorCode())).isEqualTo(ErrorCode.NONE);
    assertThat(partition.leaderId()).isEqualTo(1);
    assertThat(partition.leaderEpoch()).isGreaterThanOrEqualTo(image.epoch());
    assertThat(partition.highWatermark()).isEqualTo(image.offset() + 1);
    assertThat(partition.currentVoters())
        .singleElement()
        .satisfies(voter -> assertThat(voter.replicaId()).isEqualTo(1));
  }
}
