package io.millrace.client.internal.telemetry;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.Node;
import io.millrace.client.observe.ClientEvent;
import io.millrace.connection.UnsupportedApiException;
import io.millrace.connection.VersionedRequest;
import io.millrace.host.Net;
import io.millrace.host.StopSignal;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.GetTelemetrySubscriptionsRequest;
import io.millrace.protocol.message.GetTelemetrySubscriptionsResponse;
import io.millrace.protocol.message.PushTelemetryRequest;
import io.millrace.protocol.message.PushTelemetryResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Fetches the cluster's metrics subscription, and pushes the requested metrics at its interval
/// (KIP-714).
public final class MetricsPush implements AutoCloseable {
  private static final String SUBJECT = "pushing metrics";

  /// Applications that exit sooner have nothing to report, so they skip the request.
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(2);

  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(30);
  private static final Duration MIN_INTERVAL = Duration.ofMillis(100);

  /// How long closing the client waits for the last push.
  private static final Duration LAST_PUSH_TIMEOUT = Duration.ofSeconds(1);

  private final Cluster cluster;
  private final OtlpMetrics metrics;
  private final StopSignal stop;
  private final StopSignal ended;

  /// Whether the cluster currently requests metrics.
  private volatile boolean isPushing;

  // Accessed only by the push task.
  private Uuid instanceId = Uuid.ZERO;
  private @Nullable GetTelemetrySubscriptionsResponse subscription;
  private Net.@Nullable Endpoint node;

  public MetricsPush(Cluster cluster) {
    this.cluster = cluster;
    this.metrics = new OtlpMetrics(cluster.host().clock().wallMs());
    this.stop = new StopSignal(cluster.host().clock());
    this.ended = new StopSignal(cluster.host().clock());
    cluster.host().tasks().start("metrics push", this::run);
  }

  private void run() throws InterruptedException {
    try {
      Duration pause = FIRST_PAUSE;
      boolean isLast = false;
      while (!isLast) {
        isLast = stop.await(pause);
        try {
          pause = isPushing ? push(isLast) : isLast ? pause : subscribe();
        } catch (UnsupportedApiException e) {
          // Apache Kafka offers these APIs only if it has a plugin for the metrics.
          return;
        } catch (IOException e) {
          // Report quietly: the application's own requests already report an unreachable cluster.
          cluster
              .observation()
              .events()
              .reportQuietly(ClientEvent.Kind.RETRYING, SUBJECT, String.valueOf(e.getMessage()), e);
          isPushing = false;
          node = null;
          pause = PAUSE_AFTER_FAILURE;
        }
      }
    } finally {
      ended.give();
    }
  }

  /// Returns the delay until the next step.
  private Duration subscribe() throws IOException {
    GetTelemetrySubscriptionsResponse response =
        (GetTelemetrySubscriptionsResponse)
            call(
                ApiKey.GET_TELEMETRY_SUBSCRIPTIONS,
                GetTelemetrySubscriptionsRequest.builder().clientInstanceId(instanceId).build());
    check(response.errorCode());
    instanceId = response.clientInstanceId().isZero() ? instanceId : response.clientInstanceId();
    subscription = response;
    isPushing = !response.requestedMetrics().isEmpty();
    // Add jitter to the first push, so that clients that start together do not push together.
    Duration interval = interval(response);
    return isPushing
        ? interval.multipliedBy(50 + cluster.host().entropy().nextInt(100)).dividedBy(100)
        : interval;
  }

  private Duration push(boolean isLast) throws IOException {
    GetTelemetrySubscriptionsResponse wanted = Objects.requireNonNull(subscription);
    byte[] encoded =
        metrics.encode(
            cluster.observation().metrics(),
            wanted.requestedMetrics(),
            wanted.deltaTemporality(),
            cluster.host().clock().wallMs());
    PushTelemetryRequest request =
        PushTelemetryRequest.builder()
            .clientInstanceId(instanceId)
            .subscriptionId(wanted.subscriptionId())
            .terminating(isLast)
            .metrics(ByteBuffer.wrap(encoded))
            .build();
    short error = ((PushTelemetryResponse) call(ApiKey.PUSH_TELEMETRY, request)).errorCode();
    if (error == ErrorCode.UNKNOWN_SUBSCRIPTION_ID.code()) {
      isPushing = false;
      return MIN_INTERVAL;
    }
    check(error);
    metrics.noteAccepted();
    return interval(wanted);
  }

  private static Duration interval(GetTelemetrySubscriptionsResponse response) {
    return Duration.ofMillis(Math.max(MIN_INTERVAL.toMillis(), response.pushIntervalMs()));
  }

  private static void check(short errorCode) throws IOException {
    if (errorCode != ErrorCode.NONE.code()) {
      throw new IOException("the cluster returned " + ErrorCode.forCode(errorCode));
    }
  }

  /// Sticks to one broker, which knows the subscription.
  private ApiMessage call(ApiKey api, ApiMessage request) throws IOException {
    Net.Endpoint to = node;
    if (to == null) {
      List<Node> nodes = List.copyOf(cluster.metadata().view().nodes().values());
      if (nodes.isEmpty()) {
        throw new IOException("no node is known yet");
      }
      to = nodes.get(cluster.host().entropy().nextInt(nodes.size())).endpoint();
      node = to;
    }
    return cluster.once(to, VersionedRequest.of(api, 0, request));
  }

  /// Sends a final push if the cluster requests metrics.
  @Override
  public void close() {
    stop.give();
    try {
      boolean unused = isPushing && ended.await(LAST_PUSH_TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
