package io.millrace.queue.api;

import io.millrace.broker.api.TopicIds;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.group.GroupMachine;
import io.millrace.listeners.access.Operation;
import io.millrace.listeners.route.Route;
import io.millrace.protocol.message.AlterShareGroupOffsetsRequest;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DeleteShareGroupOffsetsRequest;
import io.millrace.protocol.message.RedriveRecordsRequest;
import io.millrace.protocol.message.ShareAcknowledgeRequest;
import io.millrace.protocol.message.ShareFetchRequest;
import io.millrace.queue.partition.QueueServices;
import io.millrace.queue.partition.SharePartitions;
import io.millrace.queue.session.ShareSessions;
import io.millrace.queue.state.ShareLag;
import io.millrace.queue.state.ShareStateClient;
import io.millrace.queue.state.StateWorker;
import java.util.ArrayList;
import java.util.List;

/// The APIs of share groups.
public final class ShareRoutes {
  private static final List<ApiKey> STATE_APIS =
      List.of(
          ApiKey.INITIALIZE_SHARE_GROUP_STATE,
          ApiKey.READ_SHARE_GROUP_STATE,
          ApiKey.WRITE_SHARE_GROUP_STATE,
          ApiKey.DELETE_SHARE_GROUP_STATE,
          ApiKey.READ_SHARE_GROUP_STATE_SUMMARY);

  private ShareRoutes() {}

  /// The APIs of the group coordinator and of the share coordinator.
  public static List<Route<?>> ofCoordinators(
      Coordinator<GroupMachine> groups, ShareStateClient states, StateWorker worker, ShareLag lag) {
    OffsetChanges changes = new OffsetChanges(groups, worker);
    List<Route<?>> routes =
        new ArrayList<>(
            List.of(
                new Route<>(
                    new ShareGroupHeartbeatHandler(groups, worker, lag.metadata()),
                    ShareGuards::heartbeat),
                new Route<>(new ShareGroupDescribeHandler(groups), ShareGuards::describe),
                new Route<>(
                    new DescribeShareGroupOffsetsHandler(groups, states, lag),
                    ShareGuards::describeOffsets),
                new Route<>(
                    new AlterShareGroupOffsetsHandler(changes, lag.metadata()),
                    ShareGuards.readingTopics(
                        Operation.READ, AlterShareGroupOffsetsRequest::groupId)),
                new Route<>(
                    new DeleteShareGroupOffsetsHandler(changes, lag.metadata()),
                    ShareGuards.readingTopics(
                        Operation.DELETE, DeleteShareGroupOffsetsRequest::groupId))));
    STATE_APIS.forEach(api -> routes.add(ShareStateHandler.route(api, states)));
    return routes;
  }

  /// The APIs of partition leaders.
  ///
  /// @param maxBytes `fetch.max.bytes`
  public static List<Route<?>> ofLeaders(
      SharePartitions partitions,
      ShareSessions sessions,
      ShareStateClient states,
      TopicIds ids,
      int maxBytes) {
    QueueServices services = partitions.services();
    return List.of(
        new Route<>(
            new ShareFetchHandler(sessions, services, maxBytes),
            ShareGuards.readingTopics(Operation.READ, ShareFetchRequest::groupId)),
        new Route<>(
            new ShareAcknowledgeHandler(sessions, services.metadata(), services.host().clock()),
            ShareGuards.readingTopics(Operation.READ, ShareAcknowledgeRequest::groupId)),
        new Route<>(
            new DescribeQueueHandler(partitions, states), new ShareGuards(ids)::describeQueue),
        new Route<>(
            new RedriveRecordsHandler(partitions),
            ShareGuards.readingTopics(Operation.READ, RedriveRecordsRequest::groupId)));
  }
}
