package io.millrace.broker.api.streams;

import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.group.GroupMachine;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.route.Route;
import io.millrace.protocol.ApiMessage;
import java.util.List;
import java.util.function.Supplier;

/// The APIs of streams groups.
public final class StreamsRoutes {
  private StreamsRoutes() {}

  /// Creates the routes.
  ///
  /// @param createTopics the handler of CreateTopics as clients reach it, behind ACLs and quotas
  public static List<Route<?>> all(
      Coordinator<GroupMachine> groups, Supplier<ApiHandler<ApiMessage>> createTopics) {
    return List.of(
        new Route<>(
            new StreamsGroupHeartbeatHandler(groups, new InternalTopics(createTopics)),
            StreamsGuards::heartbeat),
        new Route<>(new StreamsGroupDescribeHandler(groups), StreamsGuards::describe));
  }
}
