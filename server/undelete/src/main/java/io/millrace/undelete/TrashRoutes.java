package io.millrace.undelete;

import io.millrace.broker.api.ControllerLink;
import io.millrace.broker.api.ControllerReply;
import io.millrace.broker.api.LatestMetadata;
import io.millrace.broker.api.LocalController;
import io.millrace.cluster.peer.PeerConnections;
import io.millrace.listeners.access.Operation;
import io.millrace.listeners.access.Permissions;
import io.millrace.listeners.access.ResourceType;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.route.Guard;
import io.millrace.listeners.route.Route;
import io.millrace.listeners.settings.BrokerSettings;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.PurgeTopicRequest;
import io.millrace.protocol.message.UndeleteTopicRequest;
import io.millrace.storage.directory.LogDirectories;
import java.io.IOException;
import java.util.List;

/// The APIs about deleted topics, and their guards. The ACLs of a deleted topic are those of the
/// name that it had.
public final class TrashRoutes {
  private TrashRoutes() {}

  /// The routes of the controller listener.
  public static List<Route<?>> atController(LocalController local) {
    ControllerReply replies = new ControllerReply(local.runtime(), local.clock());
    return List.of(purge(local), new Route<>(new AlterTrashHandler(replies), Guard.nodesOnly()));
  }

  /// The route of a broker for the request that only the controller can handle.
  public static Route<?> forwarded(LocalController local, ControllerLink link) {
    return link.forwardAndEnforce(purge(local));
  }

  private static Route<PurgeTopicRequest> purge(LocalController local) {
    return new Route<>(
        new PurgeTopicHandler(new ControllerReply(local.runtime(), local.clock())),
        asked ->
            mayDelete(asked.rights(), asked.request().name())
                ? asked.pass()
                : asked.refuse(ErrorCode.TOPIC_AUTHORIZATION_FAILED));
  }

  /// The route by which brokers ask for each other's copies.
  public static Route<?> ofDirectories(
      int brokerId, ControllerLink link, LogDirectories directories) {
    return new Route<>(
        new DescribeDeletedLogsHandler(brokerId, link.metadata(), directories, link.clock()),
        Guard.nodesOnly());
  }

  /// The routes that a broker serves to clients.
  ///
  /// @param brokers including this one
  public static List<Route<?>> atBroker(
      ControllerLink link, BrokerSettings settings, PeerConnections brokers) {
    LatestMetadata latest = new LatestMetadata(link);
    return List.of(
        new Route<>(
            new ListDeletedTopicsHandler(link.metadata(), latest, settings),
            asked -> asked.passWithKnownTopics()),
        new Route<>(new UndeleteTopicHandler(link, latest, brokers), TrashRoutes::undelete));
  }

  private static boolean mayDelete(Permissions rights, String topic) {
    return rights.allowsOnCluster(Operation.DELETE)
        || rights.authorize(Operation.DELETE, ResourceType.TOPIC, topic);
  }

  /// Another name has other ACLs, so it also takes the permission to read the records.
  private static Reply undelete(Guard.Call<UndeleteTopicRequest> asked)
      throws IOException, InterruptedException {
    Permissions rights = asked.rights();
    String name = asked.request().name();
    String newName = asked.request().newName();
    boolean isAllowed =
        mayDelete(rights, name)
            && (rights.allowsOnCluster(Operation.CREATE)
                || rights.authorize(Operation.CREATE, ResourceType.TOPIC, newName))
            && (name.equals(newName) || rights.authorize(Operation.READ, ResourceType.TOPIC, name));
    return isAllowed ? asked.pass() : asked.refuse(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  }
}
