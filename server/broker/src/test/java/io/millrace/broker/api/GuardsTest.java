package io.millrace.broker.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.record.RecordGuards;
import io.millrace.broker.api.topic.DescribeTopicPartitionsHandler;
import io.millrace.broker.api.topic.TopicGuards;
import io.millrace.broker.fixture.ClusterImages;
import io.millrace.config.ListenerSecurity;
import io.millrace.config.ServerProperties;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.jdk.JdkHost;
import io.millrace.listeners.access.Authorizer;
import io.millrace.listeners.access.Operation;
import io.millrace.listeners.access.Permissions;
import io.millrace.listeners.access.ResourceType;
import io.millrace.listeners.login.ListenerAuthenticator;
import io.millrace.listeners.login.Principal;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Caller;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.listeners.route.Guard;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.record.AccessControlEntryRecord;
import io.millrace.metadata.record.RemoveAccessControlEntryRecord;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DeleteTopicsRequest;
import io.millrace.protocol.message.DeleteTopicsResponse;
import io.millrace.protocol.message.DescribeTopicPartitionsRequest;
import io.millrace.protocol.message.DescribeTopicPartitionsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.MetadataResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What guards let through to handlers that only record their requests.
final class GuardsTest {
  private static final byte ANY_HOST_LITERAL = 3;
  private static final byte ALLOW = 3;

  private final Host host = new JdkHost((_, _) -> {});
  private ClusterImage image =
      ClusterImages.withTopic(ClusterImages.withTopic(ClusterImage.EMPTY, "a", 1), "b", 1);
  private final Authorizer authorizer =
      Authorizer.of(
              ServerProperties.builder()
                  .set(
                      "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer")
                  .build()
                  .config(),
              () -> image,
              _ -> {},
              host.clock())
          .orElseThrow();

  private record Stub<Q extends ApiMessage>(ApiKey api, List<Q> asked, ApiMessage response)
      implements ApiHandler<Q> {
    @Override
    public Reply handle(Q request, RequestContext context) {
      asked.add(request);
      return new Reply.Now(response);
    }
  }

  private void allow(int id, Operation operation, String topic) {
    allow(id, operation, ResourceType.TOPIC, topic);
  }

  private void allow(int id, Operation operation, ResourceType type, String name) {
    image =
        image.apply(
            image.offset() + 1,
            1,
            AccessControlEntryRecord.builder()
                .id(new Uuid(0, id))
                .resourceType(type.id())
                .resourceName(name)
                .patternType(ANY_HOST_LITERAL)
                .principal("User:ANONYMOUS")
                .host("*")
                .operation(operation.id())
                .permissionType(ALLOW)
                .build());
  }

  private void forbid(int id) {
    image =
        image.apply(
            image.offset() + 1,
            1,
            RemoveAccessControlEntryRecord.builder().id(new Uuid(0, id)).build());
  }

  private TopicIds ids() {
    return new TopicIds(ClusterImages.committed(() -> image));
  }

  private TopicGuards topics(boolean autoCreate) {
    return new TopicGuards(ids(), autoCreate);
  }

  private <Q extends ApiMessage> ApiMessage ask(ApiHandler<Q> handler, Q request, Guard<Q> guard)
      throws Exception {

    Caller caller =
        new Caller(
            "PLAINTEXT",
            new Net.Endpoint("10.0.0.1", 1),
            Caller.Connection.NONE,
            new ListenerAuthenticator(host, ListenerSecurity.NONE, () -> image, Optional.empty())
                .open());
    RequestContext context = new RequestContext((short) 12, "", caller);
    Reply reply = guard.protect(handler, authorizer).handle(request, context);
    return ((Reply.Now) reply).response();
  }

  private static FetchRequest fetch(int session, int epoch, String... topics) {
    return FetchRequest.builder()
        .sessionId(session)
        .sessionEpoch(epoch)
        .topics(
            List.of(topics).stream()
                .map(
                    topic ->
                        FetchRequest.FetchTopic.builder()
                            .topic(topic)
                            .partitions(List.of(FetchRequest.FetchPartition.builder().build()))
                            .build())
                .toList())
        .build();
  }

  private static FetchResponse fetched(int session, String... topics) {
    return FetchResponse.builder()
        .sessionId(session)
        .responses(
            List.of(topics).stream()
                .map(topic -> FetchResponse.FetchableTopicResponse.builder().topic(topic).build())
                .toList())
        .build();
  }

  private FetchResponse fetch(Stub<FetchRequest> handler, FetchRequest request) throws Exception {
    return (FetchResponse) ask(handler, request, new RecordGuards(ids())::fetch);
  }

  @Test
  void aSessionEndsWhenARightIsTakenAway() throws Exception {
    allow(1, Operation.READ, "a");
    allow(2, Operation.READ, "b");
    Stub<FetchRequest> handler = new Stub<>(ApiKey.FETCH, new ArrayList<>(), fetched(7, "a", "b"));
    assertThat(fetch(handler, fetch(0, 0, "a", "b"))).isEqualTo(handler.response);
    assertThat(fetch(handler, fetch(7, 1))).isEqualTo(handler.response);
    forbid(2);
    FetchResponse refused = fetch(handler, fetch(7, 2));
    assertThat(refused.errorCode()).isEqualTo(ErrorCode.INVALID_FETCH_SESSION_EPOCH.code());
    assertThat(refused.responses()).isEmpty();
  }

  /// The server would never mention the partition again, not even after permission is granted.
  @Test
  void whatIsRefusedGetsIntoNoSession() throws Exception {
    allow(1, Operation.READ, "a");
    Stub<FetchRequest> handler = new Stub<>(ApiKey.FETCH, new ArrayList<>(), fetched(0, "a"));
    FetchResponse response = fetch(handler, fetch(7, 0, "a", "b"));
    assertThat(handler.asked).containsExactly(fetch(7, -1, "a"));
    assertThat(response.sessionId()).isZero();
    assertThat(response.responses().getLast().partitions().getFirst().errorCode())
        .isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED.code());
    assertThat(fetch(handler, fetch(7, 3, "b")).errorCode())
        .isEqualTo(ErrorCode.INVALID_FETCH_SESSION_EPOCH.code());
    assertThat(handler.asked).hasSize(1);
  }

  /// Kafka's clients give up when they may not create a topic, and wait for one that is missing.
  @Test
  void aMissingTopicIsOnlyMissingWhereTopicsAreNotAutomatic() throws Exception {
    allow(1, Operation.DESCRIBE, "later");
    MetadataRequest request =
        MetadataRequest.builder()
            .topics(List.of(MetadataRequest.MetadataRequestTopic.builder().name("later").build()))
            .allowAutoTopicCreation(true)
            .build();
    Stub<MetadataRequest> handler =
        new Stub<>(ApiKey.METADATA, new ArrayList<>(), MetadataResponse.builder().build());
    assertThat(((MetadataResponse) ask(handler, request, topics(false)::metadata)).topics())
        .isEmpty();
    assertThat(handler.asked).containsExactly(request);
    assertThat(((MetadataResponse) ask(handler, request, topics(true)::metadata)).topics())
        .singleElement()
        .extracting(MetadataResponse.MetadataResponseTopic::errorCode)
        .isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED.code());
  }

  @Test
  void theCursorNamesNoHiddenTopic() throws Exception {
    image = ClusterImages.withTopic(ClusterImages.withTopic(image, "c", 1), "d", 1);
    allow(1, Operation.DESCRIBE, "a");
    allow(2, Operation.DESCRIBE, "c");
    var handler = new DescribeTopicPartitionsHandler(ClusterImages.committed(() -> image), 1);
    var request = DescribeTopicPartitionsRequest.builder().cursor(null).build();
    var first =
        (DescribeTopicPartitionsResponse) ask(handler, request, topics(true)::describePartitions);
    assertThat(first.nextCursor()).isNotNull().extracting("topicName").isEqualTo("c");
    var cursor = DescribeTopicPartitionsRequest.Cursor.builder().topicName("b").build();
    var last =
        (DescribeTopicPartitionsResponse)
            ask(
                handler,
                request.toBuilder().cursor(cursor).build(),
                topics(true)::describePartitions);
    assertThat(last.topics()).extracting("name").containsExactly("c");
    assertThat(last.nextCursor()).isNull();
  }

  /// Returns the name and the error in the response, or "passed".
  private String delete(@Nullable String name, Uuid id) throws Exception {
    Stub<DeleteTopicsRequest> handler =
        new Stub<>(ApiKey.DELETE_TOPICS, new ArrayList<>(), DeleteTopicsResponse.builder().build());
    var topic = DeleteTopicsRequest.DeleteTopicState.builder().name(name).topicId(id).build();
    var response =
        (DeleteTopicsResponse)
            ask(
                handler,
                DeleteTopicsRequest.builder().topics(List.of(topic)).build(),
                topics(true)::delete);
    return handler.asked.getFirst().topics().isEmpty()
        ? response.responses().getFirst().name()
            + " "
            + ErrorCode.forCode(response.responses().getFirst().errorCode())
        : "passed";
  }

  @Test
  void deletionIsRefusedAsInKafka() throws Exception {
    Uuid a = image.topic("a").orElseThrow().id();
    assertThat(delete("a", Uuid.ZERO)).isEqualTo("a TOPIC_AUTHORIZATION_FAILED");
    assertThat(delete("gone", Uuid.ZERO)).isEqualTo("gone TOPIC_AUTHORIZATION_FAILED");
    assertThat(delete(null, a)).isEqualTo("null TOPIC_AUTHORIZATION_FAILED");
    assertThat(delete(null, new Uuid(4, 2))).isEqualTo("null UNKNOWN_TOPIC_ID");
    assertThat(delete(null, Uuid.ZERO)).isEqualTo("passed");
    allow(1, Operation.DESCRIBE, "*");
    assertThat(delete("gone", Uuid.ZERO)).isEqualTo("gone UNKNOWN_TOPIC_OR_PARTITION");
    assertThat(delete(null, a)).isEqualTo("a TOPIC_AUTHORIZATION_FAILED");
    allow(2, Operation.DELETE, "a");
    assertThat(delete(null, a)).isEqualTo("passed");
    assertThat(delete("b", Uuid.ZERO)).isEqualTo("b TOPIC_AUTHORIZATION_FAILED");
    allow(3, Operation.DELETE, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
    assertThat(delete("b", Uuid.ZERO)).isEqualTo("passed");
  }

  @Test
  void theZeroIdIsLeftToTheHandlerAsAnyUnknownOne() throws Exception {
    Stub<FetchRequest> handler = new Stub<>(ApiKey.FETCH, new ArrayList<>(), fetched(0));
    assertThat(fetch(handler, fetch(0, 0, ""))).isEqualTo(handler.response);
    assertThat(handler.asked).containsExactly(fetch(0, 0, ""));
  }

  /// An idempotent producer needs WRITE on any topic.
  @Test
  void aRuleForAllTopicsEndsTheOpennessWithoutRules() {
    Config open =
        ServerProperties.builder()
            .set("authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer")
            .set("allow.everyone.if.no.acl.found=true")
            .build()
            .config();
    Permissions rights =
        Authorizer.of(open, () -> image, _ -> {}, host.clock())
            .orElseThrow()
            .of(Principal.user("bob"), "10.0.0.1");
    allow(1, Operation.WRITE, "a");
    assertThat(rights.allowsOnAny(Operation.WRITE, ResourceType.TOPIC)).isTrue();
    allow(2, Operation.WRITE, "*");
    assertThat(rights.allowsOnAny(Operation.WRITE, ResourceType.TOPIC)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aclsThatAreNotLoadedYetDoNotCountAsAbsent(boolean isOpen) {
    Config open =
        ServerProperties.builder()
            .set("authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer")
            .set("allow.everyone.if.no.acl.found=" + isOpen)
            .set("super.users=User:node")
            .build()
            .config();
    Authorizer starting = Authorizer.of(open, () -> image, _ -> {}, host.clock()).orElseThrow();
    AtomicBoolean areLoaded = new AtomicBoolean();
    Predicate<String> isAllowed = user -> !starting.mustWait(Principal.user(user));

    starting.awaitAcls(Principal.user("unlisted"), areLoaded::get);
    assertThat(isAllowed.test("unlisted")).isEqualTo(isOpen);
    starting.awaitAcls(Principal.user("node"), areLoaded::get);
    assertThat(isAllowed).accepts("node").rejects("bob");
    assertThat(starting.mustWaitWithoutLeader(Principal.user("bob"))).isTrue();
    starting.noteStoredAcls();
    assertThat(starting.mustWaitWithoutLeader(Principal.user("bob"))).isFalse();
    assertThat(isAllowed).rejects("bob");
    areLoaded.set(true);
    assertThat(isAllowed).accepts("bob");
  }
}
