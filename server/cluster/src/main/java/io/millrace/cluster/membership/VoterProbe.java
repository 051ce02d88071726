package io.millrace.cluster.membership;

import io.millrace.cluster.peer.ControllerChannel;
import io.millrace.cluster.peer.ControllerUnavailableException;
import io.millrace.connection.ConnectionPool;
import io.millrace.connection.ExpectedNode;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.Tasks;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.BrokerHeartbeatRequest;
import io.millrace.protocol.message.BrokerHeartbeatResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FollowMetadataRequest;
import io.millrace.protocol.message.FollowMetadataResponse;
import io.millrace.protocol.message.ProbedVoter;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A broker's side of [BrokerLinks]. Connects to the new voter that the response to a heartbeat
/// names, and adds the result to a later heartbeat. Heartbeats do not wait for it.
public final class VoterProbe implements ControllerChannel {
  /// Includes the login. The connection of a heartbeat may take as long.
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Tasks tasks;
  private final ControllerChannel controller;
  private final Attempt attempt;

  /// The candidate that is being tried. Used only by the task that sends heartbeats.
  private @Nullable ProbedVoter current;

  /// Null until the attempt has ended, and empty after a success.
  private volatile @Nullable String failure;

  @FunctionalInterface
  interface Attempt {
    void run(ProbedVoter candidate) throws IOException, InterruptedException;
  }

  /// @param network the connections to controllers
  public VoterProbe(
      Host host, ControllerChannel controller, ConnectionPool network, String clusterId) {
    this(
        host.tasks(),
        controller,
        candidate -> call(network, clusterId, candidate, host.clock().deadlineIn(TIMEOUT)));
  }

  VoterProbe(Tasks tasks, ControllerChannel controller, Attempt attempt) {
    this.tasks = tasks;
    this.controller = controller;
    this.attempt = attempt;
  }

  @Override
  public ApiMessage send(ApiKey api, short version, ApiMessage request, Deadline deadline)
      throws ControllerUnavailableException, InterruptedException {
    if (!(request instanceof BrokerHeartbeatRequest heartbeat)) {
      return controller.send(api, version, request, deadline);
    }
    var response =
        (BrokerHeartbeatResponse) controller.send(api, version, withResult(heartbeat), deadline);
    ProbedVoter candidate = response.candidate();
    if (candidate != null && current == null) {
      current = candidate;
      tasks.start("voter probe", () -> probe(candidate));
    }
    return response;
  }

  /// A result is sent once. If it is lost, the controller asks again.
  private BrokerHeartbeatRequest withResult(BrokerHeartbeatRequest heartbeat) {
    BrokerHeartbeatRequest.Builder builder = heartbeat.toBuilder().canProbe(1);
    String result = failure;
    if (result != null) {
      builder.candidate(current).probeFailure(result);
      failure = null;
      current = null;
    }
    return builder.build();
  }

  private void probe(ProbedVoter candidate) throws InterruptedException {
    try {
      attempt.run(candidate);
      failure = "";
    } catch (IOException e) {
      String message = e.getMessage();
      failure = message == null || message.isEmpty() ? e.toString() : message;
    }
  }

  /// Asks for the end of the metadata, which needs the same permission as a heartbeat.
  private static void call(
      ConnectionPool network, String clusterId, ProbedVoter candidate, Deadline deadline)
      throws IOException {
    Net.Endpoint address = new Net.Endpoint(candidate.host(), candidate.port());
    network.expect(address, new ExpectedNode(clusterId, candidate.nodeId()));
    FollowMetadataRequest request =
        FollowMetadataRequest.builder()
            .clusterId(clusterId)
            .offset(Long.MAX_VALUE)
            .maxWaitMs(0)
            .build();
    var response =
        (FollowMetadataResponse)
            network.call(address, ApiKey.FOLLOW_METADATA, (short) 0, request, deadline);
    if (response.errorCode() != ErrorCode.NONE.code()) {
      throw new IOException("it returned " + ErrorCode.forCode(response.errorCode()));
    }
  }
}
