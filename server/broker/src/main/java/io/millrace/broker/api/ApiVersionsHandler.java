package io.millrace.broker.api;

import io.millrace.cluster.membership.FeatureLevels;
import io.millrace.cluster.membership.SupportedFeatures;
import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Caller;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ApiVersionsRequest;
import io.millrace.protocol.message.ApiVersionsResponse;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Announces the APIs of a listener with their versions, and the features of this node (KIP-35,
/// KIP-584). Clients send this request first, perhaps in a version that is unknown here.
///
/// Versions: 3 is the first flexible one and carries the client's name and version (KIP-511); 4
/// allows features that start at level 0; 5 names the cluster and node that the client expects
/// (KIP-1242).
public final class ApiVersionsHandler implements ApiHandler<ApiVersionsRequest> {
  private static final Pattern SOFTWARE =
      Pattern.compile("[a-zA-Z0-9](?:[a-zA-Z0-9\\-.]*[a-zA-Z0-9])?");

  private static final int ANY_NODE = -1;

  private final String clusterId;
  private final int nodeId;
  private final List<ApiKey> apis;
  private final ClusterMetadata metadata;

  /// `apis`: all APIs with a handler, including this one.
  private ApiVersionsHandler(
      String clusterId, int nodeId, List<ApiKey> apis, ClusterMetadata metadata) {
    this.clusterId = clusterId;
    this.nodeId = nodeId;
    this.apis = apis.stream().sorted(Comparator.comparingInt(ApiKey::id)).toList();
    this.metadata = metadata;
  }

  /// The handler that announces the other handlers of a listener.
  public static ApiVersionsHandler announcing(
      List<ApiHandler<?>> handlers, String clusterId, int nodeId, ClusterMetadata metadata) {
    List<ApiKey> apis = new ArrayList<>(List.of(ApiKey.API_VERSIONS));
    handlers.forEach(handler -> apis.add(handler.api()));
    return new ApiVersionsHandler(clusterId, nodeId, apis, metadata);
  }

  @Override
  public ApiKey api() {
    return ApiKey.API_VERSIONS;
  }

  /// Even on failure, the client learns the supported versions of ApiVersions.
  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(
        ApiVersionsResponse.builder()
            .errorCode(error.code())
            .apiKeys(List.of(versions(ApiKey.API_VERSIONS)))
            .build());
  }

  /// The client is newer than this broker. It retries with a version that it finds in the response
  /// (KIP-511).
  @Override
  public Optional<ApiMessage> unknownVersion() {
    return failure(ErrorCode.UNSUPPORTED_VERSION, (short) 0);
  }

  @Override
  public Reply handle(ApiVersionsRequest request, RequestContext context) {
    if (context.version() >= 3 && !isNamed(request)) {
      return new Reply.Now(
          ApiVersionsResponse.builder().errorCode(ErrorCode.INVALID_REQUEST.code()).build());
    }
    if (context.version() >= 5 && !isMeantForUs(request)) {
      return new Reply.Now(
          ApiVersionsResponse.builder().errorCode(ErrorCode.REBOOTSTRAP_REQUIRED.code()).build());
    }
    if (context.version() >= 3) {
      context
          .caller()
          .connection()
          .identify(
              new Caller.Software(request.clientSoftwareName(), request.clientSoftwareVersion()));
    }
    return new Reply.Now(announcement(context.version()));
  }

  private ApiVersionsResponse announcement(short version) {
    ClusterImage now = metadata.committed();
    boolean metricsAreWanted = now.settings().exist(ConfigResource.Type.CLIENT_METRICS);
    List<ApiVersionsResponse.ApiVersion> keys = new ArrayList<>();
    for (ApiKey api : apis) {
      if (metricsAreWanted || !isForMetrics(api)) {
        keys.add(versions(api));
      }
    }
    FeatureLevels levels = SupportedFeatures.levels(now);
    List<ApiVersionsResponse.SupportedFeatureKey> supported = new ArrayList<>();
    List<ApiVersionsResponse.FinalizedFeatureKey> finalized = new ArrayList<>();
    for (FeatureLevels.Feature feature : levels.features()) {
      if (feature.minSupported() == 0 && version < 4) {
        // Clients before version 4 treat a level of 0 as an error (KAFKA-17011).
        continue;
      }
      supported.add(
          ApiVersionsResponse.SupportedFeatureKey.builder()
              .name(feature.name())
              .minVersion(feature.minSupported())
              .maxVersion(feature.maxSupported())
              .build());
    }
    for (FeatureLevels.Feature feature : levels.features()) {
      if (feature.finalized() > 0) {
        finalized.add(
            ApiVersionsResponse.FinalizedFeatureKey.builder()
                .name(feature.name())
                .minVersionLevel(feature.finalized())
                .maxVersionLevel(feature.finalized())
                .build());
      }
    }
    return ApiVersionsResponse.builder()
        .apiKeys(keys)
        .supportedFeatures(supported)
        .finalizedFeatures(finalized)
        .finalizedFeaturesEpoch(levels.epoch())
        .build();
  }

  /// Clients request their metric subscriptions as soon as these APIs are announced, and librdkafka
  /// logs a line about it.
  private static boolean isForMetrics(ApiKey api) {
    return api == ApiKey.GET_TELEMETRY_SUBSCRIPTIONS || api == ApiKey.PUSH_TELEMETRY;
  }

  private static boolean isNamed(ApiVersionsRequest request) {
    return SOFTWARE.matcher(request.clientSoftwareName()).matches()
        && SOFTWARE.matcher(request.clientSoftwareVersion()).matches();
  }

  private boolean isMeantForUs(ApiVersionsRequest request) {
    return (request.clusterId() == null || request.clusterId().equals(clusterId))
        && (request.nodeId() == ANY_NODE || request.nodeId() == nodeId);
  }

  private static ApiVersionsResponse.ApiVersion versions(ApiKey api) {
    // librdkafka before 2.6 disables compression unless Produce starts at version 0, yet never
    // sends those old versions (KAFKA-18659).
    short lowest = api == ApiKey.PRODUCE ? 0 : api.lowestVersion();
    return ApiVersionsResponse.ApiVersion.builder()
        .apiKey(api.id())
        .minVersion(lowest)
        .maxVersion(api.highestStableVersion())
        .build();
  }
}
