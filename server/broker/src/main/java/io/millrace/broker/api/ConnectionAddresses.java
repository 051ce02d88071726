package io.millrace.broker.api;

import io.millrace.config.BrokerConfig;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Caller;
import io.millrace.listeners.request.HandlerDecorator;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeClusterResponse;
import io.millrace.protocol.message.FindCoordinatorResponse;
import io.millrace.protocol.message.MetadataResponse;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells each client of a single node an address that works for it (`advertised.per.connection`).
///
/// In a container no one address serves all: `localhost` fails from other containers, and the
/// container's address fails from the host on most systems. Published ports arrive from a gateway,
/// so those clients are told `localhost`. The others are told the address that they have reached.

public final class ConnectionAddresses {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionAddresses.class);
  private static final String LOCALHOST = "localhost";

  private final boolean isEnabled;
  private final List<String> gateways;
  private final AtomicBoolean isExplained = new AtomicBoolean();

  public ConnectionAddresses(BrokerConfig config) {
    this.isEnabled = config.settings().get(BrokerKeys.ADVERTISED_PER_CONNECTION);
    this.gateways = config.settings().get(BrokerKeys.ADVERTISED_PER_CONNECTION_GATEWAYS);
  }

  public <R extends ApiMessage> ApiHandler<R> over(ApiHandler<R> handler) {
    ApiKey api = handler.api();
    if (!isEnabled
        || (api != ApiKey.METADATA
            && api != ApiKey.FIND_COORDINATOR
            && api != ApiKey.DESCRIBE_CLUSTER)) {
      return handler;
    }
    return new HandlerDecorator<R>() {
      @Override
      public ApiHandler<R> handler() {
        return handler;
      }

      @Override
      public Reply handle(R request, RequestContext context)
          throws IOException, InterruptedException {
        Optional<String> host = hostFor(context.caller());
        return handler
            .handle(request, context)
            .map(response -> host.isEmpty() ? response : at(host.get(), response));
      }
    };
  }

  private Optional<String> hostFor(Caller caller) {
    String peer = caller.address().host();
    if (!gateways.contains(peer)) {
      // Rootless engines forward published ports from the container's own address.
      return caller
          .connection()
          .localAddress()
          .map(local -> local.equals(peer) ? LOCALHOST : local);
    }
    if (!isExplained.getAndSet(true)) {
      LOG.info(
          "Clients that come through a published port are told to use localhost and this listener's port. If the port is published under another number, or clients run on another machine, set advertised.listeners");
    }
    return Optional.of(LOCALHOST);
  }

  private static ApiMessage at(String host, ApiMessage response) {
    return switch (response) {
      case MetadataResponse metadata ->
          metadata.toBuilder()
              .brokers(
                  metadata.brokers().stream()
                      .map(each -> each.toBuilder().host(host).build())
                      .toList())
              .build();
      case DescribeClusterResponse cluster ->
          cluster.toBuilder()
              .brokers(
                  cluster.brokers().stream()
                      .map(each -> each.toBuilder().host(host).build())
                      .toList())
              .build();
      case FindCoordinatorResponse found ->
          found.toBuilder()
              .host(found.host().isEmpty() ? "" : host)
              .coordinators(
                  found.coordinators().stream()
                      .map(
                          each ->
                              each.host().isEmpty() ? each : each.toBuilder().host(host).build())
                      .toList())
              .build();
      default -> response;
    };
  }
}
