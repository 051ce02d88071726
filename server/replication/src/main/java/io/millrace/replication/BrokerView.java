package io.millrace.replication;

import io.millrace.protocol.TopicPartition;
import java.util.Optional;

/// The brokers of the cluster, as the latest metadata shows them to the leaders on this broker.
public interface BrokerView {
  /// The view of a broker that is alone in its cluster.
  BrokerView NONE =
      new BrokerView() {
        @Override
        public long epoch(int brokerId) {
          return -1;
        }

        @Override
        public boolean isEligible(PartitionKey partition, int brokerId, long brokerEpoch) {
          return false;
        }

        @Override
        public Optional<String> rack(int brokerId) {
          return Optional.empty();
        }

        @Override
        public boolean hasControllerContact() {
          return true;
        }
      };

  /// The epoch of the broker's registration, -1 if it has none.
  long epoch(int brokerId);

  /// Whether the controller would accept the replica of a partition on this broker as in sync. The
  /// broker has to be registered with this epoch (-1 stands for any), neither fenced nor in
  /// controlled shutdown, and the log directory of the replica has to be online.
  boolean isEligible(PartitionKey partition, int brokerId, long brokerEpoch);

  /// Whether a fetch comes from the registered process of its broker, as far as the fetch tells.
  default boolean isRegistered(FetchReader follower) {
    return follower.brokerEpoch() < 0 || follower.brokerEpoch() == epoch(follower.replicaId());
  }

  Optional<String> rack(int brokerId);

  /// Whether the controller has heard from this broker recently enough. If not, it may have
  /// considered the broker dead and elected other leaders for its partitions.
  boolean hasControllerContact();

  /// Asks a broker whether it has a partition in this leader epoch. False if it does not respond.
  default boolean confirmsEpoch(int brokerId, TopicPartition partition, int leaderEpoch)
      throws InterruptedException {
    return false;
  }
}
