package io.millrace.queue.api;

import io.millrace.coordinator.group.ShareCommand;
import io.millrace.coordinator.group.context.Refusal;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.StateResult;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DeleteShareGroupOffsetsRequest;
import io.millrace.protocol.message.DeleteShareGroupOffsetsResponse;
import io.millrace.protocol.message.DeleteShareGroupOffsetsResponse.DeleteShareGroupOffsetsResponseTopic;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Deletes the state that a share group without members has for some topics. The context sees the
/// topics that the client may read.
record DeleteShareGroupOffsetsHandler(OffsetChanges changes, CommittedMetadata metadata)
    implements ApiHandler<DeleteShareGroupOffsetsRequest> {
  @Override
  public ApiKey api() {
    return ApiKey.DELETE_SHARE_GROUP_OFFSETS;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(failed(OffsetChanges.refusal(error)));
  }

  @Override
  public Reply handle(DeleteShareGroupOffsetsRequest request, RequestContext context)
      throws InterruptedException {
    List<String> names =
        request.topics().stream().map(topic -> topic.topicName()).distinct().toList();
    Set<String> readable = names.stream().filter(context.sees()).collect(Collectors.toSet());
    return changes.run(
        request.groupId(),
        new ShareCommand.BeginDelete(request.groupId(), readable),
        (work, ids) -> {
          Map<SharePartitionKey, StateResult> failures = changes.worker().run(work, List.of());
          return failures.isEmpty()
              ? DeleteShareGroupOffsetsResponse.builder()
                  .responses(
                      names.stream()
                          .map(name -> result(name, readable.contains(name), ids.get(name)))
                          .toList())
                  .build()
              : failed(OffsetChanges.incomplete(failures));
        },
        DeleteShareGroupOffsetsHandler::failed);
  }

  private DeleteShareGroupOffsetsResponseTopic result(
      String name, boolean isReadable, @Nullable Uuid deleted) {
    var result = DeleteShareGroupOffsetsResponseTopic.builder().topicName(name);
    if (isReadable && deleted != null) {
      return result.topicId(deleted).build();
    }
    ErrorCode error =
        isReadable ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.TOPIC_AUTHORIZATION_FAILED;
    boolean lacksState = isReadable && metadata.committed().topic(name).isPresent();
    return result
        .errorCode(error.code())
        .errorMessage(lacksState ? "There is no offset information to delete." : error.message())
        .build();
  }

  private static ApiMessage failed(Refusal refusal) {
    return DeleteShareGroupOffsetsResponse.builder()
        .errorCode(refusal.error().code())
        .errorMessage(refusal.message())
        .build();
  }
}
