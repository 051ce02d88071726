package io.millrace.broker.api.group;

import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.cluster.topics.StateTopics;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.CoordinatorException;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FindCoordinatorRequest;
import io.millrace.protocol.message.FindCoordinatorResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Finds the broker that coordinates a group, a transactional id or a share partition: the leader
/// of the internal topic's partition for that key. Creates the topic when it is first needed.
///
/// Versions: 1 adds transactional ids; 3 is the first flexible one; 4 asks for several keys
/// (KIP-699); 5 adds TRANSACTION_ABORTABLE; 6 adds share partitions (KIP-932).
public final class FindCoordinatorHandler implements ApiHandler<FindCoordinatorRequest> {

  private static final short FIRST_VERSION_WITH_SHARES = 6;
  private static final short FIRST_VERSION_WITH_KEYS = 4;

  private final ClusterMetadata metadata;
  private final StateTopics topics;
  private final Map<CoordinatorType, Coordinator<?>> coordinators;

  public FindCoordinatorHandler(
      ClusterMetadata metadata,
      StateTopics topics,
      Map<CoordinatorType, Coordinator<?>> coordinators) {
    this.metadata = metadata;
    this.topics = topics;
    this.coordinators = coordinators;
  }

  @Override
  public ApiKey api() {
    return ApiKey.FIND_COORDINATOR;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    FindCoordinatorResponse.Coordinator failed = failed("", error, error.message());
    return Optional.of(
        version < FIRST_VERSION_WITH_KEYS
            ? single(failed)
            : FindCoordinatorResponse.builder().coordinators(List.of(failed)).build());
  }

  @Override
  public Reply handle(FindCoordinatorRequest request, RequestContext context)
      throws InterruptedException {
    if (context.version() < FIRST_VERSION_WITH_KEYS) {
      return new Reply.Now(single(find(request.key(), request.keyType(), context)));
    }
    List<FindCoordinatorResponse.Coordinator> found = new ArrayList<>();
    for (String key : request.coordinatorKeys()) {
      found.add(find(key, request.keyType(), context));
    }
    return new Reply.Now(FindCoordinatorResponse.builder().coordinators(found).build());
  }

  private FindCoordinatorResponse.Coordinator find(String key, byte id, RequestContext context)
      throws InterruptedException {
    CoordinatorType type = CoordinatorType.forId(id).orElse(null);
    Coordinator<?> coordinator = type == null ? null : coordinators.get(type);
    if (coordinator == null
        || (type == CoordinatorType.SHARE && context.version() < FIRST_VERSION_WITH_SHARES)) {
      return failed(key, ErrorCode.INVALID_REQUEST, "there are no coordinators of type " + id);
    }
    if (type == CoordinatorType.SHARE && SharePartitionKey.parse(key).isEmpty()) {
      return failed(
          key, ErrorCode.INVALID_REQUEST, "the key must have the form group:topicId:partition");
    }
    if (key.isEmpty() && type == CoordinatorType.TRANSACTION) {
      return failed(key, ErrorCode.INVALID_REQUEST, "a transactional id must not be empty");
    }
    if (!topics.ensure(coordinator.topic())) {
      return failed(key, ErrorCode.COORDINATOR_NOT_AVAILABLE, "there is no " + coordinator.topic());
    }
    try {
      int index = coordinator.partitionFor(key);
      ClusterImage now = metadata.committed();
      return now.partition(new TopicPartition(coordinator.topic(), index))
          .map(Partition::leader)
          .flatMap(leader -> Optional.ofNullable(now.brokers().get(leader)))
          .filter(broker -> !broker.fenced())
          .flatMap(broker -> addressOf(broker, key, context))
          .orElseGet(
              () ->
                  failed(key, ErrorCode.COORDINATOR_NOT_AVAILABLE, "its partition has no leader"));
    } catch (CoordinatorException e) {
      return failed(key, e.error(), String.valueOf(e.getMessage()));
    }
  }

  private static Optional<FindCoordinatorResponse.Coordinator> addressOf(
      Broker broker, String key, RequestContext context) {
    return broker
        .endpoint(context.listener())
        .map(
            endpoint ->
                FindCoordinatorResponse.Coordinator.builder()
                    .key(key)
                    .nodeId(broker.id())
                    .host(endpoint.host())
                    .port(endpoint.port())
                    .build());
  }

  private static FindCoordinatorResponse.Coordinator failed(
      String key, ErrorCode error, String message) {
    return FindCoordinatorResponse.Coordinator.builder()
        .key(key)
        .nodeId(-1)
        .host("")
        .port(-1)
        .errorCode(error.code())
        .errorMessage(message)
        .build();
  }

  /// In these versions Kafka's brokers send the message "NONE" on success, and clients print it.
  private static FindCoordinatorResponse single(FindCoordinatorResponse.Coordinator found) {
    boolean isFound = found.errorCode() == ErrorCode.NONE.code();
    return FindCoordinatorResponse.builder()
        .nodeId(found.nodeId())
        .host(found.host())
        .port(found.port())
        .errorCode(found.errorCode())
        .errorMessage(isFound ? ErrorCode.NONE.name() : found.errorMessage())
        .build();
  }
}
