package io.millrace.observe.telemetry;

import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.host.Host;
import io.millrace.listeners.metrics.MetricSource;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.listeners.route.Guard;
import io.millrace.listeners.route.Route;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.GetTelemetrySubscriptionsRequest;
import io.millrace.protocol.message.GetTelemetrySubscriptionsResponse;
import io.millrace.protocol.message.PushTelemetryRequest;
import io.millrace.protocol.message.PushTelemetryResponse;
import io.millrace.protocol.record.Compression;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.InvalidBatchException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Requests and receives client metrics (KIP-714).
public final class TelemetryHandlers {
  private static final Logger LOG = LoggerFactory.getLogger(TelemetryHandlers.class);

  /// The metrics of clients take at most the heap size divided by this.
  private static final int HEAP_SHARE = 32;

  private final Host host;
  private final ClusterMetadata metadata;
  private final int maxBytes;
  private final ClientMetrics received;

  /// @param maxBytes the maximum size of a push, also after decompression
  public TelemetryHandlers(Host host, ClusterMetadata metadata, int maxBytes) {
    this.host = host;
    this.metadata = metadata;
    this.maxBytes = maxBytes;
    this.received = new ClientMetrics(host.clock(), Runtime.getRuntime().maxMemory() / HEAP_SHARE);
  }

  /// Every client that may connect may also push its own metrics.
  public List<Route<?>> routes() {
    return List.of(
        new Route<>(new Subscriptions(), Guard.none()), new Route<>(new Push(), Guard.none()));
  }

  /// The metrics that clients have pushed.
  public MetricSource metrics() {
    return received;
  }

  private MetricSubscription subscription(Uuid client, RequestContext context) {
    return MetricSubscription.of(
        metadata.committed(),
        Map.of(
            "client_instance_id",
            client.toString(),
            "client_id",
            context.clientId(),
            "client_software_name",
            context.caller().connection().software().name(),
            "client_software_version",
            context.caller().connection().software().version(),
            "client_source_address",
            context.caller().address().host(),
            "client_source_port",
            Integer.toString(context.caller().address().port())));
  }

  private final class Subscriptions implements ApiHandler<GetTelemetrySubscriptionsRequest> {
    @Override
    public ApiKey api() {
      return ApiKey.GET_TELEMETRY_SUBSCRIPTIONS;
    }

    @Override
    public Reply handle(GetTelemetrySubscriptionsRequest request, RequestContext context) {
      Uuid client =
          request.clientInstanceId().isZero()
              ? new Uuid(host.entropy().nextLong(), host.entropy().nextLong())
              : request.clientInstanceId();
      MetricSubscription wanted = subscription(client, context);
      return new Reply.Now(
          GetTelemetrySubscriptionsResponse.builder()
              .clientInstanceId(client)
              .subscriptionId(wanted.id())
              .acceptedCompressionTypes(
                  List.of(
                      (byte) Compression.ZSTD.id(),
                      (byte) Compression.LZ4.id(),
                      (byte) Compression.GZIP.id(),
                      (byte) Compression.SNAPPY.id()))
              .pushIntervalMs(wanted.intervalMs())
              .telemetryMaxBytes(maxBytes)
              .deltaTemporality(false) // Prometheus wants counters since the start
              .requestedMetrics(wanted.metrics())
              .build());
    }
  }

  private final class Push implements ApiHandler<PushTelemetryRequest> {
    @Override
    public ApiKey api() {
      return ApiKey.PUSH_TELEMETRY;
    }

    @Override
    public Reply handle(PushTelemetryRequest request, RequestContext context) {
      return new Reply.Now(
          PushTelemetryResponse.builder().errorCode(take(request, context).code()).build());
    }

    private ErrorCode take(PushTelemetryRequest request, RequestContext context) {
      Uuid client = request.clientInstanceId();
      MetricSubscription wanted = subscription(client, context);
      Optional<Compression> compression = Compression.find(request.compressionType());
      if (request.terminating()) {
        received.forget(client);
        return ErrorCode.NONE;
      } else if (client.isZero() || wanted.metrics().isEmpty()) {
        return ErrorCode.INVALID_REQUEST;
      } else if (request.subscriptionId() != wanted.id()) {
        return ErrorCode.UNKNOWN_SUBSCRIPTION_ID;
      } else if (compression.isEmpty()) {
        return ErrorCode.UNSUPPORTED_COMPRESSION_TYPE;
      } else if (request.metrics().remaining() > maxBytes) {
        return ErrorCode.TELEMETRY_TOO_LARGE;
      } else if (received.isTooEarly(client, wanted.intervalMs())) {
        return ErrorCode.THROTTLING_QUOTA_EXCEEDED;
      }
      try {
        ByteBuffer metrics =
            compression.get().decompress(request.metrics(), DecompressionLimit.ofBytes(maxBytes));
        received.put(client, context.clientId(), PushedMetrics.read(metrics), wanted.intervalMs());
        return ErrorCode.NONE;
      } catch (InvalidBatchException e) {
        // Clients stop pushing after INVALID_RECORD, and push less after TELEMETRY_TOO_LARGE.
        return switch (e.errorCode()) {
          case MESSAGE_TOO_LARGE -> ErrorCode.TELEMETRY_TOO_LARGE;
          case UNSUPPORTED_COMPRESSION_TYPE -> ErrorCode.UNSUPPORTED_COMPRESSION_TYPE;
          default -> ErrorCode.INVALID_RECORD;
        };
      } catch (IllegalArgumentException e) {
        LOG.debug("The metrics of {} cannot be read: {}", context.clientId(), e.getMessage());
        return ErrorCode.INVALID_RECORD;
      }
    }
  }
}
