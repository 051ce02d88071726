package io.millrace.ops.lag;

import io.millrace.client.admin.GroupSummary;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.internal.group.ClassicAssignments;
import io.millrace.connection.UnsupportedApiException;
import io.millrace.host.Deadline;
import io.millrace.ops.cluster.Inventory;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ConsumerGroupDescribeRequest;
import io.millrace.protocol.message.ConsumerGroupDescribeResponse;
import io.millrace.protocol.message.DescribeGroupsRequest;
import io.millrace.protocol.message.DescribeGroupsResponse;
import io.millrace.protocol.message.DescribeShareGroupOffsetsRequest;
import io.millrace.protocol.message.DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup;
import io.millrace.protocol.message.DescribeShareGroupOffsetsResponse;
import io.millrace.protocol.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponsePartition;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ListGroupsRequest;
import io.millrace.protocol.message.ListGroupsResponse;
import io.millrace.protocol.message.OffsetFetchRequest;
import io.millrace.protocol.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import io.millrace.protocol.message.OffsetFetchResponse;
import io.millrace.protocol.message.ShareGroupDescribeRequest;
import io.millrace.protocol.message.ShareGroupDescribeResponse;
import io.millrace.protocol.message.StreamsGroupDescribeRequest;
import io.millrace.protocol.message.StreamsGroupDescribeResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Asks one broker for the members and offsets of the groups that it coordinates.
final class GroupBatches {
  /// A broker refuses a request that needs too much of its heap.
  private static final int GROUPS_PER_REQUEST = 500;

  private static final Duration LOADING = Duration.ofSeconds(5);

  /// What the broker has told of a group.
  static final class Found {
    final GroupSummary summary;
    final Set<String> assigned = new TreeSet<>();
    final Map<TopicPartition, Long> offsets = new HashMap<>();

    /// The unfinished records of a share group, where the broker has counted them or has failed to.
    final Map<TopicPartition, Long> queueLags = new HashMap<>();

    long members = GroupLags.UNKNOWN;
    boolean hasOffsets;

    Found(GroupSummary summary) {
      this.summary = summary;
    }
  }

  private interface Batch {
    void ask(List<String> ids) throws IOException;
  }

  private final Inventory.Broker broker;
  private final Map<String, Found> groups = new LinkedHashMap<>();
  private boolean hasFailed;

  GroupBatches(Inventory.Broker broker) {
    this.broker = broker;
  }

  Collection<Found> all() throws IOException {
    var _ = list();
    inBatches(type -> !QueueLag.isQueue(type), this::committedOffsets);
    inBatches(QueueLag::isQueue, this::startOffsets);
    inBatches(type -> type.isEmpty() || type.equalsIgnoreCase("classic"), this::classicMembers);
    inBatches("consumer"::equalsIgnoreCase, this::consumerMembers);
    inBatches(QueueLag::isQueue, this::shareMembers);
    inBatches("streams"::equalsIgnoreCase, this::streamsMembers);
    return groups.values();
  }

  /// Unlike the details, a missing list cannot be shown as unknown, so this throws.
  Collection<Found> list() throws IOException {
    ListGroupsResponse response = listGroups();
    for (var group : response.groups()) {
      groups.put(
          group.groupId(),
          new Found(new GroupSummary(group.groupId(), group.groupType(), group.groupState())));
    }
    return groups.values();
  }

  /// A broker that has just become a coordinator needs a moment to load its groups.
  private ListGroupsResponse listGroups() throws IOException {
    Deadline deadline = broker.client().in(LOADING);
    while (true) {
      ListGroupsResponse response =
          broker.send(
              ApiKey.LIST_GROUPS, 5, ListGroupsRequest.builder().build(), ListGroupsResponse.class);
      ErrorCode error = ErrorCode.forCode(response.errorCode());
      if (error == ErrorCode.NONE) {
        return response;
      } else if (!Cluster.isTemporary(error) || deadline.hasPassed(System.nanoTime())) {
        throw new IOException(error.toString());
      }
      LockSupport.parkNanos(LOADING.toNanos() / 50);
    }
  }

  private void inBatches(Predicate<String> types, Batch batch) {
    List<List<String>> batches =
        groups.values().stream()
            .filter(group -> types.test(group.summary.type()))
            .map(group -> group.summary.id())
            .gather(Gatherers.windowFixed(GROUPS_PER_REQUEST))
            .toList();
    for (int i = 0; i < batches.size() && !hasFailed; i++) {
      try {
        batch.ask(batches.get(i));
      } catch (IOException e) {
        // Each further request to a silent broker would take as long.
        hasFailed = !(e instanceof UnsupportedApiException);
      }
    }
  }

  private Optional<Found> answered(String id, short errorCode) {
    return Optional.ofNullable(errorCode == ErrorCode.NONE.code() ? groups.get(id) : null);
  }

  private void committedOffsets(List<String> ids) throws IOException {
    var asked =
        ids.stream()
            .map(id -> OffsetFetchRequestGroup.builder().groupId(id).topics(null).build())
            .toList();
    var request = OffsetFetchRequest.builder().groups(asked).build();
    for (var group :
        broker.send(ApiKey.OFFSET_FETCH, 9, request, OffsetFetchResponse.class).groups()) {
      answered(group.groupId(), group.errorCode())
          .ifPresent(
              found -> {
                found.hasOffsets = true;
                for (var topic : group.topics()) {
                  for (var each : topic.partitions()) {
                    if (each.committedOffset() >= 0) {
                      found.offsets.put(
                          new TopicPartition(topic.name(), each.partitionIndex()),
                          each.committedOffset());
                    }
                  }
                }
              });
    }
  }

  private void startOffsets(List<String> ids) throws IOException {
    var asked =
        ids.stream()
            .map(
                id ->
                    DescribeShareGroupOffsetsRequestGroup.builder()
                        .groupId(id)
                        .topics(null)
                        .build())
            .toList();
    var response =
        broker.send(
            ApiKey.DESCRIBE_SHARE_GROUP_OFFSETS,
            1,
            DescribeShareGroupOffsetsRequest.builder().groups(asked).build(),
            DescribeShareGroupOffsetsResponse.class);
    for (var group : response.groups()) {
      answered(group.groupId(), group.errorCode())
          .ifPresent(
              found -> {
                found.hasOffsets = true;
                for (var topic : group.topics()) {
                  topic.partitions().forEach(each -> addStart(found, topic.topicName(), each));
                }
              });
    }
  }

  private static void addStart(
      Found group, String topic, DescribeShareGroupOffsetsResponsePartition state) {
    TopicPartition partition = new TopicPartition(topic, state.partitionIndex());
    group.offsets.put(partition, state.startOffset());
    if (state.errorCode() != ErrorCode.NONE.code()) {
      group.queueLags.put(partition, GroupLags.UNKNOWN);
    } else if (state.startOffset() < 0 || state.lag() >= 0) {
      group.queueLags.put(partition, Math.max(0, state.lag()));
    }
  }

  private void addMembers(String id, short errorCode, int members, Stream<String> topics) {
    answered(id, errorCode)
        .ifPresent(
            found -> {
              found.members = members;
              topics.forEach(found.assigned::add);
            });
  }

  private void classicMembers(List<String> ids) throws IOException {
    var request = DescribeGroupsRequest.builder().groups(ids).build();
    for (var group :
        broker.send(ApiKey.DESCRIBE_GROUPS, 6, request, DescribeGroupsResponse.class).groups()) {
      addMembers(
          group.groupId(),
          group.errorCode(),
          group.members().size(),
          group.members().stream()
              // Connect and others use groups for something else than partitions.
              .filter(_ -> group.protocolType().equals("consumer"))
              .flatMap(member -> ClassicAssignments.partitions(member.memberAssignment()).stream())
              .map(TopicPartition::topic));
    }
  }

  private void consumerMembers(List<String> ids) throws IOException {
    var request = ConsumerGroupDescribeRequest.builder().groupIds(ids).build();
    for (var group :
        broker
            .send(ApiKey.CONSUMER_GROUP_DESCRIBE, 1, request, ConsumerGroupDescribeResponse.class)
            .groups()) {
      addMembers(
          group.groupId(),
          group.errorCode(),
          group.members().size(),
          group.members().stream()
              .flatMap(member -> member.assignment().topicPartitions().stream())
              .map(topic -> topic.topicName()));
    }
  }

  private void shareMembers(List<String> ids) throws IOException {
    var request = ShareGroupDescribeRequest.builder().groupIds(ids).build();
    for (var group :
        broker
            .send(ApiKey.SHARE_GROUP_DESCRIBE, 1, request, ShareGroupDescribeResponse.class)
            .groups()) {
      addMembers(group.groupId(), group.errorCode(), group.members().size(), Stream.empty());
    }
  }

  private void streamsMembers(List<String> ids) throws IOException {
    var request = StreamsGroupDescribeRequest.builder().groupIds(ids).build();
    for (var group :
        broker
            .send(ApiKey.STREAMS_GROUP_DESCRIBE, 1, request, StreamsGroupDescribeResponse.class)
            .groups()) {
      addMembers(group.groupId(), group.errorCode(), group.members().size(), Stream.empty());
    }
  }
}
