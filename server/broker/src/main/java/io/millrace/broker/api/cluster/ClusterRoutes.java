package io.millrace.broker.api.cluster;

import io.millrace.broker.api.ControllerLink;
import io.millrace.broker.api.Controllers;
import io.millrace.broker.api.LocalController;
import io.millrace.broker.replicas.ReplicaMoves;
import io.millrace.host.Clock;
import io.millrace.host.Disk;
import io.millrace.listeners.access.Operation;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.route.Guard;
import io.millrace.listeners.route.Route;
import io.millrace.metadata.FeatureRange;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.controller.balance.Balancer;
import io.millrace.metadata.log.Quorum;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.AddRaftVoterRequest;
import io.millrace.protocol.message.AlterPartitionReassignmentsRequest;
import io.millrace.protocol.message.ElectLeadersRequest;
import io.millrace.protocol.message.ListPartitionReassignmentsRequest;
import io.millrace.protocol.message.UpdateFeaturesRequest;
import io.millrace.storage.directory.LogDirectories;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;

/// The APIs by which operators manage a cluster: leaders, reassignments, features, nodes, the
/// metadata quorum and log directories.
public final class ClusterRoutes {
  private final LocalController local;
  private final Route<ElectLeadersRequest> elect;
  private final Route<AlterPartitionReassignmentsRequest> reassign;
  private final Route<ListPartitionReassignmentsRequest> listReassignments;
  private final Route<UpdateFeaturesRequest> updateFeatures;
  private final Route<AddRaftVoterRequest> addVoter;
  private final List<Route<?>> withoutTimeout;

  /// @param features the feature levels that this node supports, by name
  /// @param quorum the response to DescribeQuorum while this node is the active controller
  public ClusterRoutes(
      LocalController local,
      SortedMap<String, FeatureRange> features,
      Supplier<Quorum.Description> quorum,
      Balancer balancer) {
    this.local = local;
    ControllerRuntime runtime = local.runtime();
    Clock clock = local.clock();
    elect = new Route<>(new ElectLeadersHandler(runtime, clock), ClusterGuards::electLeaders);
    reassign =
        new Route<>(
            new AlterPartitionReassignmentsHandler(runtime, clock),
            ClusterGuards::alterReassignments);
    listReassignments =
        new Route<>(
            new ListPartitionReassignmentsHandler(runtime), Guard.cluster(Operation.DESCRIBE));
    updateFeatures = altering(new UpdateFeaturesHandler(runtime, clock, features));
    addVoter = altering(new AddRaftVoterHandler(local));
    withoutTimeout =
        List.of(
            altering(new AlterBalanceHandler(runtime, balancer, clock)),
            new Route<>(
                new DescribeBalanceHandler(balancer, clock), Guard.cluster(Operation.DESCRIBE)),
            new Route<>(new CheckStopHandler(runtime, clock), Guard.cluster(Operation.DESCRIBE)),
            altering(new UnregisterBrokerHandler(runtime, clock)),
            altering(new UnregisterControllerHandler(runtime, clock)),
            altering(new RemoveRaftVoterHandler(local.clusterId(), runtime.quorum(), clock)),
            new Route<>(
                new DescribeQuorumHandler(quorum, local.nodeId()),
                Guard.cluster(Operation.DESCRIBE)));
  }

  private static <Q extends ApiMessage> Route<Q> altering(ApiHandler<Q> handler) {
    return new Route<>(handler, Guard.cluster(Operation.ALTER));
  }

  public List<Route<?>> atController() {
    List<Route<?>> all = new ArrayList<>(withoutTimeout);
    all.addAll(List.of(elect, reassign, listReassignments, updateFeatures, addVoter));
    all.add(
        new Route<>(
            new DescribeControllersHandler(
                local.clusterId(), local.metadata(), local.runtime().quorum()::describe),
            ClusterGuards::describeCluster));
    return all;
  }

  public List<Route<?>> forwarded(ControllerLink link) {
    List<Route<?>> all = new ArrayList<>();
    withoutTimeout.forEach(route -> all.add(link.forward(route)));
    all.add(link.forward(elect, ElectLeadersRequest::timeoutMs));
    all.add(link.forward(reassign, AlterPartitionReassignmentsRequest::timeoutMs));
    all.add(link.forward(listReassignments, ListPartitionReassignmentsRequest::timeoutMs));
    all.add(link.forward(updateFeatures, UpdateFeaturesRequest::timeoutMs));
    all.add(link.forward(addVoter, AddRaftVoterRequest::timeoutMs));
    return all;
  }

  /// The routes that a broker serves from its own metadata.
  public List<Route<?>> atBroker(Controllers controllers) {
    return List.of(
        new Route<>(
            new DescribeClusterHandler(local.clusterId(), local.metadata(), controllers),
            ClusterGuards::describeCluster));
  }

  /// The routes for the log directories of a broker.
  public static List<Route<?>> ofDirectories(
      LogDirectories directories, ReplicaMoves moves, Disk disk) {
    return List.of(
        new Route<>(new AlterReplicaLogDirsHandler(moves), ClusterGuards::alterReplicaLogDirs),
        new Route<>(new DescribeLogDirsHandler(directories, disk), ClusterGuards::describeLogDirs));
  }
}
