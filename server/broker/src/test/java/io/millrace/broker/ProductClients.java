package io.millrace.broker;

import io.millrace.broker.ClientWire.Tap;
import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.client.error.ClientException;
import io.millrace.host.Net;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ApiVersionsResponse;
import io.millrace.protocol.message.ConsumerGroupHeartbeatRequest;
import io.millrace.protocol.message.JoinGroupRequest;
import io.millrace.simulator.SimulatedHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Connects Millrace's own client on a simulated host. [FetchAudit] taps every such client.
public final class ProductClients {
  /// Hides KIP-848, so that the client joins groups by the classic protocol, cooperatively.
  public static final Tap CLASSIC_GROUPS = without("group.version");

  /// Also makes the coordinator refuse the cooperative assignor, so that the client joins eagerly.
  static final Tap EAGER_GROUPS =
      exchange -> {
        CLASSIC_GROUPS.sending(exchange);
        if (exchange.request() instanceof JoinGroupRequest join
            && join.protocols().getFirst().name().equals("cooperative-sticky")) {
          exchange.changeRequest(join.toBuilder().protocols(List.of()).build());
        }
      };

  /// Asks for the coordinator's range assignor (KIP-848), for which the client has no setting.
  static final Tap RANGE_ASSIGNOR =
      exchange -> {
        if (exchange.request() instanceof ConsumerGroupHeartbeatRequest beat
            && beat.subscribedTopicNames() != null) {
          exchange.changeRequest(beat.toBuilder().serverAssignor("range").build());
        }
      };

  /// Hides KIP-890, so that the client adds partitions itself and keeps its epoch.
  public static final Tap TRANSACTIONS_V1 = without("transaction.version");

  /// Lets the client use the newest protocols.
  public static final Tap NEWEST = _ -> {};

  private final String bootstrap;

  public ProductClients(List<Net.Endpoint> nodes) {
    this.bootstrap = nodes.stream().map(String::valueOf).collect(Collectors.joining(","));
  }

  /// A client that reads only committed records.
  public Client connect(SimulatedHost host, Tap... taps) {
    return connect(host, true, taps);
  }

  public Client connect(SimulatedHost host, boolean readsCommitted, Tap... taps) {
    return connect(host, settings(host, readsCommitted), taps);
  }

  /// A client that reads only committed records, and creates no topic by using it.
  public Client connectToExisting(SimulatedHost host, Tap... taps) {
    return Client.on(
        host.with(new ClientWire(host, List.of(taps))), settings(host, true).createTopics(false));
  }

  private static Client connect(SimulatedHost host, ClientSettings settings, Tap... taps) {
    List<Tap> all = new ArrayList<>(List.of(taps));
    all.add(new FetchAudit());
    return Client.on(host.with(new ClientWire(host, all)), settings);
  }

  /// The timeouts are short, because a run lasts some seconds.
  private ClientSettings settings(SimulatedHost host, boolean readsCommitted) {
    return ClientSettings.of(bootstrap)
        .clientId(host.name())
        .logEvents(false)
        .committedOnly(readsCommitted)
        .requestTimeout(Duration.ofMillis(1_500))
        .deliveryTimeout(Duration.ofSeconds(8));
  }

  /// Repeats a call until it does not time out.
  static <T> T patiently(Supplier<T> call) {
    while (true) {
      try {
        return call.get();
      } catch (ClientException.TimedOut e) {
        // The limits of the run end a wait that is too long.
      }
    }
  }

  private static Tap without(String feature) {
    return exchange -> {
      if (exchange.api() == ApiKey.API_VERSIONS) {
        exchange.changeAnswer(ApiVersionsResponse.class, answer -> without(feature, answer));
      }
    };
  }

  private static ApiVersionsResponse without(String feature, ApiVersionsResponse answer) {
    var others = answer.finalizedFeatures().stream().filter(each -> !each.name().equals(feature));
    return answer.toBuilder().finalizedFeatures(others.toList()).build();
  }
}
