package io.millrace.listeners.request;

import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.CreatePartitionsRequest;
import io.millrace.protocol.message.CreatePartitionsResponse;
import io.millrace.protocol.message.CreateTopicsRequest;
import io.millrace.protocol.message.CreateTopicsResponse;
import io.millrace.protocol.message.DeleteTopicsResponse;
import io.millrace.protocol.message.ErrorCode;
import org.jspecify.annotations.Nullable;

/// Builds error responses that list each rejected topic. Clients treat a response that omits them
/// as a success.
public final class TopicRefusals {
  private TopicRefusals() {}

  public static CreateTopicsResponse.CreatableTopicResult of(
      CreateTopicsRequest.CreatableTopic topic, ErrorCode error) {
    return CreateTopicsResponse.CreatableTopicResult.builder()
        .name(topic.name())
        .errorCode(error.code())
        .errorMessage(error.message())
        .build();
  }

  public static CreatePartitionsResponse.CreatePartitionsTopicResult of(
      CreatePartitionsRequest.CreatePartitionsTopic topic, ErrorCode error) {
    return CreatePartitionsResponse.CreatePartitionsTopicResult.builder()
        .name(topic.name())
        .errorCode(error.code())
        .errorMessage(error.message())
        .build();
  }

  /// For a topic that is not deleted.
  ///
  /// @param name null if the request has only the id
  public static DeleteTopicsResponse.DeletableTopicResult ofDeletion(
      @Nullable String name, Uuid id, ErrorCode error) {
    return DeleteTopicsResponse.DeletableTopicResult.builder()
        .name(name)
        .topicId(id)
        .errorCode(error.code())
        .errorMessage(error.message())
        .build();
  }
}
