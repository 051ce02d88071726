package io.millrace.broker.api.group;

import io.millrace.broker.api.TopicIds;
import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.cluster.topics.StateTopics;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.group.GroupMachine;
import io.millrace.host.Entropy;
import io.millrace.listeners.access.Operation;
import io.millrace.listeners.route.Route;
import io.millrace.protocol.message.GroupHistoryRequest;
import io.millrace.protocol.message.HeartbeatRequest;
import io.millrace.protocol.message.LeaveGroupRequest;
import io.millrace.protocol.message.SyncGroupRequest;
import java.util.List;
import java.util.Map;

/// The APIs of consumer groups and their offsets.
public final class GroupRoutes {
  private GroupRoutes() {}

  /// Returns the route of FindCoordinator.

  public static Route<?> findCoordinator(
      ClusterMetadata metadata,
      StateTopics topics,
      Map<CoordinatorType, Coordinator<?>> coordinators) {
    return new Route<>(
        new FindCoordinatorHandler(metadata, topics, coordinators), GroupGuards::findCoordinator);
  }

  public static List<Route<?>> all(
      Coordinator<GroupMachine> groups,
      Entropy entropy,
      SeenPartitions partitions,
      List<GroupDeletionHook> deletions) {
    GroupGuards guards = new GroupGuards(new TopicIds(partitions.metadata()));
    return List.of(
        new Route<>(new JoinGroupHandler(groups, entropy), GroupGuards::join),
        new Route<>(new SyncGroupHandler(groups), GroupGuards.member(SyncGroupRequest::groupId)),
        new Route<>(new HeartbeatHandler(groups), GroupGuards.member(HeartbeatRequest::groupId)),
        new Route<>(new LeaveGroupHandler(groups), GroupGuards.member(LeaveGroupRequest::groupId)),
        new Route<>(new DescribeGroupsHandler(groups), GroupGuards::describe),
        new Route<>(
            new GroupHistoryHandler(groups),
            GroupGuards.group(Operation.DESCRIBE, GroupHistoryRequest::groupId)),
        new Route<>(new ListGroupsHandler(groups), GroupGuards::list),
        new Route<>(new DeleteGroupsHandler(groups, deletions), GroupGuards::delete),
        new Route<>(
            new ConsumerGroupHeartbeatHandler(groups, entropy), GroupGuards::consumerHeartbeat),
        new Route<>(new ConsumerGroupDescribeHandler(groups), GroupGuards::describeConsumers),
        new Route<>(new OffsetCommitHandler(groups, partitions), guards::commit),
        new Route<>(new OffsetFetchHandler(groups, partitions), guards::fetch),
        new Route<>(new OffsetDeleteHandler(groups), GroupGuards::deleteOffsets));
  }
}
