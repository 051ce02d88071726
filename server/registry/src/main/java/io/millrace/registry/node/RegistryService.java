package io.millrace.registry.node;

import io.millrace.broker.api.LatestMetadata;
import io.millrace.broker.replicas.PartitionLocator;
import io.millrace.cluster.membership.SupportedFeatures;
import io.millrace.cluster.peer.PeerConnections;
import io.millrace.cluster.topics.StateTopics;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.http.Target;
import io.millrace.listeners.access.Permissions;
import io.millrace.listeners.request.Notices;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.SchemaSettings;
import io.millrace.metadata.Topic;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.SchemaRegistryRequest;
import io.millrace.protocol.message.SchemaRegistryResponse;
import io.millrace.registry.Outcome;
import io.millrace.registry.RegistryApi;
import io.millrace.registry.RegistryError;
import io.millrace.registry.SubjectAccess;
import io.millrace.registry.state.ParsedSchemas;
import io.millrace.registry.state.RegistryState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The schema registry as one broker serves it. Every call is first decided here, with the caller's
/// permissions. One that changes something is then decided again by the leader of the topic.
public final class RegistryService {
  private static final Logger LOG = LoggerFactory.getLogger(RegistryService.class);

  /// How long a call waits for a leader. Confluent's clients wait a minute.
  private static final Duration PATIENCE = Duration.ofSeconds(12);

  private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

  /// Parsing a schema takes many times its size, so few calls with a body are decided at a time.
  private static final int MAX_PARSING = 2;

  private static final int MAX_BODY_BYTES = 4 << 20;

  /// What the registry needs from its broker.
  ///
  /// @param brokers reaches all brokers, this one too
  /// @param maxBytes `schema.registry.max.bytes`
  public record Surroundings(
      int node,
      Clock clock,
      CommittedMetadata metadata,
      LatestMetadata latest,
      StateTopics topics,
      PartitionLocator partitions,
      PeerConnections brokers,
      long maxBytes) {}

  private final RegistryTopic topic;
  private final Surroundings broker;
  private final Clock clock;
  private final ParsedSchemas parsed;
  private final RegistryApi api;
  private final SchemaReplica replica;
  private final SchemaWriter writer;
  private final Notices notices;
  private final Semaphore parsing = new Semaphore(MAX_PARSING, true);

  RegistryService(RegistryTopic topic, Surroundings broker) {
    this.topic = topic;
    this.broker = broker;
    this.clock = broker.clock;
    this.parsed = new ParsedSchemas(Math.max(1 << 20, broker.maxBytes / 32));
    this.api = new RegistryApi(parsed);
    this.replica = new SchemaReplica(clock, broker.brokers);
    this.writer = new SchemaWriter(clock, broker.partitions, replica, broker.maxBytes);
    this.notices = new Notices(clock, LOG);
  }

  ParsedSchemas parsed() {
    return parsed;
  }

  /// Handles a call of the REST API. Throws [HttpError] for a refusal.
  ///
  /// @param rights of the caller; empty if everything is allowed
  public HttpReply call(String method, Target target, String body, Optional<Permissions> rights)
      throws InterruptedException {
    if (body.length() > MAX_BODY_BYTES) {
      throw RegistryError.TOO_LARGE.because(
          "The request has more than " + MAX_BODY_BYTES + " characters.");
    }
    RegistryApi.Request request = new RegistryApi.Request(method, target, body);
    SubjectAccess access = rights.<SubjectAccess>map(TopicAclAccess::new).orElse(SubjectAccess.ALL);
    if (request.isById()) {
      try {
        return reply(api.decide(request, recent(), access, 0));
      } catch (HttpError e) {
        // Only the leader knows that there is no such schema.
      }
    }
    return retrying(request, access);
  }

  /// Handles a call that another broker has authorized. Throws `IOException` if this broker cannot
  /// decide it, or [SchemaWriter.UnknownOutcome].
  HttpReply forwarded(String method, Target target, String body)
      throws IOException, InterruptedException {
    Topic own =
        topic
            .find(broker.metadata.committed())
            .orElseThrow(() -> new IOException("the topic is not known here yet"));
    return write(
        own,
        new RegistryApi.Request(method, target, body),
        clock.deadlineIn(SchemaReplica.FETCH_LIMIT));
  }

  /// Returns the state without waiting for an absent leader, so it may lack the latest changes.
  RegistryState recent() throws InterruptedException {
    Optional<Topic> own = topic.find(broker.metadata.committed());
    return own.isEmpty() ? RegistryState.EMPTY : replica.recent(own.get());
  }

  /// Like [#recent], but empty if this broker has no copy of the state. It never reads a first one.
  Optional<RegistryState> loaded() throws InterruptedException {
    ClusterImage image = broker.metadata.committed();
    Optional<Topic> own = topic.isOwned(image) ? topic.find(image) : Optional.empty();
    return own.isPresent() && replica.hasRead(own.get())
        ? Optional.of(replica.recent(own.get()))
        : Optional.empty();
  }

  /// Returns a state with all changes that were acknowledged before this call.
  RegistryState current(Deadline deadline) throws IOException, InterruptedException {
    boolean isCertain = topic.isOwned(broker.metadata.committed()) || broker.latest.await();
    Optional<Topic> own = topic.find(broker.metadata.committed());
    if (own.isEmpty() && !isCertain) {
      // Clients take "no such schema" as final.
      throw new IOException("no controller confirms that its topic does not exist");
    }
    return own.isEmpty() ? RegistryState.EMPTY : replica.current(own.get(), deadline).state();
  }

  private HttpReply retrying(RegistryApi.Request request, SubjectAccess access)
      throws InterruptedException {
    Deadline deadline = clock.deadlineIn(PATIENCE);
    boolean hasDecided = false;
    while (true) {
      try {
        RegistryState state = current(deadline);
        Duration left = Duration.ofNanos(deadline.remainingNanos(clock.nanos()));
        Outcome outcome = decide(request, state, access);
        if (!hasDecided) {
          // The first schema of a format loads its parser. That takes seconds on a busy machine,
          // here and again at the leader, and must not use up the time for a retry.
          deadline = clock.deadlineIn(left);
          hasDecided = true;
        }
        return outcome.records().isEmpty() ? reply(outcome) : change(request, deadline);
      } catch (IOException e) {
        if (clock.isPast(deadline)) {
          throw RegistryError.UNAVAILABLE.because(
              "The schema registry is not available: %s. It needs a leader of the topic %s, and a majority of the controllers. Try again later."
                  .formatted(e.getMessage(), topic.name()));
        }
        notices.log("retry", "A call of the schema registry is retried: " + e.getMessage());
        clock.sleep(RETRY_PAUSE);
      }
    }
  }

  private Outcome decide(RegistryApi.Request request, RegistryState state, SubjectAccess access) {
    int permits = request.body().isEmpty() ? 0 : 1;
    parsing.acquireUninterruptibly(permits);
    try {
      return api.decide(request, state, access, clock.wallMs());
    } finally {
      parsing.release(permits);
    }
  }

  private HttpReply change(RegistryApi.Request request, Deadline deadline)
      throws IOException, InterruptedException {
    requireUpgradedBrokers();
    if (!broker.topics.ensureRegistry(topic.name())) {
      throw new IOException(
          "its topic " + topic.name() + " cannot be created yet. The node's log says why");
    }
    Topic own =
        topic
            .find(broker.metadata.committed())
            .orElseThrow(() -> new IOException("its topic was deleted"));
    try {
      return RegistryTopic.leader(own) == broker.node
          ? write(own, request, deadline)
          : forward(own, request);
    } catch (SchemaWriter.UnknownOutcome e) {
      // Any other call finds its own effect when it is decided again.
      if (request.method().equals("DELETE")) {
        throw RegistryError.UNAVAILABLE.because(
            "The deletion may or may not have happened: " + e.getMessage() + ".");
      }
      throw e;
    } finally {
      replica.expire();
    }
  }

  /// The controller does not create the topic during a rolling upgrade, which outlasts any retry.
  private void requireUpgradedBrokers() {
    ClusterImage image = broker.metadata.committed();
    Optional<Integer> older = SupportedFeatures.brokerWithout(SchemaSettings.FEATURE, image);
    if (older.isPresent() && topic.find(image).isEmpty()) {
      throw RegistryError.UNAVAILABLE.because(
          "The schema registry takes no changes yet: node %d runs an older version. Upgrade it first, or unregister it."
              .formatted(older.get()));
    }
  }

  private HttpReply write(Topic own, RegistryApi.Request request, Deadline deadline)
      throws IOException, InterruptedException {
    try {
      return reply(
          writer.write(
              broker.metadata.committed(),
              own,
              state -> api.decide(request, state, SubjectAccess.ALL, clock.wallMs()),
              deadline));
    } finally {
      replica.expire();
    }
  }

  private HttpReply forward(Topic own, RegistryApi.Request call)
      throws IOException, InterruptedException {
    int leader = RegistryTopic.leader(own);
    var request =
        SchemaRegistryRequest.builder()
            .method(call.method())
            .target(call.target().raw())
            .body(ByteBuffer.wrap(call.body().getBytes(StandardCharsets.UTF_8)))
            .isForwarded(true)
            .build();
    SchemaRegistryResponse response;
    try {
      Deadline deadline = clock.deadlineIn(SchemaReplica.FETCH_LIMIT.multipliedBy(2));
      response =
          (SchemaRegistryResponse)
              broker.brokers.send(leader, ApiKey.SCHEMA_REGISTRY, (short) 0, request, deadline);
    } catch (IOException e) {
      throw new SchemaWriter.UnknownOutcome(
          "broker " + leader + " has not responded: " + e.getMessage());
    }
    ErrorCode error = ErrorCode.forCode(response.errorCode());
    String reason =
        "broker "
            + leader
            + ": "
            + Objects.requireNonNullElse(response.errorMessage(), error.toString());
    return switch (error) {
      case NONE ->
          HttpReply.of(
              response.status(),
              RegistryApi.CONTENT_TYPE,
              StandardCharsets.UTF_8.decode(response.body()).toString());
      case NOT_LEADER_OR_FOLLOWER -> throw new IOException(reason);
      default -> throw new SchemaWriter.UnknownOutcome(reason);
    };
  }

  private static HttpReply reply(Outcome outcome) {
    return HttpReply.of(HttpReply.OK, RegistryApi.CONTENT_TYPE, outcome.response());
  }
}
