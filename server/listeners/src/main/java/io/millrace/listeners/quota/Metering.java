package io.millrace.listeners.quota;

import io.millrace.config.TopicDefaults;
import io.millrace.host.Clock;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Caller;
import io.millrace.listeners.request.RequestContext;
import io.millrace.listeners.request.Usage;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import java.util.concurrent.atomic.AtomicLong;

/// Applies the quotas of clients to the requests of a listener.
public final class Metering implements Usage.Source {
  private final ClientQuotas quotas;
  private final Clock clock;
  private final Mutations mutations;

  /// The size of the requests that wait for a quota.
  private final AtomicLong waitingBytes = new AtomicLong();

  public Metering(ClientQuotas quotas, CommittedMetadata metadata, Clock clock) {
    this(quotas, metadata, clock, new TopicDefaults(true, -1, (short) -1));
  }

  public Metering(
      ClientQuotas quotas, CommittedMetadata metadata, Clock clock, TopicDefaults defaults) {
    this.quotas = quotas;
    this.clock = clock;
    this.mutations = new Mutations(metadata, defaults);
  }

  @Override
  public Usage begin(ApiKey api, short version, String clientId, Caller caller, boolean isFirst) {
    // Authentication is never throttled, and the user is unknown until it is done.
    boolean isLogin = api == ApiKey.SASL_HANDSHAKE || api == ApiKey.SASL_AUTHENTICATE;
    if (quotas.areNone() || isLogin || !caller.authentication().isOpen()) {
      return Usage.UNLIMITED;
    }
    // Brokers begin their connections with it, too, and may be the same user as the clients.
    boolean mayPause = !isFirst || api != ApiKey.API_VERSIONS;
    return new MeteredRequest(
        quotas,
        clock,
        waitingBytes,
        new RequestContext(version, clientId, caller),
        caller.principal(),
        mayPause);
  }

  /// Wraps a handler with the quota checks that apply after authorization.
  public <Q extends ApiMessage> ApiHandler<?> over(ApiHandler<Q> handler) {
    return switch (handler.api()) {
      case CREATE_TOPICS, CREATE_PARTITIONS, DELETE_TOPICS ->
          new MutationLimit<>(handler, quotas, mutations);
      case METADATA -> new AutoCreationLimit(cast(handler), quotas, mutations);
      case ALTER_CLIENT_QUOTAS -> new KnownHosts(cast(handler), quotas.addresses());
      default -> handler;
    };
  }

  @SuppressWarnings("unchecked") // the requests of an API are of one class
  private static <Q extends ApiMessage> ApiHandler<Q> cast(ApiHandler<?> handler) {
    return (ApiHandler<Q>) handler;
  }
}
