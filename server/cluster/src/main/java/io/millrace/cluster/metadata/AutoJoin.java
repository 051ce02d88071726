package io.millrace.cluster.metadata;

import io.millrace.config.BrokerConfig;
import io.millrace.connection.ConnectionPool;
import io.millrace.connection.ExpectedNode;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.NotYetException;
import io.millrace.host.Tasks;
import io.millrace.metadata.log.Quorum;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.AddRaftVoterRequest;
import io.millrace.protocol.message.AddRaftVoterResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeQuorumResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FollowMetadataRequest;
import io.millrace.protocol.message.FollowMetadataResponse;
import io.millrace.protocol.message.RemoveRaftVoterRequest;
import io.millrace.protocol.message.RemoveRaftVoterResponse;
import io.millrace.quorum.Joining;
import io.millrace.quorum.QuorumSettings;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes a controller with an empty directory a voter of the running quorum
/// (`controller.quorum.auto.join.enable`).
///
/// A voter that has lost its directory first has the leader remove its former self. The leader does
/// that only while the other voters have a majority, and they then have every committed record.
/// Without such a leader nothing happens here, and the node starts as an initial voter, which the
/// others refuse if they have known it. A node joins once. If an operator removes it later, it
/// stays out.
public final class AutoJoin implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(AutoJoin.class);
  private static final Duration ATTEMPT = Duration.ofSeconds(10);
  private static final Duration QUESTION_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration REFUSAL_LIMIT = Duration.ofSeconds(50);
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final int ATTEMPTS_PER_WARNING = 20;
  private static final int MAX_OBSERVATIONS = 20;

  private final Host host;
  private final BrokerConfig config;
  private final ConnectionPool network;
  private String lastRefusal = "";
  private volatile boolean isJoining;
  private Tasks.@Nullable Task task;

  public AutoJoin(Host host, BrokerConfig config, ConnectionPool network) {
    this.host = host;
    this.config = config;
    this.network = network;
  }

  /// Takes this node out of the voters, if it is one. Returns whether a leader has confirmed that
  /// it is none now. Throws if the voter with this id is another node that runs.
  boolean tryLeave(String clusterId) throws IOException {
    int id = config.node().id();
    Map<Integer, Net.Endpoint> voters = findVoters();
    if (voters.isEmpty()) {
      return false;
    }
    Net.Endpoint namesake = voters.get(id);
    if (namesake != null) {
      // This node does not respond yet, so the address may even be the one in its own settings.
      network.expect(namesake, new ExpectedNode(null, id));
      VoterActivity.State state =
          ask(namesake).filter(each -> each.clusterId().equals(clusterId)).isPresent()
              ? VoterActivity.State.RUNNING
              : askLeaderAbout(id);
      if (state == VoterActivity.State.UNKNOWN) {
        throw new NotYetException(
            "no leader of the quorum says whether another voter %d runs at %s"
                .formatted(id, namesake));
      }
      if (state == VoterActivity.State.RUNNING) {
        throw new IOException(
            "voter %d is running at %s. Give this node a node.id of its own, and empty its data directory"
                .formatted(id, namesake));
      }
    }
    RemoveRaftVoterRequest request =
        RemoveRaftVoterRequest.builder().clusterId(clusterId).voterId(id).build();
    ErrorCode outcome =
        askLeader(
            ApiKey.REMOVE_RAFT_VOTER,
            request,
            response -> ((RemoveRaftVoterResponse) response).errorCode(),
            ErrorCode.VOTER_NOT_FOUND);
    if (outcome == ErrorCode.NONE) {
      LOG.warn(
          "Node {} was a voter, but its data directory is new. It has left the quorum, and joins again once it has copied the metadata",
          id);
    }
    return outcome == ErrorCode.NONE || outcome == ErrorCode.VOTER_NOT_FOUND;
  }

  /// Outlasts an election: this node may have been the leader a moment ago.
  private VoterActivity.State askLeaderAbout(int id) throws InterruptedIOException {
    VoterActivity.State state = observe(id);
    for (int attempt = 1;
        state == VoterActivity.State.UNKNOWN && attempt < MAX_OBSERVATIONS;
        attempt++) {
      LOG.info("Waiting for a leader to say whether another voter {} runs", id);
      state = observe(id);
    }
    return state;
  }

  private VoterActivity.State observe(int id) throws InterruptedIOException {
    var first = describeQuorum();
    try {
      host.clock().sleep(config.quorum().electionTimeout().plusSeconds(1));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while asking whether voter " + id + " runs");
    }
    var second = describeQuorum();
    return first.isPresent() && second.isPresent()
        ? VoterActivity.between(id, first.get(), second.get())
        : VoterActivity.State.UNKNOWN;
  }

  private Optional<DescribeQuorumResponse.PartitionData> describeQuorum() {
    for (Net.Endpoint controller : otherControllers()) {
      try {
        var response =
            (DescribeQuorumResponse)
                network.call(
                    controller,
                    ApiKey.DESCRIBE_QUORUM,
                    (short) 1,
                    VoterActivity.REQUEST,
                    host.clock().deadlineIn(QUESTION_TIMEOUT));
        if (response.errorCode() == ErrorCode.NONE.code()) {
          return Optional.of(response.topics().getFirst().partitions().getFirst());
        }
      } catch (IOException e) {
        LOG.debug("{} did not describe its quorum: {}", controller, e.getMessage());
      }
    }
    return Optional.empty();
  }

  /// Starts asking the leader to add this node, if it is joining.
  public void start() throws IOException {
    Path directory = config.storage().metadataDirectory().resolve(QuorumSettings.DIRECTORY);
    if (config.quorum().self().isPresent() && Joining.isInProgress(host.disk(), directory)) {
      isJoining = true;
      task = host.tasks().start("quorum join", () -> join(directory));
    }
  }

  /// Waits until a joining node is a voter. A rolling restart stops the next voter as soon as this
  /// one is ready.
  public void awaitVote() throws InterruptedException {
    while (isJoining) {
      host.clock().sleep(POLL_INTERVAL);
    }
  }

  private void join(Path directory) throws IOException, InterruptedException {
    Quorum.Voter self = config.quorum().self().orElseThrow();
    AddRaftVoterRequest request =
        AddRaftVoterRequest.builder()
            .clusterId(null)
            .timeoutMs((int) ATTEMPT.minusSeconds(1).toMillis())
            .voterId(self.nodeId())
            .listeners(
                List.of(
                    AddRaftVoterRequest.Listener.builder()
                        .name(self.listener())
                        .host(self.host())
                        .port(self.port())
                        .build()))
            .build();
    Deadline giveUp = Deadline.NEVER;
    for (int attempt = 1; ; attempt++) {
      host.clock().sleep(PAUSE);
      ErrorCode outcome =
          askLeader(
              ApiKey.ADD_RAFT_VOTER,
              request,
              response -> noteRefusal((AddRaftVoterResponse) response),
              ErrorCode.DUPLICATE_VOTER);
      if (outcome == ErrorCode.NONE || outcome == ErrorCode.DUPLICATE_VOTER) {
        Joining.end(host.disk(), directory);
        isJoining = false;
        LOG.info("This node is a voter of the metadata quorum now");
        return;
      }
      if (outcome == ErrorCode.INVALID_VOTER_KEY) {
        giveUp = giveUp.earlier(host.clock().deadlineIn(REFUSAL_LIMIT));
        if (host.clock().isPast(giveUp)) {
          Joining.giveUp(host.disk(), directory);
        }
      } else if (outcome == ErrorCode.REQUEST_TIMED_OUT) {
        giveUp = Deadline.NEVER; // The leader no longer refuses, but waits for this node's start.
      }
      if (attempt % ATTEMPTS_PER_WARNING == 1) {
        LOG.warn("This node is not a voter yet, and keeps asking: {}", outcome);
      }
    }
  }

  /// Logs a new reason for a refusal, and returns the error code.
  private short noteRefusal(AddRaftVoterResponse response) {
    String reason = String.valueOf(response.errorMessage());
    boolean isRefused = response.errorCode() == ErrorCode.INVALID_VOTER_KEY.code();
    boolean isDelayed = response.errorCode() == ErrorCode.REQUEST_TIMED_OUT.code();
    if ((isRefused || isDelayed) && !reason.equals(lastRefusal)) {
      lastRefusal = reason;
      if (isRefused) {
        LOG.warn("The leader refuses this node as a voter: {}", reason);
      } else {
        LOG.info("The leader has not made this node a voter yet: {}", reason);
      }
    }
    return response.errorCode();
  }

  /// The voters by id, according to the first controller that knows a leader.
  private Map<Integer, Net.Endpoint> findVoters() {
    Map<Integer, Net.Endpoint> voters = new TreeMap<>();
    for (Net.Endpoint controller : config.quorum().bootstrap()) {
      FollowMetadataResponse response = isOwn(controller) ? null : ask(controller).orElse(null);
      if (response != null && response.leaderId() >= 0) {
        response
            .voters()
            .forEach(each -> voters.put(each.nodeId(), new Net.Endpoint(each.host(), each.port())));
        break;
      }
    }
    return voters;
  }

  private Optional<FollowMetadataResponse> ask(Net.Endpoint controller) {
    var request = FollowMetadataRequest.builder().clusterId(null).offset(Long.MAX_VALUE).build();
    try {
      return Optional.of(
          (FollowMetadataResponse)
              network.call(
                  controller,
                  ApiKey.FOLLOW_METADATA,
                  (short) 0,
                  request,
                  host.clock().deadlineIn(QUESTION_TIMEOUT)));
    } catch (IOException e) {
      LOG.debug("{} did not describe its quorum: {}", controller, e.getMessage());
      return Optional.empty();
    }
  }

  private boolean isOwn(Net.Endpoint controller) {
    Quorum.Voter self = config.quorum().self().orElseThrow();
    return controller.equals(new Net.Endpoint(self.host(), self.port()));
  }

  /// The leader need not be among the bootstrap servers.
  private Set<Net.Endpoint> otherControllers() {
    Map<Integer, Net.Endpoint> voters = findVoters();
    voters.remove(config.node().id());
    Set<Net.Endpoint> controllers = new LinkedHashSet<>(config.quorum().bootstrap());
    controllers.addAll(voters.values());
    controllers.removeIf(this::isOwn);
    return controllers;
  }

  /// Asks the other controllers in turn. Returns the first success, which is no error or
  /// `harmless`; otherwise the most telling error.
  private ErrorCode askLeader(
      ApiKey api, ApiMessage request, ToIntFunction<ApiMessage> errorCode, ErrorCode harmless) {

    ErrorCode telling = ErrorCode.NOT_CONTROLLER;
    for (Net.Endpoint controller : otherControllers()) {
      try {
        ApiMessage response =
            network.call(controller, api, (short) 0, request, host.clock().deadlineIn(ATTEMPT));
        ErrorCode error = ErrorCode.forCode((short) errorCode.applyAsInt(response));
        if (error == ErrorCode.NONE || error == harmless) {
          return error;
        }
        telling = error == ErrorCode.NOT_CONTROLLER ? telling : error;
      } catch (IOException e) {
        LOG.debug("{} did not answer {}: {}", controller, api, e.getMessage());
      }
    }
    return telling;
  }

  @Override
  public void close() throws IOException {
    Tasks.Task running = task;
    if (running != null) {
      running.cancel();
      running.joinOnClose();
    }
  }
}
