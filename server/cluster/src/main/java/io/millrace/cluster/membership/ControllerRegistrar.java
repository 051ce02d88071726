package io.millrace.cluster.membership;

import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.cluster.peer.ControllerChannel;
import io.millrace.cluster.peer.ControllerUnavailableException;
import io.millrace.config.Protocol;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.log.Quorum;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ControllerRegistrationRequest;
import io.millrace.protocol.message.ControllerRegistrationResponse;
import io.millrace.protocol.message.ErrorCode;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Registers this controller (KIP-919) with its address and the features that it supports. The
/// active controller changes a feature only if all controllers support the new level. Registers
/// after every start, and again if an operator unregisters the controller while it runs.
public final class ControllerRegistrar implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(ControllerRegistrar.class);

  private static final short VERSION = 0;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// How long a registration may take to show in the metadata.
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  private final Host host;
  private final ClusterMetadata metadata;
  private final ControllerChannel controller;
  private final ControllerRegistrationRequest registration;
  private String lastProblem = "";
  private Tasks.@Nullable Task task;

  /// @param self this controller, with the address for other nodes
  /// @param protocol the security protocol of that address
  public ControllerRegistrar(
      Host host,
      ClusterMetadata metadata,
      ControllerChannel controller,
      Quorum.Voter self,
      Protocol protocol) {
    this.host = host;
    this.metadata = metadata;
    this.controller = controller;
    this.registration =
        registration(
            self, protocol, new Uuid(host.entropy().nextLong(), host.entropy().nextLong()));
  }

  private static ControllerRegistrationRequest registration(
      Quorum.Voter self, Protocol protocol, Uuid incarnation) {
    List<ControllerRegistrationRequest.Feature> features = new ArrayList<>();
    SupportedFeatures.registered()
        .forEach(
            (name, range) ->
                features.add(
                    ControllerRegistrationRequest.Feature.builder()
                        .name(name)
                        .minSupportedVersion(range.min())
                        .maxSupportedVersion(range.max())
                        .build()));
    return ControllerRegistrationRequest.builder()
        .controllerId(self.nodeId())
        .incarnationId(incarnation)
        .listeners(
            List.of(
                ControllerRegistrationRequest.Listener.builder()
                    .name(self.listener())
                    .host(self.host())
                    .port(self.port())
                    .securityProtocol(protocol.id())
                    .build()))
        .features(features)
        .build();
  }

  public void start() {
    task = host.tasks().start("controller registration", this::run);
  }

  private void run() throws InterruptedException {
    while (true) {
      metadata.awaitInForce(image -> !isKnown(image), Deadline.NEVER);
      register();
      metadata.awaitInForce(this::isKnown, host.clock().deadlineIn(PATIENCE));
    }
  }

  public boolean isRegistered() {
    return isKnown(metadata.committed());
  }

  /// Whether an image has the registration of this process.
  public boolean isKnown(ClusterImage image) {
    return Optional.ofNullable(image.controllers().get(registration.controllerId()))
        .filter(known -> known.incarnationId().equals(registration.incarnationId()))
        .isPresent();
  }

  private void register() throws InterruptedException {
    try {
      ControllerRegistrationResponse response =
          (ControllerRegistrationResponse)
              controller.send(
                  ApiKey.CONTROLLER_REGISTRATION,
                  VERSION,
                  registration,
                  host.clock().deadlineIn(TIMEOUT));
      ErrorCode error = ErrorCode.forCode(response.errorCode());
      if (error == ErrorCode.UNSUPPORTED_VERSION
          || error == ErrorCode.CLUSTER_AUTHORIZATION_FAILED) {
        noteProblem("the active controller responds with " + error);
      }
    } catch (ControllerUnavailableException e) {
      noteProblem(String.valueOf(e.getMessage()));
    }
  }

  private void noteProblem(String problem) {
    if (!problem.equals(lastProblem)) {
      lastProblem = problem;
      LOG.info("Cannot register as a controller yet: {}", problem);
    }
  }

  @Override
  public void close() throws IOException {
    Tasks.@Nullable Task running = task;
    if (running != null) {
      running.cancel();
      running.joinOnClose();
    }
  }
}
