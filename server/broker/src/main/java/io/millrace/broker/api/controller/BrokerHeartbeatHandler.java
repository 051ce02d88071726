package io.millrace.broker.api.controller;

import io.millrace.cluster.membership.BrokerLinks;
import io.millrace.host.Clock;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.DirectoryStatus;
import io.millrace.metadata.DiskUse;
import io.millrace.metadata.controller.BrokerSessions;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.controller.balance.Balancer;
import io.millrace.metadata.controller.node.FailDirectories;
import io.millrace.metadata.controller.node.IsBeyondLog;
import io.millrace.metadata.controller.node.ReportDirectories;
import io.millrace.metadata.controller.node.SeenStamps;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.BrokerHeartbeatRequest;
import io.millrace.protocol.message.BrokerHeartbeatResponse;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.util.Optional;

/// Handles the heartbeat of a broker, which reports its metadata offset and whether it wants to be
/// fenced or to shut down (KIP-631). A closed connection suggests that the broker is gone.
///
/// Versions: 1 names failed log directories (KIP-858), 2 cordoned ones (KIP-1066), which Millrace
/// brokers never have. Millrace-specific fields carry the stamps and impairments of the
/// directories, and the disk use.
public final class BrokerHeartbeatHandler implements ApiHandler<BrokerHeartbeatRequest> {
  private static final Duration COMMIT_LIMIT = Duration.ofSeconds(5);

  private final BrokerSessions sessions;
  private final ControllerRuntime controller;
  private final Balancer balancer;
  private final Clock clock;
  private final BrokerLinks links;

  public BrokerHeartbeatHandler(
      BrokerSessions sessions, Balancer balancer, ControllerRuntime controller, Clock clock) {
    this(sessions, balancer, controller, clock, new BrokerLinks(clock));
  }

  BrokerHeartbeatHandler(
      BrokerSessions sessions,
      Balancer balancer,
      ControllerRuntime controller,
      Clock clock,
      BrokerLinks links) {
    this.links = links;
    this.balancer = balancer;
    this.sessions = sessions;
    this.controller = controller;
    this.clock = clock;
  }

  @Override
  public ApiKey api() {
    return ApiKey.BROKER_HEARTBEAT;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(BrokerHeartbeatResponse.builder().errorCode(error.code()).build());
  }

  @Override
  public Reply handle(BrokerHeartbeatRequest request, RequestContext context) {
    int broker = request.brokerId();
    context
        .caller()
        .connection()
        .whenClosed("heartbeats of broker " + broker, () -> sessions.onDisconnected(broker));
    return new Reply.Later(() -> heartbeat(request));
  }

  private ApiMessage heartbeat(BrokerHeartbeatRequest request) throws InterruptedException {
    ErrorCode error = prepare(request);
    if (error != ErrorCode.NONE) {
      return BrokerHeartbeatResponse.builder().errorCode(error.code()).build();
    }
    BrokerSessions.Heartbeat answer =
        sessions.heartbeat(
            request.brokerId(),
            request.brokerEpoch(),
            request.currentMetadataOffset(),
            request.wantFence(),
            request.wantShutDown());
    if (answer.error() == ErrorCode.NONE) {
      Optional.ofNullable(request.diskUse())
          .map(use -> DiskUse.of(use, request.directorySpaces()))
          .ifPresent(use -> balancer.report(request.brokerId(), use));
    }
    return BrokerHeartbeatResponse.builder()
        .errorCode(answer.error().code())
        .isCaughtUp(answer.caughtUp())
        .isFenced(answer.fenced())
        .shouldShutDown(answer.shouldShutDown())
        .sessionTimeoutMs(sessions.sessionTimeout().toMillis())
        .committedOffset(controller.image().offset())
        .candidate(links.onHeartbeat(request).orElse(null))
        .build();
  }

  /// Applies the storage state that the heartbeat reports.
  private ErrorCode prepare(BrokerHeartbeatRequest request) throws InterruptedException {
    try {
      if (checkAheadOfMetadata(request)) {
        return ErrorCode.INVALID_REGISTRATION;
      }
      sessions.report(
          new ReportDirectories.Report(
              request.brokerId(),
              request.brokerEpoch(),
              DirectoryStatus.of(request.directoryStates())));
      return failDirectories(request);
    } catch (CommandFailedException e) {
      return e.error();
    }
  }

  /// A broker may be ahead of the committed image of this node, so the command decides.
  private boolean checkAheadOfMetadata(BrokerHeartbeatRequest request)
      throws CommandFailedException, InterruptedException {
    long offset = request.currentMetadataOffset();
    var stamps =
        new SeenStamps(request.brokerId(), request.brokerEpoch(), request.recordedStamps());
    return (offset > controller.image().offset()
            && controller.submit(new IsBeyondLog(offset), clock.deadlineIn(COMMIT_LIMIT)))
        || (stamps.areMissingIn(controller.image())
            && controller.submit(stamps, clock.deadlineIn(COMMIT_LIMIT)));
  }

  private ErrorCode failDirectories(BrokerHeartbeatRequest request)
      throws CommandFailedException, InterruptedException {
    boolean isNews =
        controller
            .image()
            .broker(request.brokerId())
            .filter(
                broker -> request.offlineLogDirs().stream().anyMatch(broker.logDirs()::contains))
            .isPresent();
    if (!isNews) {
      return ErrorCode.NONE;
    }
    return controller
        .submit(
            new FailDirectories(
                request.brokerId(), request.brokerEpoch(), request.offlineLogDirs()),
            clock.deadlineIn(COMMIT_LIMIT))
        .error();
  }
}
