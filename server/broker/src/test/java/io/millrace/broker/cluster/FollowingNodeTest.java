package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.api.ControllerLink;
import io.millrace.broker.api.ForwardedToController;
import io.millrace.broker.api.LatestMetadata;
import io.millrace.broker.api.LocalController;
import io.millrace.broker.api.controller.ControllerRoutes;
import io.millrace.broker.api.setting.ConfigDescriber;
import io.millrace.broker.api.topic.CreateTopicsHandler;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.broker.fixture.Requests;
import io.millrace.broker.fixture.samples.AdminSamples;
import io.millrace.broker.fixture.samples.ControllerSamples;
import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.cluster.metadata.FollowedMetadataLog;
import io.millrace.cluster.metadata.MetadataFeed;
import io.millrace.cluster.peer.ControllerChannel;
import io.millrace.cluster.peer.ControllerUnavailableException;
import io.millrace.config.BrokerConfig;
import io.millrace.connection.NoResponseException;
import io.millrace.host.Clock;
import io.millrace.host.Host;
import io.millrace.host.Net;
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
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.controller.balance.Balancer;
import io.millrace.metadata.controller.node.RegisterBroker;
import io.millrace.metadata.controller.node.UnfenceBroker;
import io.millrace.metadata.controller.topic.CreateTopics;
import io.millrace.metadata.log.LocalMetadataLog;
import io.millrace.metadata.log.Quorum;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.AddRaftVoterRequest;
import io.millrace.protocol.message.AlterBalanceRequest;
import io.millrace.protocol.message.AlterClientQuotasRequest;
import io.millrace.protocol.message.AlterMembershipsRequest;
import io.millrace.protocol.message.AlterTrashRequest;
import io.millrace.protocol.message.AlterUserScramCredentialsRequest;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.CheckStopRequest;
import io.millrace.protocol.message.CreatePartitionsRequest;
import io.millrace.protocol.message.CreatePartitionsRequest.CreatePartitionsTopic;
import io.millrace.protocol.message.CreateTopicsRequest;
import io.millrace.protocol.message.CreateTopicsRequest.CreatableTopic;
import io.millrace.protocol.message.CreateTopicsResponse;
import io.millrace.protocol.message.DeleteTopicsRequest;
import io.millrace.protocol.message.DeleteTopicsResponse;
import io.millrace.protocol.message.DescribeBalanceRequest;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FollowMetadataRequest;
import io.millrace.protocol.message.FollowMetadataResponse;
import io.millrace.protocol.message.PurgeTopicRequest;
import io.millrace.protocol.message.RemoveRaftVoterRequest;
import io.millrace.protocol.message.WriteDelegationTokenRequest;
import io.millrace.protocol.message.WriteMirrorRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A node that keeps the metadata, and one that follows it and forwards the requests that it cannot
/// decide.
@Timeout(300)
final class FollowingNodeTest {
  private static final String CLUSTER = "the-cluster";
  private static final int KEEPER = 1;
  private static final int FOLLOWER = 2;
  private static final Net.Endpoint KEEPERS_ADDRESS = new Net.Endpoint("keeper", 9093);

  @TempDir Path directory;

  private final Host host = new JdkHost((_, _) -> {});
  private final Clock clock = host.clock();
  private final ClusterMetadata keeperMetadata = new ClusterMetadata(this::keeperImage, clock);
  private final List<AutoCloseable> opened = new ArrayList<>();

  @SuppressWarnings("NullAway.Init") // by start
  private ControllerRuntime keeper;

  @SuppressWarnings("NullAway.Init") // by start
  private MetadataFeed feed;

  @SuppressWarnings("NullAway.Init") // by start
  private BrokerConfig config;

  @BeforeEach
  void start() throws Exception {
    Files.createDirectories(directory);
    config =
        InProcessBroker.config(
            "localhost",
            0,
            directory,
            Map.of(
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer"));
    LocalMetadataLog log = new LocalMetadataLog(KEEPER, host, directory, 1 << 20);
    keeper = new ControllerRuntime(host, log, config.settings());
    feed = new MetadataFeed(host, CLUSTER, keeperMetadata, () -> asSeen(log.quorum()), () -> false);
    keeper.addCommitListener(feed);
    keeper.addLeadershipListener(feed);
    keeper.addListener(keeperMetadata);
    opened.add(keeper);
    keeper.start();
    keeper.submit(
        new RegisterBroker(
            KEEPER,
            new Uuid(1, 1),
            List.of(new Broker.Endpoint("PLAINTEXT", "localhost", 9092, (short) 0)),
            Optional.empty(),
            List.of(new Uuid(2, 2))),
        clock.deadlineIn(Duration.ofSeconds(10)));
    unfenceKeeper();
  }

  /// New brokers are fenced until they send a heartbeat.
  private void unfenceKeeper() throws Exception {
    Broker broker = keeper.image().broker(KEEPER).orElseThrow();
    if (broker.fenced()) {
      keeper.submit(
          new UnfenceBroker(KEEPER, broker.epoch()), clock.deadlineIn(Duration.ofSeconds(10)));
    }
  }

  private ClusterImage keeperImage() {
    return keeper.image();
  }

  /// Adds an address, which a standalone node does not have.
  private static Quorum.Description asSeen(Quorum quorum) {
    Quorum.Description now = quorum.describe();
    return new Quorum.Description(
        now.leaderId(),
        now.leaderEpoch(),
        now.highWatermark(),
        List.of(
            new Quorum.Voter(
                KEEPER, Uuid.ZERO, "CONTROLLER", KEEPERS_ADDRESS.host(), KEEPERS_ADDRESS.port())),
        now.replicas(),
        now.observers());
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : opened.reversed()) {
      each.close();
    }
  }

  private void createDirectly(String topic) throws Exception {
    CreateTopics.CreatedTopic created =
        keeper
            .submit(
                new CreateTopics(
                    List.of(new CreateTopics.NewTopic(topic, 1, 1, List.of(), List.of())), false),
                clock.deadlineIn(Duration.ofSeconds(10)))
            .getFirst();
    assertThat(created.outcome().error()).isEqualTo(ErrorCode.NONE);
  }

  /// The node that follows.
  private final class Follower {
    final FollowedMetadataLog log;
    final ControllerRuntime runtime;
    final ClusterMetadata metadata;

    Follower() throws IOException {
      this(List.of(KEEPERS_ADDRESS), (_, request, _) -> feed.answer(request));
    }

    Follower(List<Net.Endpoint> bootstrap, FollowedMetadataLog.Feed feed) throws IOException {
      log = new FollowedMetadataLog(host, null, bootstrap, feed);
      runtime = new ControllerRuntime(host, log, config.settings());
      metadata = new ClusterMetadata(runtime::image, clock);
      runtime.addListener(metadata);
      opened.add(runtime);
      runtime.start();
    }

    boolean sees(String topic) throws InterruptedException {
      return metadata.awaitInForce(
          image -> image.topic(topic).isPresent(), clock.deadlineIn(Duration.ofSeconds(20)));
    }

    ApiRegistry apis(ControllerChannel channel) {
      return forwarding(
          new LocalController(FOLLOWER, CLUSTER, runtime, metadata, clock),
          runtime::isLeading,
          channel);
    }
  }

  private ApiRegistry forwarding(
      LocalController local, BooleanSupplier isLeading, ControllerChannel channel) {
    return new ApiRegistry(
        forwarded(local, new ControllerLink(isLeading, channel, local.metadata(), clock)));
  }

  private List<ApiHandler<?>> forwarded(LocalController local, ControllerLink link) {

    ControllerRoutes withAcls = routes(local);
    List<Route<?>> routes = new ArrayList<>(withAcls.forwarded(link));
    routes.addAll(withAcls.access().atBroker());
    return Route.unguarded(routes);
  }

  /// The routes never wait for the latest metadata, so that the tests see what a node has.
  private ControllerRoutes routes(LocalController local) {
    return ControllerRoutes.of(
        local,
        new LatestMetadata(new ControllerLink(() -> true, NOBODY, local.metadata(), clock)),
        new BrokerSettings(local.nodeId(), config.settings()),
        config,
        new StoreChanges(new SecureNet(host, config)),
        local.runtime().quorum()::describe,
        new Balancer(host, local.runtime(), config.settings()));
  }

  private ControllerChannel toKeeper() {
    return to(
        forwarding(
            new LocalController(KEEPER, CLUSTER, keeper, keeperMetadata, clock),
            () -> true,
            NOBODY));
  }

  private static ControllerChannel to(ApiRegistry apis) {
    return (api, version, request, _) -> {
      try {
        return call(ApiMessage.class, apis, api, request);
      } catch (IOException e) {
        throw new ControllerUnavailableException(String.valueOf(e.getMessage()));
      }
    };
  }

  private static final ControllerChannel NOBODY =
      (_, _, _, _) -> {
        throw new ControllerUnavailableException("there is none");
      };

  private static <T extends ApiMessage> T call(
      Class<T> type, ApiRegistry apis, ApiKey api, ApiMessage request)
      throws IOException, InterruptedException {
    RequestContext context =
        new RequestContext(api.highestStableVersion(), "", Caller.unconnected("PLAINTEXT"));
    ApiMessage response =
        switch (apis.find(api.id()).orElseThrow().handle(request, context)) {
          case Reply.Now now -> now.response();
          case Reply.Later later -> later.answer().await();
          case Reply.Silent _, Reply.Close _ -> throw new AssertionError("no response");
        };
    return type.cast(response);
  }

  private static CreateTopicsRequest create(String topic, int timeoutMs) {
    return CreateTopicsRequest.builder()
        .topics(
            List.of(
                CreatableTopic.builder()
                    .name(topic)
                    .numPartitions(1)
                    .replicationFactor((short) 1)
                    .build()))
        .timeoutMs(timeoutMs)
        .build();
  }

  @Test
  void itHasWhatWasThereBeforeAndLearnsWhatComes() throws Exception {
    createDirectly("before");
    Follower follower = new Follower();
    assertThat(follower.runtime.image()).isEqualTo(keeper.image());
    assertThat(follower.log.clusterId()).contains(CLUSTER);
    assertThat(follower.runtime.isLeading()).isFalse();
    createDirectly("after");
    assertThat(follower.sees("after")).isTrue();
    assertThat(follower.runtime.image()).isEqualTo(keeper.image());
    Quorum.Description known = follower.runtime.quorum().describe();
    assertThat(known.leaderId()).isEqualTo(KEEPER);
    assertThat(known.leader().orElseThrow().host()).isEqualTo("keeper");
  }

  @Test
  void whoLacksWhatIsNotAtHandGetsASnapshot() throws Exception {
    createDirectly("before");
    ClusterImage now = keeper.image();
    feed.onSnapshot(now.offset(), now.epoch());
    FollowMetadataResponse answer = feed.answer(request(0, 0));
    assertThat(answer.snapshotEndOffset()).isEqualTo(now.offset());
    assertThat(answer.snapshotEpoch()).isEqualTo(now.epoch());
    Follower follower = new Follower();
    assertThat(follower.runtime.image()).isEqualTo(now);
    createDirectly("after");
    assertThat(follower.sees("after")).isTrue();
    assertThat(follower.runtime.image()).isEqualTo(keeper.image());
  }

  @Test
  void aFollowerWithAnotherRecordOfTheSameEpochGetsASnapshot() throws Exception {
    List<FollowMetadataRequest> sent = new CopyOnWriteArrayList<>();
    Follower follower =
        new Follower(
            List.of(KEEPERS_ADDRESS),
            (_, request, _) -> {
              sent.add(request);
              return feed.answer(request);
            });
    for (String topic : List.of("first", "second")) {
      createDirectly(topic);
      assertThat(follower.sees(topic)).isTrue();
    }
    FollowMetadataRequest last = sent.getLast();
    createDirectly("third");
    assertThat(feed.answer(last).snapshotEndOffset()).isNegative();
    assertThat(
            feed.answer(last.toBuilder().lastChecksum(last.lastChecksum() ^ 1).build())
                .snapshotEndOffset())
        .isPositive();
  }

  @Test
  void allMetadataMayTakeLong() throws Exception {
    createDirectly("before");
    Duration needed = Duration.ofSeconds(10);
    Follower follower =
        new Follower(
            List.of(KEEPERS_ADDRESS),
            (_, request, deadline) -> {
              if (request.offset() == 0
                  && deadline.remainingNanos(clock.nanos()) < needed.toNanos()) {
                throw new NoResponseException("no answer in time");
              }
              return feed.answer(request);
            });
    assertThat(follower.runtime.image()).isEqualTo(keeper.image());
  }

  @Test
  void aBatchIsEnteredWhereTheFollowerIs() throws Exception {
    createDirectly("before");
    long end = keeper.image().offset();
    FollowMetadataResponse answer = feed.answer(request(end, keeper.image().epoch()));
    assertThat(answer.snapshotEndOffset()).isEqualTo(-1);
    assertThat(answer.batches()).hasSize(1);
    assertThat(answer.batches().getFirst().baseOffset()).isEqualTo(end);
    assertThat(answer.batches().getFirst().records()).hasSize(1);
    assertThat(feed.answer(request(end, keeper.image().epoch() + 1)).snapshotEndOffset())
        .as("of another history")
        .isEqualTo(end);
  }

  @Test
  void whoAsksForALittleGetsABatchAtATime() throws Exception {
    createDirectly("one");
    createDirectly("two");
    assertThat(feed.answer(request(0, 0).toBuilder().maxBytes(1).build()).batches()).hasSize(1);
    assertThat(feed.answer(request(0, 0)).batches()).hasSizeGreaterThan(1);
  }

  private static FollowMetadataRequest request(long offset, int lastEpoch) {
    return FollowMetadataRequest.builder()
        .clusterId(CLUSTER)
        .offset(offset)
        .lastEpoch(lastEpoch)
        .maxBytes(1 << 20)
        .build();
  }

  @Test
  void aFollowerOfAnotherClusterIsRefused() throws Exception {
    assertThat(feed.answer(request(0, 0).toBuilder().clusterId("another").build()).errorCode())
        .isEqualTo(ErrorCode.INCONSISTENT_CLUSTER_ID.code());
    FollowedMetadataLog log =
        new FollowedMetadataLog(
            host, "another", List.of(KEEPERS_ADDRESS), (_, request, _) -> feed.answer(request));
    ControllerRuntime runtime = new ControllerRuntime(host, log, config.settings());
    assertThatThrownBy(runtime::start)
        .isInstanceOf(IOException.class)
        .hasMessageContaining(CLUSTER)
        .hasMessageContaining("another");
    runtime.close();
  }

  @Test
  void theNextNodeIsAskedWhereOneDoesNotAnswerOrKnowsNoLeader() throws Exception {
    createDirectly("before");
    Net.Endpoint gone = new Net.Endpoint("gone", 9093);
    Net.Endpoint leaderless = new Net.Endpoint("leaderless", 9093);
    Net.Endpoint refusing = new Net.Endpoint("refusing", 9093);
    Follower follower =
        new Follower(
            List.of(refusing, gone, leaderless, KEEPERS_ADDRESS),
            (controller, request, _) -> {
              if (controller.equals(refusing)) {
                return FollowMetadataResponse.builder()
                    .errorCode(ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code())
                    .build();
              }
              if (controller.equals(gone)) {
                throw new IOException("connection refused");
              }
              FollowMetadataResponse answer = feed.answer(request);
              return controller.equals(leaderless)
                  ? answer.toBuilder().leaderId(-1).build()
                  : answer;
            });
    assertThat(follower.runtime.image()).isEqualTo(keeper.image());
    createDirectly("after");
    assertThat(follower.sees("after")).isTrue();
  }

  @Test
  void aNodeWhoseDiskHangsIsLeftAlthoughItKnowsTheLeader() throws Exception {
    Net.Endpoint stuck = new Net.Endpoint("stuck", 9093);
    MetadataFeed frozen =
        new MetadataFeed(host, CLUSTER, keeperMetadata, () -> asSeen(keeper.quorum()), () -> true);
    AtomicBoolean hangs = new AtomicBoolean();
    Follower follower =
        new Follower(
            List.of(stuck, KEEPERS_ADDRESS),
            (controller, request, _) ->
                (controller.equals(stuck) && hangs.get() ? frozen : feed).answer(request));
    hangs.set(true);

    for (String topic : List.of("first", "second")) {
      createDirectly(topic);
      assertThat(follower.sees(topic)).isTrue();
    }
  }

  @Test
  void controllersMayBeReplacedByOnesItWasNotToldOfAtTheStart() throws Exception {
    Net.Endpoint old = new Net.Endpoint("old", 9093);
    AtomicBoolean isOldGone = new AtomicBoolean();
    Follower follower =
        new Follower(
            List.of(old),
            (controller, request, _) -> {
              if (controller.equals(old) && isOldGone.get()) {
                throw new IOException("connection refused");
              }
              return feed.answer(request);
            });
    isOldGone.set(true);
    createDirectly("after");
    assertThat(follower.sees("after")).isTrue();
  }

  @Test
  void aNodeThatKeepsTheMetadataAloneIsNotFollowed() throws Exception {
    FollowedMetadataLog log =
        new FollowedMetadataLog(
            host,
            null,
            List.of(KEEPERS_ADDRESS),
            (_, request, _) -> {
              FollowMetadataResponse answer = feed.answer(request);
              FollowMetadataResponse.Voter alone =
                  FollowMetadataResponse.Voter.builder().nodeId(KEEPER).port(-1).build();
              return answer.toBuilder().voters(List.of(alone)).build();
            });
    ControllerRuntime runtime = new ControllerRuntime(host, log, config.settings());
    assertThatThrownBy(runtime::start)
        .isInstanceOf(IOException.class)
        .hasMessageContaining("controller.quorum.voters");
    runtime.close();
  }

  @Test
  void whatTheControllerDidIsVisibleToWhoeverAskedForIt() throws Exception {
    Follower follower = new Follower();
    ApiRegistry apis = follower.apis(toKeeper());
    CreateTopicsResponse created =
        call(
            CreateTopicsResponse.class,
            apis,
            ApiKey.CREATE_TOPICS,
            create("forwarded", Requests.TIMEOUT_MS));
    assertThat(created.topics().getFirst().errorCode()).isZero();
    assertThat(follower.runtime.image().topic("forwarded")).isPresent();

    call(
        ApiMessage.class,
        apis,
        ApiKey.CREATE_PARTITIONS,
        CreatePartitionsRequest.builder()
            .topics(
                List.of(
                    CreatePartitionsTopic.builder()
                        .name("forwarded")
                        .count(3)
                        .assignments(null)
                        .build()))
            .timeoutMs(Requests.TIMEOUT_MS)
            .build());
    assertThat(follower.runtime.image().topic("forwarded").orElseThrow().partitionCount())
        .isEqualTo(3);

    DeleteTopicsResponse deleted =
        call(
            DeleteTopicsResponse.class,
            apis,
            ApiKey.DELETE_TOPICS,
            DeleteTopicsRequest.builder()
                .topics(
                    List.of(
                        DeleteTopicsRequest.DeleteTopicState.builder().name("forwarded").build()))
                .timeoutMs(Requests.TIMEOUT_MS)
                .build());
    assertThat(deleted.responses().getFirst().errorCode()).isZero();
    assertThat(follower.runtime.image().topic("forwarded")).isEmpty();
  }

  @Test
  void withoutAControllerEveryTopicSaysSo() throws Exception {
    Follower follower = new Follower();
    CreateTopicsResponse answer =
        call(
            CreateTopicsResponse.class,
            follower.apis(NOBODY),
            ApiKey.CREATE_TOPICS,
            create("nowhere", 1));
    assertThat(answer.topics()).hasSize(1);
    assertThat(answer.topics().getFirst().name()).isEqualTo("nowhere");
    assertThat(answer.topics().getFirst().errorCode()).isEqualTo(ErrorCode.NOT_CONTROLLER.code());
  }

  /// It would still consider itself the controller for a moment, and respond to the client.
  @Test
  void whatANodeCannotDecideAnyMoreIsSentOn() throws Exception {
    Follower follower = new Follower();
    LocalController local =
        new LocalController(FOLLOWER, CLUSTER, follower.runtime, follower.metadata, clock);
    ControllerLink link = new ControllerLink(() -> true, NOBODY, follower.metadata, clock);
    List<ApiHandler<?>> handlers = new ArrayList<>(forwarded(local, link));
    handlers.add(routes(local).access().forwardTokenWrites(link).handler());
    handlers.removeIf(handler -> !(handler instanceof ForwardedToController));
    assertThat(handlers).hasSizeGreaterThan(15);
    ApiRegistry apis = new ApiRegistry(handlers);
    for (ApiHandler<?> handler : handlers) {
      ApiKey api = handler.api();
      Reply reply =
          apis.find(api.id())
              .orElseThrow()
              .handle(
                  toDecide(api),
                  new RequestContext(
                      api.highestStableVersion(), "", Caller.unconnected("PLAINTEXT")));
      assertThat(reply).as("%s", api).isInstanceOf(Reply.Later.class);
    }
  }

  /// A request that the controller must respond to item by item.
  private static ApiMessage toDecide(ApiKey api) {
    return switch (api) {
      case DELETE_TOPICS ->
          DeleteTopicsRequest.builder()
              .topics(List.of(DeleteTopicsRequest.DeleteTopicState.builder().name("t").build()))
              .build();
      case ADD_RAFT_VOTER ->
          AddRaftVoterRequest.builder()
              .clusterId(CLUSTER)
              .voterId(9)
              .listeners(
                  List.of(
                      AddRaftVoterRequest.Listener.builder()
                          .name("CONTROLLER")
                          .host("nine")
                          .port(9093)
                          .build()))
              .build();
      case REMOVE_RAFT_VOTER ->
          RemoveRaftVoterRequest.builder().clusterId(CLUSTER).voterId(9).build();
      case ALTER_USER_SCRAM_CREDENTIALS ->
          AlterUserScramCredentialsRequest.builder()
              .deletions(
                  List.of(
                      AlterUserScramCredentialsRequest.ScramCredentialDeletion.builder()
                          .name("alice")
                          .mechanism((byte) 1)
                          .build()))
              .build();
      case ALTER_CLIENT_QUOTAS ->
          AlterClientQuotasRequest.builder()
              .entries(
                  List.of(
                      AlterClientQuotasRequest.EntryData.builder()
                          .entity(
                              List.of(
                                  AlterClientQuotasRequest.EntityData.builder()
                                      .entityType("user")
                                      .entityName("alice")
                                      .build()))
                          .ops(
                              List.of(
                                  AlterClientQuotasRequest.OpData.builder()
                                      .key("producer_byte_rate")
                                      .value(1000)
                                      .build()))
                          .build()))
              .build();
      case WRITE_DELEGATION_TOKEN -> WriteDelegationTokenRequest.builder().build();
      case DESCRIBE_BALANCE -> DescribeBalanceRequest.builder().build();
      case ALTER_BALANCE -> AlterBalanceRequest.builder().action((byte) 2).topic("t").build();
      case CHECK_STOP -> CheckStopRequest.builder().nodeId(1).build();
      case PURGE_TOPIC -> PurgeTopicRequest.builder().name("t").build();
      case ALTER_MEMBERSHIPS ->
          AlterMembershipsRequest.builder()
              .user("nobody")
              .groups(List.of("none"))
              .isRemoved(true)
              .build();
      case WRITE_MIRROR -> WriteMirrorRequest.builder().build();
      case ALTER_TRASH -> AlterTrashRequest.builder().action((byte) 2).build();
      default -> {
        ApiMessage sample = ControllerSamples.request(api, api.highestStableVersion(), "t");
        yield Objects.requireNonNull(sample == null ? AdminSamples.request(api, "t") : sample);
      }
    };
  }

  @Test
  void aNodeThatIsNoControllerAnyMoreIsNotTakenAtItsWord() throws Exception {
    Follower follower = new Follower();
    ControllerChannel keeperChannel = toKeeper();
    ControllerChannel deposed =
        to(
            new ApiRegistry(
                List.of(
                    new CreateTopicsHandler(
                        follower.runtime,
                        clock,
                        new ConfigDescriber(
                            new BrokerSettings(FOLLOWER, config.settings()),
                            config.node().budgets())))));
    int[] asked = {0};
    CreateTopicsResponse answer =
        call(
            CreateTopicsResponse.class,
            follower.apis(
                (api, version, request, deadline) ->
                    (asked[0]++ == 0 ? deposed : keeperChannel)
                        .send(api, version, request, deadline)),
            ApiKey.CREATE_TOPICS,
            create("late", Requests.TIMEOUT_MS));
    assertThat(asked[0]).isEqualTo(2);
    assertThat(answer.topics().getFirst().errorCode()).isZero();
  }
}
