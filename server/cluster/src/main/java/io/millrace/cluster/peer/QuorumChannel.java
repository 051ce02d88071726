package io.millrace.cluster.peer;

import io.millrace.connection.ExpectedNode;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Net;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.log.Quorum;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.BrokerHeartbeatResponse;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A [ControllerChannel] to the leader of the metadata quorum. Requests to this node itself stay
/// in-process.
public final class QuorumChannel implements ControllerChannel {

  private static final Logger LOG = LoggerFactory.getLogger(QuorumChannel.class);

  /// The backoff before looking for the controller again.
  private static final Duration RETRY = Duration.ofMillis(30);

  /// The timeout of one attempt at an idempotent request: a controller that takes longer has
  /// probably been replaced.
  private static final Duration ATTEMPT = Duration.ofSeconds(2);

  /// The same for a heartbeat, which is cheap and must reach the next controller before this
  /// broker's session expires there. With a long session, an attempt has a quarter of that.
  private static final Duration HEARTBEAT_ATTEMPT = Duration.ofMillis(500);

  private final Clock clock;
  private final String clusterId;
  private final PeerCalls calls;
  private final ControllerRuntime controller;
  private final LocalController local;
  private final BooleanSupplier isViewStale;

  /// The voters, as of the last heartbeat before the view became stale.
  private volatile List<Net.Endpoint> voters = List.of();

  /// The leader, until it has responded to the last heartbeat.
  private volatile Net.@Nullable Endpoint silentLeader;

  /// Counts the voters that were tried without success.
  private final AtomicInteger guesses = new AtomicInteger();

  /// Handles requests on this node, as its controller listener would.
  @FunctionalInterface
  public interface LocalController {
    ApiMessage handle(ApiKey api, short version, ApiMessage request)
        throws IOException, InterruptedException;
  }

  /// @param isViewStale whether this node's part of the quorum is stuck on a disk, and so may not
  ///   know the leader
  public QuorumChannel(
      Clock clock,
      String clusterId,
      PeerCalls calls,
      ControllerRuntime controller,
      LocalController local,
      BooleanSupplier isViewStale) {
    this.isViewStale = isViewStale;
    this.clock = clock;
    this.clusterId = clusterId;
    this.calls = calls;
    this.controller = controller;
    this.local = local;
  }

  @Override
  public ApiMessage send(ApiKey api, short version, ApiMessage request, Deadline deadline)
      throws ControllerUnavailableException, InterruptedException {
    String lastProblem = "none is known";
    long totalNanos = deadline.remainingNanos(clock.nanos());
    while (true) {
      try {
        Deadline limit = attempt(api, totalNanos).earlier(deadline);
        Optional<ApiMessage> response =
            api == ApiKey.BROKER_HEARTBEAT
                ? beat(version, request, limit)
                : sendToLeader(api, version, request, limit);
        if (response.isPresent()) {
          return response.get();
        }
      } catch (IOException e) {
        lastProblem = String.valueOf(e.getMessage());
        LOG.debug("The controller did not answer {}: {}", api, lastProblem);
      }
      if (clock.isPast(deadline)) {
        throw new ControllerUnavailableException("No controller answered: " + lastProblem);
      }
      clock.sleep(RETRY);
    }
  }

  /// Returns nothing if no leader is known.
  private Optional<ApiMessage> sendToLeader(
      ApiKey api, short version, ApiMessage request, Deadline deadline)
      throws IOException, InterruptedException {
    boolean isHeartbeat = api == ApiKey.BROKER_HEARTBEAT;
    if (controller.isLeading()) {
      if (isHeartbeat) {
        endCallsToSilentLeader();
      }
      return Optional.of(local.handle(api, version, request));
    }
    Net.Endpoint leader = leader().orElse(null);
    if (leader == null) {
      return Optional.empty();
    } else if (!isHeartbeat) {
      return Optional.of(calls.call(leader, api, version, request, deadline));
    }
    if (!leader.equals(silentLeader)) {
      endCallsToSilentLeader();
    }
    silentLeader = leader;
    ApiMessage response = calls.call(leader, api, version, request, deadline);
    silentLeader = null;
    return Optional.of(response);
  }

  /// Forwarded requests would wait for their whole timeout at a controller whose machine is dead.
  private void endCallsToSilentLeader() {
    Net.Endpoint former = silentLeader;
    if (former != null) {
      silentLeader = null;
      calls.giveUp(former);
    }
  }

  /// A voter learns of a new leader only after it has written the new term, which a slow disk
  /// delays for longer than a session lasts. So the other voters are tried too.
  private Optional<ApiMessage> beat(short version, ApiMessage request, Deadline deadline)
      throws IOException, InterruptedException {
    if (!isViewStale.getAsBoolean() || voters.size() <= 1) {
      voters = controller.quorum().describe().voters().stream().map(this::address).toList();
      Optional<ApiMessage> response =
          sendToLeader(ApiKey.BROKER_HEARTBEAT, version, request, deadline);
      if (voters.size() <= 1 || response.filter(each -> !isNotController(each)).isPresent()) {
        return response;
      }
    }
    return Optional.of(beatAtAnyVoter(version, request, deadline));
  }

  private static boolean isNotController(ApiMessage response) {
    return ((BrokerHeartbeatResponse) response).errorCode() == ErrorCode.NOT_CONTROLLER.code();
  }

  /// Heartbeats must continue, or the partitions that only this broker has would lose their leader.
  private ApiMessage beatAtAnyVoter(short version, ApiMessage request, Deadline deadline)
      throws IOException, InterruptedException {
    List<Net.Endpoint> all = voters;
    Net.Endpoint voter = all.get(Math.floorMod(guesses.get(), all.size()));
    try {
      ApiMessage response = calls.call(voter, ApiKey.BROKER_HEARTBEAT, version, request, deadline);
      if (isNotController(response)) {
        throw new IOException(voter + " is not the controller");
      }
      return response;
    } catch (IOException e) {
      guesses.incrementAndGet();
      throw e;
    }
  }

  /// The timeout of one attempt. Only idempotent requests are retried.
  private Deadline attempt(ApiKey api, long totalNanos) {
    return switch (api) {
      case BROKER_HEARTBEAT ->
          clock.deadlineIn(Duration.ofNanos(Math.max(HEARTBEAT_ATTEMPT.toNanos(), totalNanos / 4)));
      case BROKER_REGISTRATION, CONTROLLER_REGISTRATION, ALTER_PARTITION, ALLOCATE_PRODUCER_IDS ->
          clock.deadlineIn(ATTEMPT);
      default -> Deadline.NEVER;
    };
  }

  private Optional<Net.Endpoint> leader() {
    return controller
        .quorum()
        .describe()
        .leader()
        .filter(voter -> !voter.host().isEmpty())
        .map(this::address);
  }

  private Net.Endpoint address(Quorum.Voter voter) {
    Net.Endpoint address = new Net.Endpoint(voter.host(), voter.port());
    calls.expect(address, new ExpectedNode(clusterId, voter.nodeId()));
    return address;
  }
}
