package io.millrace.broker.api.group;

import io.millrace.broker.api.GatheredReply;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.group.GroupCommand;
import io.millrace.coordinator.group.GroupMachine;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.OffsetFetchRequest;
import io.millrace.protocol.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import io.millrace.protocol.message.OffsetFetchRequest.OffsetFetchRequestTopics;
import io.millrace.protocol.message.OffsetFetchResponse;
import io.millrace.protocol.message.OffsetFetchResponse.OffsetFetchResponseGroup;
import java.util.AbstractList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// Reads the committed offsets of groups.
///
/// Versions: 2 may ask for all topics and has a top-level error; 5 adds the leader epoch; 6 is the
/// first flexible one; 7 may refuse offsets that a transaction is about to replace (KIP-447); 8
/// asks for several groups (KIP-709); 9 has member epochs (KIP-848); 10 names topics by their ids.
public final class OffsetFetchHandler implements ApiHandler<OffsetFetchRequest> {
  private static final short FIRST_VERSION_WITH_ERROR = 2;
  private static final short FIRST_VERSION_WITH_GROUPS = 8;

  /// How often one request may name a group in different ways. Each mention may return all its
  /// offsets.
  private static final int MAX_MENTIONS = 2;

  private final Coordinator<GroupMachine> groups;
  private final SeenPartitions seen;

  public OffsetFetchHandler(Coordinator<GroupMachine> groups, SeenPartitions seen) {
    this.seen = seen;
    this.groups = groups;
  }

  @Override
  public ApiKey api() {
    return ApiKey.OFFSET_FETCH;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return version < FIRST_VERSION_WITH_ERROR || version >= FIRST_VERSION_WITH_GROUPS
        ? Optional.empty()
        : Optional.of(OffsetFetchResponse.builder().errorCode(error.code()).build());
  }

  @Override
  public Reply handle(OffsetFetchRequest request, RequestContext context)
      throws InterruptedException {
    short version = context.version();
    boolean isSingle = version < FIRST_VERSION_WITH_GROUPS;
    List<OffsetFetchRequestGroup> wanted = isSingle ? List.of(asGroup(request)) : request.groups();
    // A consumer may hear of an undelete first. Without offsets it would reset its position.
    seen.await(image -> image.topics().trash().topics().isEmpty() || areThere(wanted, image));
    GatheredReply<OffsetFetchResponseGroup> gathered = new GatheredReply<>();
    Map<String, Integer> mentions = new HashMap<>();
    for (OffsetFetchRequestGroup group : new LinkedHashSet<>(wanted)) {
      if (mentions.merge(group.groupId(), 1, Integer::sum) > MAX_MENTIONS) {
        gathered.add(failed(group, ErrorCode.INVALID_REQUEST));
        continue;
      }
      gathered.ask(
          () ->
              groups.ask(
                  group.groupId(), new GroupCommand.Fetch(group, request.requireStable(), version)),
          error -> failed(group, forClient(error)));
    }
    return gathered.reply(
        answers ->
            isSingle
                ? asSingle(answers.getFirst(), request, version)
                : OffsetFetchResponse.builder().groups(answers).build());
  }

  private static boolean areThere(List<OffsetFetchRequestGroup> wanted, ClusterImage image) {
    return wanted.stream()
        .flatMap(group -> Stream.ofNullable(group.topics()).flatMap(List::stream))
        .allMatch(topic -> SeenPartitions.isThere(image, topic.name(), topic.topicId(), 0));
  }

  private static OffsetFetchResponseGroup failed(OffsetFetchRequestGroup group, ErrorCode error) {
    return OffsetFetchResponseGroup.builder()
        .groupId(group.groupId())
        .errorCode(error.code())
        .build();
  }

  /// Consumers before Kafka 3.9 treat COORDINATOR_NOT_AVAILABLE as fatal (KAFKA-17267). This error
  /// makes all of them rediscover the coordinator and retry.
  private static ErrorCode forClient(ErrorCode error) {
    return error == ErrorCode.COORDINATOR_NOT_AVAILABLE ? ErrorCode.NOT_COORDINATOR : error;
  }

  private static OffsetFetchRequestGroup asGroup(OffsetFetchRequest request) {
    List<OffsetFetchRequest.OffsetFetchRequestTopic> topics = request.topics();
    return OffsetFetchRequestGroup.builder()
        .groupId(request.groupId())
        .topics(
            topics == null
                ? null
                : topics.stream()
                    .map(
                        topic ->
                            OffsetFetchRequestTopics.builder()
                                .name(topic.name())
                                .partitionIndexes(topic.partitionIndexes())
                                .build())
                    .toList())
        .build();
  }

  private static ApiMessage asSingle(
      OffsetFetchResponseGroup answer, OffsetFetchRequest request, short version) {
    if (answer.errorCode() != ErrorCode.NONE.code()) {
      return version < FIRST_VERSION_WITH_ERROR
          ? failedPartitions(request, ErrorCode.forCode(answer.errorCode()))
          : OffsetFetchResponse.builder().errorCode(answer.errorCode()).build();
    }
    return OffsetFetchResponse.builder()
        .topics(answer.topics().stream().map(OffsetFetchHandler::asSingle).toList())
        .build();
  }

  /// Uses a view of the partitions, because the builder would copy them.
  private static OffsetFetchResponse.OffsetFetchResponseTopic asSingle(
      OffsetFetchResponse.OffsetFetchResponseTopics topic) {
    List<OffsetFetchResponse.OffsetFetchResponsePartition> partitions =
        new AbstractList<>() {
          @Override
          public OffsetFetchResponse.OffsetFetchResponsePartition get(int index) {
            return asSingle(topic.partitions().get(index));
          }

          @Override
          public int size() {
            return topic.partitions().size();
          }
        };
    return new OffsetFetchResponse.OffsetFetchResponseTopic(topic.name(), partitions, List.of());
  }

  private static OffsetFetchResponse.OffsetFetchResponsePartition asSingle(
      OffsetFetchResponse.OffsetFetchResponsePartitions partition) {
    return OffsetFetchResponse.OffsetFetchResponsePartition.builder()
        .partitionIndex(partition.partitionIndex())
        .committedOffset(partition.committedOffset())
        .committedLeaderEpoch(partition.committedLeaderEpoch())
        .metadata(partition.metadata())
        .errorCode(partition.errorCode())
        .build();
  }

  /// The error response for versions without a top-level error.
  static OffsetFetchResponse failedPartitions(OffsetFetchRequest request, ErrorCode error) {
    var refused =
        OffsetFetchResponse.OffsetFetchResponsePartition.builder()
            .committedOffset(-1)
            .metadata("")
            .errorCode(error.code())
            .build();
    List<OffsetFetchRequest.OffsetFetchRequestTopic> topics =
        Objects.requireNonNullElse(request.topics(), List.of());
    return OffsetFetchResponse.builder()
        .topics(
            topics.stream()
                .map(
                    topic ->
                        OffsetFetchResponse.OffsetFetchResponseTopic.builder()
                            .name(topic.name())
                            .partitions(
                                topic.partitionIndexes().stream()
                                    .map(index -> refused.toBuilder().partitionIndex(index).build())
                                    .toList())
                            .build())
                .toList())
        .build();
  }
}
