package io.millrace.broker.transactions;

import io.millrace.broker.replicas.PartitionLocator;
import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.cluster.peer.PeerConnections;
import io.millrace.cluster.topics.StateTopics;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.group.GroupMachine;
import io.millrace.coordinator.transaction.MarkerDelivery;
import io.millrace.coordinator.transaction.TransactionMachine;
import io.millrace.coordinator.transaction.TransactionMarkers;
import io.millrace.coordinator.transaction.TransactionSettings;
import io.millrace.host.Host;
import io.millrace.listeners.settings.BrokerSettings;
import java.util.List;
import java.util.OptionalLong;

/// The transaction coordinator of a broker, with its channels to the partitions of a transaction.
public final class Transactions {
  private final Coordinator<TransactionMachine> coordinator;
  private final TransactionMarkers ownMarkers;

  private final CoordinatorVerification verification;
  private final DecisionClock decisions;

  /// Where the ends of transactions go.
  ///
  /// @param brokers connections reserved for markers. A quota throttles a whole connection, so
  ///   other requests on it could delay them
  public record MarkerChannels(PeerConnections brokers, List<TransactionEndHook> hooks) {}

  /// @param partitions the partitions that this broker leads
  /// @param groups writes the markers into `__consumer_offsets`
  public Transactions(
      Host host,
      BrokerSettings settings,
      ClusterMetadata metadata,
      PartitionLocator partitions,
      Coordinator<GroupMachine> groups,
      PeerConnections peers,
      MarkerChannels markers,
      ProducerIds producerIds) {
    ownMarkers = new LocalTransactionMarkers(partitions, groups, host.clock());
    MarkerDelivery delivery =
        new MarkerDelivery(
            host.clock(),
            new HookedMarkers(
                new ClusterTransactionMarkers(
                    settings.nodeId(), metadata, ownMarkers, markers.brokers(), host),
                metadata,
                markers.hooks()),
            () ->
                producerIds.next() instanceof ProducerIds.Next.Id(long id)
                    ? OptionalLong.of(id)
                    : OptionalLong.empty());
    decisions = new DecisionClock(host.clock(), settings.nodeId(), metadata);
    coordinator =
        new Coordinator<>(
            host.with(decisions),
            StateTopics.TRANSACTIONS,
            TransactionMachine.SCHEMAS,
            metadata,
            context ->
                new TransactionMachine(
                    context,
                    () -> TransactionSettings.of(settings.effective(metadata.committed())),
                    delivery));
    verification =
        new ClusterCoordinatorVerification(
            settings.nodeId(),
            metadata,
            ClusterCoordinatorVerification.Where.of(coordinator),
            new LocalCoordinatorVerification(coordinator),
            peers,
            host.clock());
  }

  public Coordinator<TransactionMachine> coordinator() {
    return coordinator;
  }

  /// The time that a transaction which is decided now gets.
  public long nowMs() {
    return decisions.wallMs();
  }

  /// See [DecisionClock#settle].
  public OptionalLong settledMs() throws InterruptedException {
    return decisions.settle(coordinator);
  }

  /// Writes markers into the partitions that this broker leads.
  public TransactionMarkers ownMarkers() {
    return ownMarkers;
  }

  /// Asks the coordinator of a transaction, wherever it is.
  public CoordinatorVerification verification() {
    return verification;
  }
}
