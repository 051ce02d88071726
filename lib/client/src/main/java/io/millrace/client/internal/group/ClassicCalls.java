package io.millrace.client.internal.group;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.CoordinatorKind;
import io.millrace.client.internal.group.Membership.Member;
import io.millrace.connection.VersionedRequest;
import io.millrace.host.Deadline;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeGroupsRequest;
import io.millrace.protocol.message.DescribeGroupsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.HeartbeatRequest;
import io.millrace.protocol.message.HeartbeatResponse;
import io.millrace.protocol.message.JoinGroupRequest;
import io.millrace.protocol.message.JoinGroupResponse;
import io.millrace.protocol.message.LeaveGroupRequest;
import io.millrace.protocol.message.SyncGroupRequest;
import io.millrace.protocol.message.SyncGroupRequest.SyncGroupRequestAssignment;
import io.millrace.protocol.message.SyncGroupResponse;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Sends a [ClassicMember]'s requests to its coordinator, without retries.
final class ClassicCalls {
  private static final int NEWEST_JOIN = 9;
  private static final int NEWEST_SYNC = 5;
  private static final int NEWEST_HEARTBEAT = 4;
  private static final int NEWEST_LEAVE = 5;
  private static final int NEWEST_DESCRIBE = 5;
  private static final int FIRST_LEAVE_WITH_MEMBERS = 3;
  private static final String TYPE = "consumer";

  private final Cluster cluster;
  private final GroupSettings settings;

  ClassicCalls(Cluster cluster, GroupSettings settings) {
    this.cluster = cluster;
    this.settings = settings;
  }

  JoinGroupResponse join(Member member, List<JoinGroupRequest.JoinGroupRequestProtocol> protocols)
      throws IOException {
    JoinGroupRequest request =
        JoinGroupRequest.builder()
            .groupId(settings.groupId())
            .sessionTimeoutMs((int) settings.sessionTimeout().toMillis())
            .rebalanceTimeoutMs((int) settings.rebalanceTimeout(cluster).toMillis())
            .memberId(member.id())
            .groupInstanceId(settings.instanceId())
            .protocolType(TYPE)
            .protocols(protocols)
            .build();
    return (JoinGroupResponse)
        call(VersionedRequest.of(ApiKey.JOIN_GROUP, NEWEST_JOIN, request), rebalanceDeadline());
  }

  /// @param assignments all members' assignments, if this member is the group leader
  SyncGroupResponse sync(JoinGroupResponse joined, List<SyncGroupRequestAssignment> assignments)
      throws IOException {
    SyncGroupRequest request =
        SyncGroupRequest.builder()
            .groupId(settings.groupId())
            .generationId(joined.generationId())
            .memberId(joined.memberId())
            .groupInstanceId(settings.instanceId())
            .protocolType(TYPE)
            .protocolName(joined.protocolName())
            .assignments(assignments)
            .build();
    return (SyncGroupResponse)
        call(VersionedRequest.of(ApiKey.SYNC_GROUP, NEWEST_SYNC, request), rebalanceDeadline());
  }

  /// Returns the number of currently assigned partitions of each topic.
  SortedMap<String, Integer> assignedPartitionCounts() throws IOException {
    DescribeGroupsRequest request =
        DescribeGroupsRequest.builder().groups(List.of(settings.groupId())).build();
    DescribeGroupsResponse response =
        (DescribeGroupsResponse)
            call(
                VersionedRequest.of(ApiKey.DESCRIBE_GROUPS, NEWEST_DESCRIBE, request),
                cluster.requestDeadline());
    SortedMap<String, Integer> counts = new TreeMap<>();
    response.groups().stream()
        .flatMap(group -> group.members().stream())
        .flatMap(member -> ClassicAssignments.partitions(member.memberAssignment()).stream())
        .forEach(partition -> counts.merge(partition.topic(), 1, Integer::sum));
    return counts;
  }

  /// The response arrives once all members have joined or the rebalance timeout has expired.
  private Deadline rebalanceDeadline() {
    return cluster
        .host()
        .clock()
        .deadlineIn(cluster.settings().requestTimeout().plus(settings.rebalanceTimeout(cluster)));
  }

  ErrorCode heartbeat(Member member) throws IOException {
    HeartbeatRequest request =
        HeartbeatRequest.builder()
            .groupId(settings.groupId())
            .generationId(member.epoch())
            .memberId(member.id())
            .groupInstanceId(settings.instanceId())
            .build();
    HeartbeatResponse response =
        (HeartbeatResponse)
            call(
                VersionedRequest.of(ApiKey.HEARTBEAT, NEWEST_HEARTBEAT, request),
                cluster.requestDeadline());
    return ErrorCode.forCode(response.errorCode());
  }

  void leave(Member member) throws IOException {
    VersionedRequest request =
        new VersionedRequest(
            ApiKey.LEAVE_GROUP,
            NEWEST_LEAVE,
            version -> {
              var leaving = LeaveGroupRequest.builder().groupId(settings.groupId());
              return version < FIRST_LEAVE_WITH_MEMBERS
                  ? leaving.memberId(member.id()).build()
                  : leaving
                      .members(
                          List.of(
                              LeaveGroupRequest.MemberIdentity.builder()
                                  .memberId(member.id())
                                  .build()))
                      .build();
            });
    call(request, cluster.requestDeadline());
  }

  private ApiMessage call(VersionedRequest request, Deadline deadline) throws IOException {
    return cluster
        .pool()
        .call(
            cluster.coordinator(CoordinatorKind.GROUP, settings.groupId()).endpoint(),
            request,
            deadline);
  }
}
