package io.millrace.broker.api.cluster;

import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ListPartitionReassignmentsRequest;
import io.millrace.protocol.message.ListPartitionReassignmentsRequest.ListPartitionReassignmentsTopics;
import io.millrace.protocol.message.ListPartitionReassignmentsResponse;
import io.millrace.protocol.message.ListPartitionReassignmentsResponse.OngoingPartitionReassignment;
import io.millrace.protocol.message.ListPartitionReassignmentsResponse.OngoingTopicReassignment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Lists the partition reassignments in progress (KIP-455).
public final class ListPartitionReassignmentsHandler
    implements ApiHandler<ListPartitionReassignmentsRequest> {
  private final ControllerRuntime controller;

  public ListPartitionReassignmentsHandler(ControllerRuntime controller) {
    this.controller = controller;
  }

  @Override
  public ApiKey api() {
    return ApiKey.LIST_PARTITION_REASSIGNMENTS;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(failed(error));
  }

  @Override
  public Reply handle(ListPartitionReassignmentsRequest request, RequestContext context) {
    if (!controller.isLeading()) {
      return new Reply.Now(failed(ErrorCode.NOT_CONTROLLER));
    }
    ClusterImage image = controller.image();
    List<OngoingTopicReassignment> topics = new ArrayList<>();
    List<ListPartitionReassignmentsTopics> asked = request.topics();
    if (asked == null) {
      for (Topic topic : image.topics().all()) {
        add(topic, List.copyOf(topic.partitions().keySet()), topics);
      }
    } else {
      for (ListPartitionReassignmentsTopics each : asked) {
        image.topic(each.name()).ifPresent(topic -> add(topic, each.partitionIndexes(), topics));
      }
    }
    return new Reply.Now(
        ListPartitionReassignmentsResponse.builder().errorMessage(null).topics(topics).build());
  }

  private static void add(
      Topic topic, List<Integer> indexes, List<OngoingTopicReassignment> topics) {
    List<OngoingPartitionReassignment> partitions = new ArrayList<>();
    for (int index : indexes) {
      Partition partition = topic.partition(index);
      if (partition != null && partition.isReassigning()) {
        partitions.add(
            OngoingPartitionReassignment.builder()
                .partitionIndex(index)
                .replicas(partition.replicas())
                .addingReplicas(partition.adding())
                .removingReplicas(partition.removing())
                .build());
      }
    }
    if (!partitions.isEmpty()) {
      topics.add(
          OngoingTopicReassignment.builder().name(topic.name()).partitions(partitions).build());
    }
  }

  private static ApiMessage failed(ErrorCode error) {
    return ListPartitionReassignmentsResponse.builder()
        .errorCode(error.code())
        .errorMessage(error.message())
        .build();
  }
}
