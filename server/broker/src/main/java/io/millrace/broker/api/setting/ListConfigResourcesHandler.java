package io.millrace.broker.api.setting;

import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ListConfigResourcesRequest;
import io.millrace.protocol.message.ListConfigResourcesResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/// Lists the resources with settings. Topics and brokers are listed even if they have none.
///
/// Versions: 0 lists client metrics subscriptions (KIP-714); 1 lists the requested kinds of
/// resource, all if none is named (KIP-1142).
public final class ListConfigResourcesHandler implements ApiHandler<ListConfigResourcesRequest> {
  private final ClusterMetadata metadata;

  public ListConfigResourcesHandler(ClusterMetadata metadata) {
    this.metadata = metadata;
  }

  @Override
  public ApiKey api() {
    return ApiKey.LIST_CONFIG_RESOURCES;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(ListConfigResourcesResponse.builder().errorCode(error.code()).build());
  }

  @Override
  public Reply handle(ListConfigResourcesRequest request, RequestContext context) {
    TreeSet<ConfigResource.Type> types = new TreeSet<>();
    if (context.version() == 0) {
      types.add(ConfigResource.Type.CLIENT_METRICS);
    } else if (request.resourceTypes().isEmpty()) {
      types.addAll(List.of(ConfigResource.Type.values()));
    }
    for (byte id : request.resourceTypes()) {
      if (!ConfigResource.Type.isKnown(id)) {
        return new Reply.Now(
            ListConfigResourcesResponse.builder()
                .errorCode(ErrorCode.UNSUPPORTED_VERSION.code())
                .build());
      }
      types.add(ConfigResource.Type.forId(id));
    }
    List<ListConfigResourcesResponse.ConfigResource> found = new ArrayList<>();
    for (ConfigResource.Type type : types) {
      for (String name : names(metadata.committed(), type)) {
        found.add(
            ListConfigResourcesResponse.ConfigResource.builder()
                .resourceName(name)
                .resourceType(type.id())
                .build());
      }
    }
    return new Reply.Now(ListConfigResourcesResponse.builder().configResources(found).build());
  }

  private static List<String> names(ClusterImage now, ConfigResource.Type type) {
    return switch (type) {
      case TOPIC -> List.copyOf(now.topics().names());
      case BROKER, BROKER_LOGGER ->
          now.brokers().keySet().stream().map(id -> Integer.toString(id)).toList();
      case CLIENT_METRICS, GROUP ->
          now.settings().byResource().keySet().stream()
              .filter(resource -> resource.type() == type)
              .map(ConfigResource::name)
              .toList();
    };
  }
}
