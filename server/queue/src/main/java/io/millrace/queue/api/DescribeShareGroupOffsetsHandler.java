package io.millrace.queue.api;

import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.CoordinatorException;
import io.millrace.coordinator.group.GroupMachine;
import io.millrace.coordinator.group.ShareCommand;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareStateCommand;
import io.millrace.coordinator.share.StateResult;
import io.millrace.host.Deadline;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topic;
import io.millrace.protocol.ByTopic;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeShareGroupOffsetsRequest;
import io.millrace.protocol.message.DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup;
import io.millrace.protocol.message.DescribeShareGroupOffsetsResponse;
import io.millrace.protocol.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseGroup;
import io.millrace.protocol.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponsePartition;
import io.millrace.protocol.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseTopic;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.queue.state.ShareLag;
import io.millrace.queue.state.ShareStateClient;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Reports the start offsets of share groups. Topics that the client may not describe are left out,
/// or get an error if it has named them.
///
/// Versions: 1 adds the lag (KIP-1226).
record DescribeShareGroupOffsetsHandler(
    Coordinator<GroupMachine> groups, ShareStateClient states, ShareLag lag)
    implements ApiHandler<DescribeShareGroupOffsetsRequest> {
  private static final Duration LIMIT = Duration.ofSeconds(5);

  @Override
  public ApiKey api() {
    return ApiKey.DESCRIBE_SHARE_GROUP_OFFSETS;
  }

  @Override
  public Reply handle(DescribeShareGroupOffsetsRequest request, RequestContext context) {
    return new Reply.Later(
        () -> {
          Deadline deadline = lag.clock().deadlineIn(LIMIT);
          Map<String, DescribeShareGroupOffsetsResponseGroup> described = new LinkedHashMap<>();
          for (DescribeShareGroupOffsetsRequestGroup group : request.groups()) {
            if (!described.containsKey(group.groupId())) {
              described.put(group.groupId(), describe(group, context.sees(), deadline));
            }
          }
          return DescribeShareGroupOffsetsResponse.builder()
              .groups(List.copyOf(described.values()))
              .build();
        });
  }

  private DescribeShareGroupOffsetsResponseGroup describe(
      DescribeShareGroupOffsetsRequestGroup group, Predicate<String> sees, Deadline deadline)
      throws InterruptedException {
    ClusterImage image = lag.metadata().committed();
    Set<TopicPartition> wanted;
    try {
      wanted = partitionsOf(group, image, sees);
    } catch (CoordinatorException e) {
      return failed(group.groupId(), e.error());
    }
    Map<TopicPartition, SharePartitionKey> keys = new TreeMap<>();
    for (TopicPartition each : wanted) {
      image
          .topic(each.topic())
          .filter(topic -> sees.test(topic.name()))
          .ifPresent(
              topic ->
                  keys.put(
                      each, new SharePartitionKey(group.groupId(), topic.id(), each.partition())));
    }
    Map<SharePartitionKey, StateResult> summaries =
        states.run(keys.values().stream().map(ShareStateCommand.Summarize::new).toList(), deadline);
    if (!summaries.values().stream().allMatch(StateResult::isDone)) {
      // Clients retry this. An offset of -1 would say that the group has not started.
      return failed(group.groupId(), ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    }
    Map<SharePartitionKey, Long> lags = lag.of(summaries);
    return DescribeShareGroupOffsetsResponseGroup.builder()
        .groupId(group.groupId())
        .topics(
            ByTopic.list(
                wanted,
                TopicPartition::topic,
                each -> {
                  SharePartitionKey key = keys.get(each);
                  return key == null
                      ? unknown(each, sees.test(each.topic()))
                      : partition(
                          each,
                          summaries.getOrDefault(key, StateResult.DONE),
                          lags.getOrDefault(key, -1L));
                },
                (name, parts) ->
                    DescribeShareGroupOffsetsResponseTopic.builder()
                        .topicName(name)
                        .topicId(
                            image
                                .topic(name)
                                .filter(_ -> sees.test(name))
                                .map(Topic::id)
                                .orElse(Uuid.ZERO))
                        .partitions(parts)
                        .build()))
        .build();
  }

  private Set<TopicPartition> partitionsOf(
      DescribeShareGroupOffsetsRequestGroup group, ClusterImage image, Predicate<String> sees)
      throws CoordinatorException, InterruptedException {
    Set<TopicPartition> partitions = new TreeSet<>();
    var named = group.topics();
    if (named != null) {
      named.forEach(
          topic ->
              topic
                  .partitions()
                  .forEach(index -> partitions.add(new TopicPartition(topic.topicName(), index))));
      return partitions;
    }
    for (SharePartitionKey key :
        groups
            .ask(group.groupId(), new ShareCommand.ListPartitions(group.groupId()))
            .await(LIMIT)) {
      image
          .topic(key.topicId())
          .map(Topic::name)
          .filter(sees)
          .ifPresent(name -> partitions.add(new TopicPartition(name, key.partition())));
    }
    return partitions;
  }

  private static DescribeShareGroupOffsetsResponsePartition partition(
      TopicPartition name, StateResult summary, long lag) {
    return DescribeShareGroupOffsetsResponsePartition.builder()
        .partitionIndex(name.partition())
        .startOffset(summary.startOffset())
        .leaderEpoch(Math.max(0, summary.epochs().leaderEpoch()))
        .lag(lag)
        .build();
  }

  private static DescribeShareGroupOffsetsResponsePartition unknown(
      TopicPartition name, boolean isVisible) {
    DescribeShareGroupOffsetsResponsePartition none = partition(name, StateResult.DONE, -1);
    ErrorCode error = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
    return isVisible
        ? none
        : none.toBuilder().errorCode(error.code()).errorMessage(error.message()).build();
  }

  static DescribeShareGroupOffsetsResponseGroup failed(String groupId, ErrorCode error) {
    return DescribeShareGroupOffsetsResponseGroup.builder()
        .groupId(groupId)
        .errorCode(error.code())
        .errorMessage(error.message())
        .build();
  }
}
