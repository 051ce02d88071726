package io.millrace.broker.api.controller;

import io.millrace.host.Clock;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.Broker;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.FeatureRange;
import io.millrace.metadata.controller.BrokerSessions;
import io.millrace.metadata.controller.node.RegisterBroker;
import io.millrace.metadata.controller.node.StorageProof;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.BrokerRegistrationRequest;
import io.millrace.protocol.message.BrokerRegistrationResponse;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Registers a broker (KIP-631). It is fenced until its heartbeats say that it has caught up with
/// the metadata.
///
/// Versions: 1 is about migration from ZooKeeper, which does not exist here; 2 names the log
/// directories (KIP-858); 3 the epoch before a clean shutdown (KIP-966); 4 allows features that
/// start at level 0.
public final class BrokerRegistrationHandler implements ApiHandler<BrokerRegistrationRequest> {
  private static final Logger LOG = LoggerFactory.getLogger(BrokerRegistrationHandler.class);

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final String clusterId;
  private final BrokerSessions sessions;
  private final Clock clock;

  public BrokerRegistrationHandler(String clusterId, BrokerSessions sessions, Clock clock) {
    this.clusterId = clusterId;
    this.sessions = sessions;
    this.clock = clock;
  }

  @Override
  public ApiKey api() {
    return ApiKey.BROKER_REGISTRATION;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(failed(error));
  }

  @Override
  public Reply handle(BrokerRegistrationRequest request, RequestContext context) {
    if (!request.clusterId().equals(clusterId)) {
      LOG.warn(
          "Broker {} belongs to cluster {}, not to {}: correct where it looks for controllers",
          request.brokerId(),
          request.clusterId(),
          clusterId);
      return new Reply.Now(failed(ErrorCode.INCONSISTENT_CLUSTER_ID));
    }
    RegisterBroker command = command(request);
    return new Reply.Later(() -> register(command));
  }

  private ApiMessage register(RegisterBroker command) throws InterruptedException {
    try {
      RegisterBroker.Registration answer = sessions.register(command, clock.deadlineIn(TIMEOUT));
      if (!answer.outcome().isDone()) {
        ErrorCode error = answer.outcome().error();
        if (error != ErrorCode.DUPLICATE_BROKER_REGISTRATION) { // that broker retries and logs it
          LOG.warn(
              "Broker {} is not registered: {}", command.brokerId(), answer.outcome().message());
        }
        return failed(error);
      }
      String wentBack =
          answer.rolledBack().stream().map(Uuid::toString).collect(Collectors.joining(" "));
      if (!wentBack.isEmpty()) {
        LOG.warn(
            "Broker {} has an older copy of its log directories {}. Its replicas there are not"
                + " eligible to lead until they have caught up",
            command.brokerId(),
            wentBack);
      }
      return BrokerRegistrationResponse.builder()
          .brokerEpoch(answer.brokerEpoch())
          .wentBack(wentBack)
          .build();
    } catch (CommandFailedException e) {
      return failed(e.error());
    }
  }

  private static RegisterBroker command(BrokerRegistrationRequest request) {
    return new RegisterBroker(
        request.brokerId(),
        request.incarnationId(),
        request.listeners().stream()
            .map(
                each ->
                    new Broker.Endpoint(
                        each.name(), each.host(), each.port(), each.securityProtocol()))
            .toList(),
        Optional.ofNullable(request.rack()),
        request.logDirs(),
        features(request),
        StorageProof.of(request));
  }

  private static SortedMap<String, FeatureRange> features(BrokerRegistrationRequest request) {
    TreeMap<String, FeatureRange> features = new TreeMap<>();
    request
        .features()
        .forEach(
            each ->
                features.put(
                    each.name(),
                    new FeatureRange(each.minSupportedVersion(), each.maxSupportedVersion())));
    return Collections.unmodifiableSortedMap(features);
  }

  private static ApiMessage failed(ErrorCode error) {
    return BrokerRegistrationResponse.builder().errorCode(error.code()).build();
  }
}
