package io.millrace.cluster.metadata;

import io.millrace.config.BrokerConfig;
import io.millrace.connection.ConnectionPool;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.Tasks;
import io.millrace.metadata.log.Quorum;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.AddRaftVoterRequest;
import io.millrace.protocol.message.AddRaftVoterResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.RemoveRaftVoterRequest;
import io.millrace.protocol.message.RemoveRaftVoterResponse;
import io.millrace.quorum.Joining;
import io.millrace.quorum.QuorumSettings;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final int ATTEMPTS_PER_WARNING = 20;

  private final Host host;
  private final BrokerConfig config;
  private final ConnectionPool network;
  private Tasks.@Nullable Task task;

  public AutoJoin(Host host, BrokerConfig config, ConnectionPool network) {
    this.host = host;
    this.config = config;
    this.network = network;
  }

  /// Takes this node out of the voters, if it is one. Returns whether a leader has confirmed that
  /// it is none now.
  boolean tryLeave(String clusterId) {
    int id = config.node().id();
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

  /// Starts asking the leader to add this node, if it is joining.
  public void start() throws IOException {
    Path directory = config.storage().metadataDirectory().resolve(QuorumSettings.DIRECTORY);
    if (config.quorum().self().isPresent() && Joining.isInProgress(host.disk(), directory)) {
      task = host.tasks().start("quorum join", () -> join(directory));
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
    for (int attempt = 1; ; attempt++) {
      host.clock().sleep(PAUSE);
      ErrorCode outcome =
          askLeader(
              ApiKey.ADD_RAFT_VOTER,
              request,
              response -> ((AddRaftVoterResponse) response).errorCode(),
              ErrorCode.DUPLICATE_VOTER);
      if (outcome == ErrorCode.NONE || outcome == ErrorCode.DUPLICATE_VOTER) {
        Joining.end(host.disk(), directory);
        LOG.info("This node is a voter of the metadata quorum now");
        return;
      }
      if (attempt % ATTEMPTS_PER_WARNING == 1) {
        LOG.warn("This node is not a voter yet, and keeps asking: {}", outcome);
      }
    }
  }

  /// Asks the other controllers in turn. Returns the first success, which is no error or
  /// `harmless`; otherwise the most telling error.
  private ErrorCode askLeader(
      ApiKey api, ApiMessage request, ToIntFunction<ApiMessage> errorCode, ErrorCode harmless) {
    Quorum.Voter self = config.quorum().self().orElseThrow();
    ErrorCode telling = ErrorCode.NOT_CONTROLLER;
    for (Net.Endpoint controller : config.quorum().bootstrap()) {
      if (controller.equals(new Net.Endpoint(self.host(), self.port()))) {
        continue;
      }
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
