package io.millrace.broker.quota;

import io.millrace.broker.request.ApiHandler;
import io.millrace.host.Clock;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.protocol.ApiMessage;

/// Puts what measures clients before handlers.
public record Metering(ClientQuotas quotas, CommittedMetadata metadata, Clock clock) {
  public <Q extends ApiMessage> ApiHandler<?> over(ApiHandler<Q> handler) {
    return switch (handler.api()) {
      // Nobody is kept from logging in.
      case API_VERSIONS, SASL_HANDSHAKE, SASL_AUTHENTICATE -> handler;
      // Coordinators end transactions with these, and a quota for all users would hold them up.
      case WRITE_TXN_MARKERS -> handler;
      case CREATE_TOPICS, CREATE_PARTITIONS, DELETE_TOPICS ->
          new MeteredHandler<>(new MutationLimit<>(handler, quotas, metadata), quotas, clock);
      default -> new MeteredHandler<>(handler, quotas, clock);
    };
  }
}
