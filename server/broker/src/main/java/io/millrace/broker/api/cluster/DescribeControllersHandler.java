package io.millrace.broker.api.cluster;

import io.millrace.broker.api.AuthorizedOperations;
import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.Broker;
import io.millrace.metadata.RegisteredController;
import io.millrace.metadata.log.Quorum;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeClusterRequest;
import io.millrace.protocol.message.DescribeClusterResponse;
import io.millrace.protocol.message.DescribeClusterResponse.DescribeClusterBroker;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Describes the cluster to clients of a controller listener: its id, and its controllers
/// (KIP-919). These are the registered controllers with an address at that listener, and the voters
/// of the quorum.
///
/// Versions: see [DescribeClusterHandler]; from 1 on the client has to ask for controllers.
public final class DescribeControllersHandler implements ApiHandler<DescribeClusterRequest> {
  private static final byte BROKERS = 1;
  private static final byte CONTROLLERS = 2;

  private final String clusterId;
  private final ClusterMetadata metadata;
  private final Supplier<Quorum.Description> quorum;

  public DescribeControllersHandler(
      String clusterId, ClusterMetadata metadata, Supplier<Quorum.Description> quorum) {
    this.clusterId = clusterId;
    this.metadata = metadata;
    this.quorum = quorum;
  }

  @Override
  public ApiKey api() {
    return ApiKey.DESCRIBE_CLUSTER;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(failed(error, null, version));
  }

  @Override
  public Reply handle(DescribeClusterRequest request, RequestContext context) {
    if (request.endpointType() == BROKERS) {
      return new Reply.Now(
          failed(
              ErrorCode.MISMATCHED_ENDPOINT_TYPE,
              "this is a controller's listener: it knows the addresses of controllers",
              context.version()));
    }
    if (request.endpointType() != CONTROLLERS) {
      return new Reply.Now(
          failed(
              ErrorCode.UNSUPPORTED_ENDPOINT_TYPE,
              "endpoint type " + request.endpointType() + " is neither 1 nor 2",
              context.version()));
    }
    Quorum.Description now = quorum.get();
    return new Reply.Now(
        DescribeClusterResponse.builder()
            .endpointType(CONTROLLERS)
            .clusterId(clusterId)
            .controllerId(now.leaderId())
            .brokers(controllers(now, context.listener()))
            .clusterAuthorizedOperations(
                AuthorizedOperations.onCluster(request.includeClusterAuthorizedOperations()))
            .build());
  }

  private List<DescribeClusterBroker> controllers(Quorum.Description now, String listener) {
    TreeMap<Integer, DescribeClusterBroker> found = new TreeMap<>();
    for (Quorum.Voter voter : now.voters()) {
      if (voter.port() >= 0 && voter.listener().equals(listener)) {
        found.put(voter.nodeId(), describe(voter.nodeId(), voter.host(), voter.port()));
      }
    }
    for (RegisteredController controller : metadata.committed().controllers().values()) {
      for (Broker.Endpoint endpoint : controller.endpoints()) {
        if (endpoint.listener().equals(listener)) {
          found.put(controller.id(), describe(controller.id(), endpoint.host(), endpoint.port()));
        }
      }
    }
    return List.copyOf(found.values());
  }

  private static DescribeClusterBroker describe(int id, String host, int port) {
    return DescribeClusterBroker.builder().brokerId(id).host(host).port(port).rack(null).build();
  }

  private static DescribeClusterResponse failed(
      ErrorCode error, @Nullable String message, short version) {
    return DescribeClusterResponse.builder()
        // Version 0 has no field for it.
        .endpointType(version == 0 ? BROKERS : CONTROLLERS)
        .errorCode(error.code())
        .errorMessage(message)
        .build();
  }
}
