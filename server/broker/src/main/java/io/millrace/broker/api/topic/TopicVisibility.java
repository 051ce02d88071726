package io.millrace.broker.api.topic;

import io.millrace.broker.api.ForwardedToController;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topic;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.CreatePartitionsRequest;
import io.millrace.protocol.message.CreatePartitionsRequest.CreatePartitionsTopic;
import io.millrace.protocol.message.CreatePartitionsResponse;
import io.millrace.protocol.message.CreatePartitionsResponse.CreatePartitionsTopicResult;
import io.millrace.protocol.message.CreateTopicsRequest;
import io.millrace.protocol.message.CreateTopicsResponse;
import io.millrace.protocol.message.DeleteTopicsRequest;
import io.millrace.protocol.message.DeleteTopicsResponse;
import io.millrace.protocol.message.DeleteTopicsResponse.DeletableTopicResult;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.Optional;

/// Tests whether a broker's metadata reflect the topic change that a response reports.
final class TopicVisibility {
  private TopicVisibility() {}

  static boolean isCreated(ClusterImage image, CreateTopicsRequest request, ApiMessage response) {
    return request.validateOnly()
        || !(response instanceof CreateTopicsResponse created)
        || created.topics().stream()
            .filter(topic -> isDone(topic.errorCode()))
            .allMatch(topic -> image.topic(topic.name()).isPresent());
  }

  static final class Deleted implements ForwardedToController.Visibility<DeleteTopicsRequest> {
    @Override
    public boolean isShown(ClusterImage image, DeleteTopicsRequest request, ApiMessage response) {
      return !(response instanceof DeleteTopicsResponse deleted)
          || deleted.responses().stream()
              .filter(topic -> isDone(topic.errorCode()))
              .allMatch(topic -> find(image, topic).isEmpty());
    }

    /// A topic that has gone since the request arrived is deleted, not unknown.
    @Override
    public ApiMessage afterForwarding(ClusterImage before, ApiMessage response) {
      return response instanceof DeleteTopicsResponse deleted
          ? deleted.toBuilder()
              .responses(deleted.responses().stream().map(each -> correct(before, each)).toList())
              .build()
          : response;
    }

    private static DeletableTopicResult correct(ClusterImage before, DeletableTopicResult result) {
      boolean isUnknown =
          result.errorCode() == ErrorCode.UNKNOWN_TOPIC_ID.code()
              || result.errorCode() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code();
      return find(before, result)
          .filter(_ -> isUnknown)
          .map(
              topic ->
                  DeletableTopicResult.builder().name(topic.name()).topicId(topic.id()).build())
          .orElse(result);
    }
  }

  private static Optional<Topic> find(ClusterImage image, DeletableTopicResult topic) {
    String name = topic.name();
    // A new topic may have the same name; only the id distinguishes them.
    if (name != null && topic.topicId().isZero()) {
      return image.topic(name);
    }
    return image.topic(topic.topicId());
  }

  static boolean isGrown(ClusterImage image, CreatePartitionsRequest request, ApiMessage response) {
    return request.validateOnly()
        || !(response instanceof CreatePartitionsResponse grown)
        || request.topics().stream().allMatch(topic -> isGrown(image, topic, grown.results()));
  }

  private static boolean isGrown(
      ClusterImage image, CreatePartitionsTopic wanted, List<CreatePartitionsTopicResult> results) {
    boolean isDone =
        results.stream()
            .anyMatch(each -> each.name().equals(wanted.name()) && isDone(each.errorCode()));
    return !isDone
        || image
            .topic(wanted.name())
            .map(Topic::partitionCount)
            .filter(count -> count >= wanted.count())
            .isPresent();
  }

  private static boolean isDone(short errorCode) {
    return errorCode == ErrorCode.NONE.code();
  }
}
