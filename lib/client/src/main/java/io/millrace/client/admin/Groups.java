package io.millrace.client.admin;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.CoordinatorKind;
import io.millrace.client.cluster.Node;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.group.ClassicAssignments;
import io.millrace.client.internal.group.GroupOffsets;
import io.millrace.client.internal.group.Membership;
import io.millrace.connection.VersionedRequest;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ConsumerGroupDescribeRequest;
import io.millrace.protocol.message.ConsumerGroupDescribeResponse;
import io.millrace.protocol.message.DeleteGroupsRequest;
import io.millrace.protocol.message.DeleteGroupsResponse;
import io.millrace.protocol.message.DescribeGroupsRequest;
import io.millrace.protocol.message.DescribeGroupsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.GroupHistoryRequest;
import io.millrace.protocol.message.GroupHistoryResponse;
import io.millrace.protocol.message.ListGroupsRequest;
import io.millrace.protocol.message.ListGroupsResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Lists, describes and deletes groups, and resets their offsets.
public final class Groups {
  private static final int NEWEST_LIST = 5;
  private static final int NEWEST_DESCRIBE = 1;
  private static final int NEWEST_CLASSIC = 6;
  private static final int NEWEST_DELETE = 2;
  private static final int NEWEST_HISTORY = 0;
  private static final String CONSUMER = "consumer";

  private final Cluster cluster;

  public Groups(Cluster cluster) {
    this.cluster = cluster;
  }

  Queues queues() {
    return new Queues(cluster);
  }

  /// Returns all groups, sorted by id. Queries every broker for the groups it coordinates.
  public List<GroupSummary> list() {
    Map<String, GroupSummary> groups = new TreeMap<>();
    for (Node node : cluster.nodes()) {
      String what = "listing the groups of node " + node.id();
      ListGroupsResponse response =
          cluster.at(
              node.id(),
              what,
              VersionedRequest.of(
                  ApiKey.LIST_GROUPS, NEWEST_LIST, ListGroupsRequest.builder().build()),
              ListGroupsResponse.class,
              answer -> ErrorCode.forCode(answer.errorCode()));
      ClientException.Refused.ensureDone(what, response.errorCode(), null);
      response
          .groups()
          .forEach(
              group ->
                  groups.put(
                      group.groupId(),
                      new GroupSummary(group.groupId(), group.groupType(), group.groupState())));
    }
    return List.copyOf(groups.values());
  }

  /// Describes a group and its members.
  public GroupDescription describe(String id) {
    String what = "describing group '" + id + "'";
    if (cluster.versions().has(ApiKey.CONSUMER_GROUP_DESCRIBE)) {
      ConsumerGroupDescribeResponse.DescribedGroup group =
          cluster
              .atCoordinator(
                  CoordinatorKind.GROUP,
                  id,
                  what,
                  VersionedRequest.of(
                      ApiKey.CONSUMER_GROUP_DESCRIBE,
                      NEWEST_DESCRIBE,
                      ConsumerGroupDescribeRequest.builder().groupIds(List.of(id)).build()),
                  ConsumerGroupDescribeResponse.class,
                  answer -> ErrorCode.forCode(answer.groups().getFirst().errorCode()))
              .groups()
              .getFirst();
      // This request does not find classic groups.
      if (group.errorCode() == ErrorCode.NONE.code()) {
        return new GroupDescription(
            id,
            CONSUMER,
            group.groupState(),
            group.assignorName(),
            group.members().stream().map(Groups::member).toList());
      }
    }
    return describeClassic(id, what);
  }

  private static GroupDescription.Member member(ConsumerGroupDescribeResponse.Member member) {
    Set<TopicPartition> now = partitions(member.assignment());
    Set<TopicPartition> awaited = partitions(member.targetAssignment());
    awaited.removeAll(now);
    return new GroupDescription.Member(
        member.memberId(),
        member.instanceId(),
        member.clientId(),
        member.clientHost(),
        now,
        awaited);
  }

  private static Set<TopicPartition> partitions(
      ConsumerGroupDescribeResponse.Assignment assignment) {
    Set<TopicPartition> partitions = new TreeSet<>();
    assignment
        .topicPartitions()
        .forEach(
            topic ->
                topic
                    .partitions()
                    .forEach(i -> partitions.add(new TopicPartition(topic.topicName(), i))));
    return partitions;
  }

  private GroupDescription describeClassic(String id, String what) {
    DescribeGroupsResponse.DescribedGroup group =
        cluster
            .atCoordinator(
                CoordinatorKind.GROUP,
                id,
                what,
                VersionedRequest.of(
                    ApiKey.DESCRIBE_GROUPS,
                    NEWEST_CLASSIC,
                    DescribeGroupsRequest.builder().groups(List.of(id)).build()),
                DescribeGroupsResponse.class,
                answer -> ErrorCode.forCode(answer.groups().getFirst().errorCode()))
            .groups()
            .getFirst();
    ErrorCode error = ErrorCode.forCode(group.errorCode());
    if (error == ErrorCode.GROUP_ID_NOT_FOUND && !id.isEmpty()) {
      Optional<GroupDescription> other =
          new StreamsGroupLookup(cluster)
              .find(id, what)
              .or(() -> new ShareGroupLookup(cluster).find(id, what));
      if (other.isPresent()) {
        return other.get();
      }
    }
    if (error != ErrorCode.NONE || group.groupState().equals("Dead")) {
      throw ClientException.Refused.because(
          what,
          error == ErrorCode.NONE ? ErrorCode.GROUP_ID_NOT_FOUND : error,
          "there is no such group");
    }
    return new GroupDescription(
        id,
        "classic",
        group.groupState(),
        group.protocolData(),
        group.members().stream()
            .map(
                member ->
                    new GroupDescription.Member(
                        member.memberId(),
                        member.groupInstanceId(),
                        member.clientId(),
                        member.clientHost(),
                        ClassicAssignments.partitions(member.memberAssignment()),
                        Set.of()))
            .toList());
  }

  /// Returns a group's rebalance history. Apache Kafka does not keep one.
  public GroupHistory history(String id) {
    if (!cluster.versions().has(ApiKey.GROUP_HISTORY)) {
      return GroupHistory.UNKNOWN;
    }
    try {
      return askHistory(id);
    } catch (ClientException.Refused e) {
      if (e.code() == ErrorCode.UNSUPPORTED_VERSION) {
        return GroupHistory.UNKNOWN; // The coordinator runs an older version.
      }
      throw e;
    }
  }

  private GroupHistory askHistory(String id) {
    String what = "asking what happened to group '" + id + "'";
    GroupHistoryResponse answer =
        cluster.atCoordinator(
            CoordinatorKind.GROUP,
            id,
            what,
            VersionedRequest.of(
                ApiKey.GROUP_HISTORY,
                NEWEST_HISTORY,
                GroupHistoryRequest.builder().groupId(id).build()),
            GroupHistoryResponse.class,
            response -> ErrorCode.forCode(response.errorCode()));
    ClientException.Refused.ensureDone(what, answer.errorCode(), null);
    Map<String, Long> rebalances = new TreeMap<>();
    answer.rebalances().forEach(each -> rebalances.put(each.cause(), each.count()));
    return new GroupHistory(
        answer.readFromOutside(),
        rebalances,
        answer.departures().stream()
            .map(
                gone ->
                    new GroupHistory.Departure(
                        gone.memberId(),
                        gone.clientId(),
                        gone.clientHost(),
                        gone.cause(),
                        gone.timeMs()))
            .toList());
  }

  /// Returns a group's committed offsets. For a share group, use [Queues#offsets].
  public Map<TopicPartition, Long> offsets(String id) {
    return new GroupOffsets(cluster, id).committed();
  }

  /// Sets a group's committed offsets. The group must have no active members. For a share group,
  /// use [Queues#seek].
  public void seek(String id, Map<TopicPartition, Long> offsets) {
    ErrorCode error = new GroupOffsets(cluster, id).commit(offsets, Membership.Member.NONE, null);
    if (error != ErrorCode.NONE) {
      throw ClientException.Refused.because(
          "moving the offsets of group '" + id + "'",
          error,
          "it has members; stop them first, or they would continue from their own offsets");
    }
  }

  /// Deletes a group and its offsets. The group must have no active members.
  public void delete(String id) {
    String what = "deleting group '" + id + "'";
    boolean isThere = exists(id);
    var answer =
        cluster.changeAtCoordinator(
            CoordinatorKind.GROUP,
            id,
            what,
            VersionedRequest.of(
                ApiKey.DELETE_GROUPS,
                NEWEST_DELETE,
                DeleteGroupsRequest.builder().groupsNames(List.of(id)).build()),
            DeleteGroupsResponse.class,
            response -> ErrorCode.forCode(response.results().getFirst().errorCode()));
    short error = answer.response().results().getFirst().errorCode();
    if (error == ErrorCode.GROUP_ID_NOT_FOUND.code() && answer.isRepeated() && isThere) {
      return; // An earlier attempt deleted it.
    }
    ClientException.Refused.ensureDone(what, error, null);
  }

  private boolean exists(String id) {
    try {
      return !describe(id).id().isEmpty();
    } catch (ClientException.Refused e) {
      return false;
    }
  }
}
