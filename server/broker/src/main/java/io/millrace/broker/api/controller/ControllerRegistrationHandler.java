package io.millrace.broker.api.controller;

import io.millrace.broker.api.ControllerReply;
import io.millrace.host.Clock;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.Broker;
import io.millrace.metadata.FeatureRange;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.node.RegisterController;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ControllerRegistrationRequest;
import io.millrace.protocol.message.ControllerRegistrationResponse;
import io.millrace.protocol.message.ErrorCode;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Registers a controller with its addresses and the features that it supports (KIP-919).
public final class ControllerRegistrationHandler
    implements ApiHandler<ControllerRegistrationRequest> {
  private static final Logger LOG = LoggerFactory.getLogger(ControllerRegistrationHandler.class);

  private final ControllerReply replies;

  /// The process of each controller that was last warned of. It tries again every second.
  private final Map<Integer, Uuid> refused = new ConcurrentHashMap<>();

  public ControllerRegistrationHandler(ControllerRuntime controller, Clock clock) {
    this.replies = new ControllerReply(controller, clock);
  }

  @Override
  public ApiKey api() {
    return ApiKey.CONTROLLER_REGISTRATION;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(response(new Outcome(error, error.message())));
  }

  @Override
  public Reply handle(ControllerRegistrationRequest request, RequestContext context) {
    TreeMap<String, FeatureRange> features = new TreeMap<>();
    request
        .features()
        .forEach(
            each ->
                features.put(
                    each.name(),
                    new FeatureRange(each.minSupportedVersion(), each.maxSupportedVersion())));
    return replies.propose(
        new RegisterController(
            request.controllerId(),
            request.incarnationId(),
            request.listeners().stream()
                .map(
                    each ->
                        new Broker.Endpoint(
                            each.name(), each.host(), each.port(), each.securityProtocol()))
                .toList(),
            Collections.unmodifiableSortedMap(features)),
        ControllerReply.DEFAULT_TIMEOUT_MS,
        outcome -> decided(request, outcome),
        ControllerRegistrationHandler::response);
  }

  private ApiMessage decided(ControllerRegistrationRequest request, Outcome outcome) {
    Uuid process = request.incarnationId();
    if (!outcome.isDone() && !process.equals(refused.put(request.controllerId(), process))) {
      LOG.warn("Controller {} is not registered: {}", request.controllerId(), outcome.message());
    }
    return response(outcome);
  }

  private static ApiMessage response(Outcome outcome) {
    return ControllerRegistrationResponse.builder()
        .errorCode(outcome.error().code())
        .errorMessage(outcome.isDone() ? null : outcome.message())
        .build();
  }
}
