package io.millrace.broker.replicas;

import io.millrace.metadata.Broker;
import io.millrace.metadata.ImageDelta;
import io.millrace.protocol.TopicPartition;
import io.millrace.replication.FollowedPartition;
import io.millrace.replication.LeaderContext;
import io.millrace.replication.LedPartition;
import io.millrace.replication.PartitionRegistration;
import io.millrace.replication.Partitions;
import io.millrace.replication.Replica;
import io.millrace.replication.ReplicaFetchers;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes the replicas of this broker leaders or followers. A role lasts for one leader epoch. Used
/// by the task that announces images.
public final class ReplicaRoles {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaRoles.class);

  private final LeaderContext context;
  private final ReplicaFetchers fetchers;
  private final Partitions partitions;
  private final List<PartitionListener> listeners;

  /// @param partitions where clients find the partitions
  public ReplicaRoles(
      LeaderContext context,
      ReplicaFetchers fetchers,
      Partitions partitions,
      List<PartitionListener> listeners) {
    this.context = context;
    this.fetchers = fetchers;
    this.partitions = partitions;
    this.listeners = listeners;
  }

  int brokerId() {
    return context.brokerId();
  }

  /// Makes a replica the leader of its partition, or notifies a leader of changes within its epoch.
  void lead(
      TopicPartition name,
      Replica replica,
      PartitionRegistration registration,
      int minInsyncReplicas)
      throws IOException {
    Optional<LedPartition> led = partitions.find(name);
    if (led.isPresent() && led.get().leaderEpoch() == registration.leaderEpoch()) {
      led.get().update(registration, minInsyncReplicas);
      return;
    }
    LedPartition partition;
    if (led.isPresent() && led.get().isRenewedBy(registration)) {
      partition = renew(led.get(), registration, minInsyncReplicas);
    } else {
      end(name);
      partition = new LedPartition(replica, registration, context, minInsyncReplicas);
    }
    if (registration.uncleanEpoch() == registration.leaderEpoch()) {
      LOG.warn(
          "This broker leads {} after an unclean election: what was committed from offset {} on may be"
              + " lost. New records get those offsets again, so reset the groups that had read"
              + " beyond it (millrace group seek)",
          name,
          partition.log().logEndOffset());
    }
    for (PartitionListener listener : listeners) {
      listener.beforeLeading(partition);
    }
    partitions.add(partition);
    listeners.forEach(listener -> listener.onLeading(partition));
  }

  private LedPartition renew(
      LedPartition led, PartitionRegistration registration, int minInsyncReplicas)
      throws IOException {
    listeners.forEach(listener -> listener.onResigning(led.name()));
    try {
      return led.renew(registration, minInsyncReplicas);
    } catch (IOException e) {
      partitions.remove(led.name());
      throw e;
    }
  }

  /// Whether this broker leads a partition, and continues to without a break.
  boolean keepsLeading(TopicPartition name, PartitionRegistration registration) {
    return partitions
        .find(name)
        .filter(
            led -> led.leaderEpoch() == registration.leaderEpoch() || led.isRenewedBy(registration))
        .isPresent();
  }

  /// Makes a replica follow the leader of its partition, or notifies a follower of changes within
  /// its epoch.
  void follow(TopicPartition name, Replica replica, PartitionRegistration registration) {
    boolean isCopy = registration.copies().contains(brokerId());
    Optional<FollowedPartition> followed = partitions.findFollowed(name);
    if (followed.isPresent() && followed.get().leaderEpoch() == registration.leaderEpoch()) {
      followed.get().update(registration);
      followed.get().setCopy(isCopy);
      return;
    }
    end(name);
    FollowedPartition partition = new FollowedPartition(replica, registration);
    partition.setCopy(isCopy);
    if (registration.isr().contains(brokerId())) {
      partition.noteInSync();
    }
    partitions.add(partition);
    fetchers.follow(partition);
  }

  boolean hasRole(TopicPartition name) {
    return partitions.find(name).isPresent() || partitions.findFollowed(name).isPresent();
  }

  /// Ends the role of a replica, if it has one. Its log stays open.
  void end(TopicPartition name) {
    if (partitions.find(name).isPresent()) {
      listeners.forEach(listener -> listener.onResigning(name));
      partitions.remove(name);
    }
    partitions.removeFollowed(name).ifPresent(fetchers::unfollow);
  }

  /// Passes the new `min.insync.replicas` to the leader of a partition, if it is on this broker.
  void updateMinInsyncReplicas(TopicPartition name, int count) {
    partitions.find(name).ifPresent(led -> led.updateMinInsyncReplicas(count));
  }

  /// Makes all leaders review their followers, after a broker has joined or left.
  void reviewFollowers() {
    partitions.led().forEach(LedPartition::reviewReplicas);
  }

  /// Ends the connections to the earlier processes of brokers that have registered again.
  void reconnectToRestarted(ImageDelta delta) {
    for (int id : delta.changedBrokers()) {
      Optional<Long> before = delta.before().broker(id).map(Broker::epoch);
      if (before.isPresent() && !before.equals(delta.after().broker(id).map(Broker::epoch))) {
        fetchers.reconnect(id);
      }
    }
  }

  /// Limits the bytes per second of throttled replicas, as leaders and as followers.
  void limitRates(long asLeaders, long asFollowers, long forBalancing) {
    fetchers.throttles().balancing().limitTo(forBalancing);
    context.throttle().limitTo(asLeaders);
    fetchers.throttles().configured().limitTo(asFollowers);
  }
}
