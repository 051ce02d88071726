package io.millrace.undelete;

import io.millrace.broker.api.LatestMetadata;
import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.listeners.settings.BrokerSettings;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topics;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.controller.trash.TrashRules;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ListDeletedTopicsRequest;
import io.millrace.protocol.message.ListDeletedTopicsResponse;
import io.millrace.protocol.message.ListDeletedTopicsResponse.ListedRenamedTopic;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Lists the topics that can be undeleted. An API of Millrace's own.
record ListDeletedTopicsHandler(
    ClusterMetadata metadata, LatestMetadata latest, BrokerSettings settings)
    implements ApiHandler<ListDeletedTopicsRequest> {
  static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(2);

  @Override
  public ApiKey api() {
    return ApiKey.LIST_DELETED_TOPICS;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(ListDeletedTopicsResponse.builder().errorCode(error.code()).build());
  }

  @Override
  public Reply handle(ListDeletedTopicsRequest request, RequestContext context)
      throws InterruptedException {
    // A client undeletes or purges what it finds under a name, so that list must be complete.
    if (!request.needsLatest() && (request.name() == null || request.name().isEmpty())) {
      latest.await();
    } else if (!latest.await(CATCH_UP_TIMEOUT)) {
      return new Reply.Now(failure(ErrorCode.REQUEST_TIMED_OUT, context.version()).orElseThrow());
    }
    ClusterImage image = metadata.committed();
    Duration retention = settings.effective(image).get(BrokerKeys.DELETED_TOPIC_RETENTION_MS);
    List<ListDeletedTopicsResponse.ListedDeletedTopic> topics =
        image.topics().trash().oldestFirst().stream()
            .filter(topic -> request.name() == null || topic.name().equals(request.name()))
            .filter(topic -> context.sees().test(topic.name()))
            .map(
                topic ->
                    ListDeletedTopicsResponse.ListedDeletedTopic.builder()
                        .name(topic.name())
                        .topicId(topic.id())
                        .partitions(topic.topic().partitionCount())
                        .deletedMs(topic.deletedMs())
                        .expiresMs(topic.expiresMs(retention))
                        .build())
            .toList();
    Optional<String> notKept =
        TrashRules.whyNothingIsKept(image, settings.effective(image), settings.nodeId());
    return new Reply.Now(
        ListDeletedTopicsResponse.builder()
            .topics(topics)
            .notKeptReason(notKept.orElse(null))
            .renamed(request.withRenamed() ? renamed(image.topics(), context) : List.of())
            .build());
  }

  private static List<ListedRenamedTopic> renamed(Topics topics, RequestContext context) {
    return topics.all().stream()
        .filter(topic -> topics.renamedEpoch(topic.id()) > 0 && context.sees().test(topic.name()))
        .map(
            topic ->
                ListedRenamedTopic.builder()
                    .topicId(topic.id())
                    .leaderEpoch(topics.renamedEpoch(topic.id()))
                    .build())
        .toList();
  }
}
