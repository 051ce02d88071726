package io.millrace.client.cluster;

import io.millrace.client.error.ClientException;
import io.millrace.client.internal.observe.CallbackScope;
import io.millrace.client.internal.observe.ClientLog;
import io.millrace.client.internal.observe.Observation;
import io.millrace.connection.ConnectionPool;
import io.millrace.connection.SupportedVersions;
import io.millrace.connection.UnsupportedApiException;
import io.millrace.connection.VersionedRequest;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FindCoordinatorRequest;
import io.millrace.protocol.message.FindCoordinatorResponse;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.MetadataResponse;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Routes single requests to the right broker: any broker, a partition leader, or a coordinator.
/// Retries retriable errors until the deadline.
public final class Cluster implements Closeable {

  /// Large enough for any response.
  private static final int MAX_RESPONSE = 512 << 20;

  private static final int NEWEST_FIND_COORDINATOR = 6;
  private static final int FIRST_WITH_KEYS = 4;
  private static final int NEWEST_METADATA = 13;

  /// A broker may learn of a new topic later than the broker that reported its id.
  private static final Duration TOPIC_PATIENCE = Duration.ofSeconds(1);

  private final Host host;
  private final ClusterSettings settings;
  private final Observation observation;
  private final Supervisor supervisor;
  private final ConnectionPool pool;
  private final Metadata metadata;
  private final SilentNodes silentNodes;
  private final Map<Coordinated, Node> coordinators = new ConcurrentHashMap<>();

  private volatile Net.@Nullable Endpoint preferred;

  private record Coordinated(CoordinatorKind kind, String key) {}

  public Cluster(Host machine, ClusterSettings settings) {
    this.observation = Observation.of(settings.observers(), machine.clock());
    this.supervisor = new Supervisor(machine.tasks(), observation.events());
    this.host = machine.with(supervisor);
    this.settings = settings;
    PendingConnects connects = new PendingConnects(host);
    this.pool =
        new ConnectionPool(
            encrypted(host.with(connects), settings),
            settings.clientId(),
            MAX_RESPONSE,
            settings.security().credentials());
    this.metadata = new Metadata(host, pool, settings, observation);
    supervisor.onFailure(metadata::stop);
    this.silentNodes = new SilentNodes(host, pool, connects, metadata);
  }

  private static Host encrypted(Host host, ClusterSettings settings) {
    try {
      return settings
          .security()
          .protect(
              host,
              warning ->
                  ClientLog.log(
                      Cluster.class.getName(), System.Logger.Level.WARNING, warning, null));
    } catch (IOException e) {
      throw ClientException.Refused.because(
          "setting up TLS", ErrorCode.INVALID_CONFIG, e.getMessage());
    }
  }

  public Host host() {
    return host;
  }

  public ClusterSettings settings() {
    return settings;
  }

  public Observation observation() {
    return observation;
  }

  public Supervisor supervisor() {
    return supervisor;
  }

  /// Returns the retry state for one call. Persistent failures are reported as events.
  public Attempts attempts(Deadline deadline, String what) {
    CallbackScope.checkMayWait(what);
    return new Attempts(host, deadline, what, observation.retryTracker(what));
  }

  public ConnectionPool pool() {
    return pool;
  }

  public Metadata metadata() {
    return metadata;
  }

  /// The broker that an operator's requests try first, since they do not retry; null for the first
  /// bootstrap address.
  public Net.@Nullable Endpoint preferred() {
    return preferred;
  }

  public void prefer(Net.Endpoint broker) {
    preferred = broker;
  }

  /// Returns the deadline for a request sent now.
  public Deadline requestDeadline() {
    return host.clock().deadlineIn(settings.requestTimeout());
  }

  /// Sends a request without retries.
  public ApiMessage once(Net.Endpoint to, VersionedRequest request) throws IOException {
    return once(to, request, requestDeadline());
  }

  public ApiMessage once(Net.Endpoint to, VersionedRequest request, Deadline deadline)
      throws IOException {
    return pool.call(to, request, deadline);
  }

  /// Returns the deadline for a request including its retries.
  public Deadline patience() {
    return host.clock().deadlineIn(settings.requestTimeout().multipliedBy(2));
  }

  /// Sends a request to any broker, and retries temporary errors.
  ///
  /// @param what the operation, for error messages, such as "creating topic x"
  /// @param error extracts the error from a response; `NONE` if the response is usable
  public <R extends ApiMessage> R atAny(
      String what, VersionedRequest request, Class<R> type, Function<R, ErrorCode> error) {
    return changeAtAny(what, request, type, error).response();
  }

  /// Sends a request to the broker with this id.
  public <R extends ApiMessage> R at(
      int node,
      String what,
      VersionedRequest request,
      Class<R> type,
      Function<R, ErrorCode> error) {
    return retry(what, patience(), request, type, error, attempts -> endpoint(node)).response();
  }

  /// Sends a request to the coordinator of a group or a transactional id.
  public <R extends ApiMessage> R atCoordinator(
      CoordinatorKind kind,
      String key,
      String what,
      VersionedRequest request,
      Class<R> type,
      Function<R, ErrorCode> error) {
    return changeAtCoordinator(kind, key, what, request, type, error).response();
  }

  /// Like [#atCoordinator], for a change that is not idempotent.
  public <R extends ApiMessage> Answer<R> changeAtCoordinator(
      CoordinatorKind kind,
      String key,
      String what,
      VersionedRequest request,
      Class<R> type,
      Function<R, ErrorCode> error) {
    return retry(
        what,
        patience(),
        request,
        type,
        response -> {
          ErrorCode code = error.apply(response);
          if (isMoved(code)) {
            forgetCoordinator(kind, key);
          }
          return code;
        },
        attempts -> {
          if (attempts > 0) {
            forgetCoordinator(kind, key);
          }
          return coordinator(kind, key).endpoint();
        });
  }

  /// The final response to a request that changes something.
  ///
  /// @param isRepeated whether an earlier attempt, whose response was lost, may have made the
  ///   change. An error may then mean that the change is already done
  public record Answer<R extends ApiMessage>(R response, boolean isRepeated) {}

  /// Like [#atAny], for a change that is not idempotent.
  public <R extends ApiMessage> Answer<R> changeAtAny(
      String what, VersionedRequest request, Class<R> type, Function<R, ErrorCode> error) {
    return retry(what, patience(), request, type, error, this::anyNode);
  }

  private interface Target {
    Net.Endpoint choose(int attempts) throws IOException;
  }

  private <R extends ApiMessage> Answer<R> retry(
      String what,
      Deadline deadline,
      VersionedRequest request,
      Class<R> type,
      Function<R, ErrorCode> error,
      Target target) {
    Attempts attempts = attempts(deadline, what);
    for (int i = 0; ; i++) {
      String reason;
      IOException cause = null;
      try {
        Deadline limit = requestDeadline().earlier(deadline);
        R response = type.cast(once(target.choose(i), request, limit));
        ErrorCode code = error.apply(response);
        if (!isTemporary(code)) {
          attempts.succeed();
          return new Answer<>(response, attempts.mayHaveHappened());
        }
        if (code == ErrorCode.REQUEST_TIMED_OUT || code == ErrorCode.NETWORK_EXCEPTION) {
          attempts.noteUnknownOutcome();
        }
        reason = code.toString();
      } catch (UnsupportedApiException e) {
        throw ClientException.Refused.because(
            what, ErrorCode.UNSUPPORTED_VERSION, String.valueOf(e.getMessage()));
      } catch (IOException e) {
        metadata.refresh();
        attempts.noteUnknownOutcome();
        reason = String.valueOf(e.getMessage());
        cause = e;
      }
      attempts.waitAfter(reason, cause);
    }
  }

  /// Whether retrying the same request may succeed.
  public static boolean isTemporary(ErrorCode code) {
    return switch (code) {
      case COORDINATOR_LOAD_IN_PROGRESS,
          COORDINATOR_NOT_AVAILABLE,
          NOT_COORDINATOR,
          NOT_CONTROLLER,
          REQUEST_TIMED_OUT,
          NETWORK_EXCEPTION,
          CONCURRENT_TRANSACTIONS,
          LEADER_NOT_AVAILABLE,
          NOT_LEADER_OR_FOLLOWER,
          BROKER_NOT_AVAILABLE,
          THROTTLING_QUOTA_EXCEEDED ->
          true;
      default -> false;
    };
  }

  /// Whether the error means that the coordinator has moved.
  public static boolean isMoved(ErrorCode code) {
    return code == ErrorCode.NOT_COORDINATOR || code == ErrorCode.COORDINATOR_NOT_AVAILABLE;
  }

  private Net.Endpoint anyNode(int attempts) {
    List<Net.Endpoint> all = metadata.view().endpoints();
    if (all.isEmpty() || attempts > all.size()) {
      all.addAll(settings.bootstrap());
    }
    return all.get(attempts % all.size());
  }

  private Net.Endpoint endpoint(int node) throws IOException {
    Node known = metadata.view().nodes().get(node);
    if (known == null) {
      metadata.refresh();
      throw new IOException("node " + node + " is unavailable");
    }
    return known.endpoint();
  }

  /// Returns the coordinator of a group or a transactional id, from the cache if possible.
  public Node coordinator(CoordinatorKind kind, String key) throws IOException {
    Coordinated wanted = new Coordinated(kind, key);
    Node known = coordinators.get(wanted);
    if (known != null) {
      return known;
    }
    VersionedRequest request =
        new VersionedRequest(
            ApiKey.FIND_COORDINATOR,
            NEWEST_FIND_COORDINATOR,
            version -> {
              var builder = FindCoordinatorRequest.builder().keyType(kind.id());
              return version < FIRST_WITH_KEYS
                  ? builder.key(key).build()
                  : builder.coordinatorKeys(List.of(key)).build();
            });
    Node found = node((FindCoordinatorResponse) firstAnswer(request), kind, key);
    coordinators.put(wanted, found);
    return found;
  }

  /// Tries the brokers in turn until one responds. Each gets the full request timeout.
  private ApiMessage firstAnswer(VersionedRequest request) throws IOException {
    IOException failure = null;
    for (Net.Endpoint node : everyNode()) {
      try {
        return once(node, request);
      } catch (IOException e) {
        failure = e;
      }
    }
    throw failure == null ? new IOException("no node is known") : failure;
  }

  private List<Net.Endpoint> everyNode() {
    List<Net.Endpoint> all = metadata.view().endpoints();
    Collections.rotate(all, host.entropy().nextInt(Math.max(1, all.size())));
    all.addAll(settings.bootstrap());
    return all;
  }

  private static Node node(FindCoordinatorResponse response, CoordinatorKind kind, String key)
      throws IOException {
    short code = response.errorCode();
    Node node =
        new Node(response.nodeId(), new Net.Endpoint(response.host(), response.port()), null);
    if (!response.coordinators().isEmpty()) {
      FindCoordinatorResponse.Coordinator found = response.coordinators().getFirst();
      code = found.errorCode();
      node = new Node(found.nodeId(), new Net.Endpoint(found.host(), found.port()), null);
    }
    ErrorCode error = ErrorCode.forCode(code);
    if (error == ErrorCode.NONE) {
      return node;
    }
    String what = (kind == CoordinatorKind.GROUP ? "group '" : "transactional id '") + key + "'";
    if (error.isRetriable()) {
      throw new IOException(what + " has no coordinator: " + error);
    }
    throw ClientException.Refused.because(what, error, null);
  }

  public void forgetCoordinator(CoordinatorKind kind, String key) {
    coordinators.remove(new Coordinated(kind, key));
  }

  /// Fetches the current list of brokers.
  public Collection<Node> nodes() {
    MetadataResponse response =
        atAny(
            "asking for the nodes of the cluster",
            Metadata.nodesRequest(),
            MetadataResponse.class,
            Cluster::wholeError);
    return metadata.noteNodes(response).values();
  }

  /// Fetches the current partition counts from one broker. Omits topics that the broker does not
  /// know or that this client is not authorized to describe. Neither creates nor tracks the topics.
  ///
  /// @param names null for all non-internal topics
  public SortedMap<String, Integer> partitionCounts(@Nullable Collection<String> names) {
    SortedMap<String, Integer> counts = new TreeMap<>();
    currentTopics(names).forEach((name, topic) -> counts.put(name, topic.partitions().size()));
    return counts;
  }

  /// Like [#partitionCounts], with all metadata of each topic.
  public Map<String, TopicView> currentTopics(@Nullable Collection<String> names) {
    MetadataRequest request =
        MetadataRequest.builder()
            .topics(
                names == null
                    ? null
                    : names.stream()
                        .map(
                            name ->
                                MetadataRequest.MetadataRequestTopic.builder().name(name).build())
                        .toList())
            .allowAutoTopicCreation(false)
            .build();
    MetadataResponse response =
        atAny(
            "listing topics",
            VersionedRequest.of(ApiKey.METADATA, NEWEST_METADATA, request),
            MetadataResponse.class,
            Cluster::wholeError);
    Map<String, TopicView> topics = new TreeMap<>();
    for (MetadataResponse.MetadataResponseTopic topic : response.topics()) {
      if (topic.errorCode() == ErrorCode.NONE.code() && (names != null || !topic.isInternal())) {
        topics.put(String.valueOf(topic.name()), TopicView.of(topic));
      }
    }
    return topics;
  }

  /// Maps a top-level error of a metadata response to a retriable one, since it is temporary or
  /// specific to that broker.
  public static ErrorCode wholeError(MetadataResponse answer) {
    return answer.errorCode() == ErrorCode.NONE.code()
        ? ErrorCode.NONE
        : ErrorCode.BROKER_NOT_AVAILABLE;
  }

  /// Returns the API versions that an arbitrary broker supports.
  public SupportedVersions versions() {
    return versions(patience());
  }

  public SupportedVersions versions(Deadline deadline) {
    Attempts attempts = attempts(deadline, "connecting to " + addresses());
    for (int i = 0; ; i++) {
      try {
        SupportedVersions versions = pool.versions(anyNode(i), deadline.earlier(requestDeadline()));
        attempts.succeed();
        return versions;
      } catch (IOException e) {
        attempts.waitAfter(String.valueOf(e.getMessage()), e);
      }
    }
  }

  private String addresses() {
    return settings.bootstrap().stream().map(String::valueOf).collect(Collectors.joining(", "));
  }

  /// Returns a partition's leader. If it is unknown, requests a metadata refresh and returns null.
  public @Nullable Node leader(TopicPartition partition) {
    Node leader = metadata.view().leader(partition);
    if (leader == null) {
      metadata.follow(partition.topic());
      metadata.refresh();
    }
    return leader;
  }

  /// Groups partitions by their leaders, and leaves out those that have none. Topics that are not
  /// known yet are described by one request.
  ///
  /// @param waits whether to wait for that response
  /// @throws ClientException.Refused if it waits, and a partition does not exist
  public SortedMap<Node, List<TopicPartition>> byLeader(
      Collection<TopicPartition> partitions, boolean waits) {
    metadata.followAll(partitions.stream().map(TopicPartition::topic).toList());
    SortedMap<Node, List<TopicPartition>> byLeader =
        new TreeMap<>(Comparator.comparingInt(Node::id));
    for (TopicPartition partition : partitions) {
      TopicView known = metadata.view().topic(partition.topic());
      if (waits
          && (known == null
              || partition.partition() < 0
              || partition.partition() >= known.partitions().size())) {
        check(partition);
      }
      Node leader = leader(partition);
      if (leader != null) {
        byLeader.computeIfAbsent(leader, node -> new ArrayList<>()).add(partition);
      }
    }
    return byLeader;
  }

  /// Resolves a topic id to its name, fetching metadata if necessary.
  ///
  /// @throws ClientException.TimedOut if no broker knows the id
  public String topicName(Uuid id) {
    TopicView known = metadata.view().topic(id);
    if (known != null) {
      return known.name();
    }
    MetadataRequest request =
        MetadataRequest.builder()
            .topics(List.of(MetadataRequest.MetadataRequestTopic.builder().topicId(id).build()))
            .allowAutoTopicCreation(false)
            .build();
    String what = "asking for topic " + id;
    Attempts attempts = attempts(host.clock().deadlineIn(TOPIC_PATIENCE), what);
    while (true) {
      try {
        var answer =
            (MetadataResponse)
                firstAnswer(VersionedRequest.of(ApiKey.METADATA, NEWEST_METADATA, request));
        ErrorCode error = wholeError(answer);
        if (error == ErrorCode.NONE) {
          error = ErrorCode.forCode(answer.topics().getFirst().errorCode());
        }
        if (error == ErrorCode.NONE) {
          String name = String.valueOf(answer.topics().getFirst().name());
          metadata.follow(name);
          return name;
        }
        if (error == ErrorCode.TOPIC_AUTHORIZATION_FAILED) {
          throw ClientException.Refused.because(what, error, null);
        }
        attempts.waitAfter(error.toString(), null);
      } catch (UnsupportedApiException e) {
        throw ClientException.Refused.because(what, ErrorCode.UNSUPPORTED_VERSION, e.getMessage());
      } catch (IOException e) {
        metadata.refresh();
        attempts.waitAfter(String.valueOf(e.getMessage()), e);
      }
    }
  }

  /// Waits until the partition is known to exist, with or without a leader.
  ///
  /// @throws ClientException.Refused if it does not exist
  public void check(TopicPartition partition) {
    TopicPartition unused =
        metadata.describe(partition.topic(), patience()).named(partition.partition());
  }

  /// Returns the backoff before a background retry.
  public Duration pause(int failures) {
    return Attempts.waitAfter(host, failures);
  }

  @Override
  public void close() {
    silentNodes.close();
    metadata.close();
    pool.close();
  }
}
