package io.millrace.replication;

import java.util.List;

/// The state of a partition in the metadata.
///
/// @param leader the broker that leads, -1 if there is none
/// @param leaderEpoch grows with every change of the leader
/// @param partitionEpoch grows with every change of the partition
/// @param replicas the brokers that have a replica
/// @param isr the brokers whose replicas are in sync
/// @param uncleanEpoch the leader epoch that began with the last unclean election, [#NEVER] if
///   there was none. Replicas with records of earlier epochs may have to truncate committed ones to
///   follow the leader
/// @param copies the replicas that a reassignment adds, and that are neither in sync nor eligible
///   to lead
public record PartitionRegistration(
    int leader,
    int leaderEpoch,
    int partitionEpoch,
    List<Integer> replicas,
    List<Integer> isr,
    int uncleanEpoch,
    List<Integer> copies) {
  static final int NEVER = -1;

  /// The leader epoch of the first leader of a partition.
  static final int FIRST_LEADER_EPOCH = 0;

  public PartitionRegistration {
    replicas = List.copyOf(replicas);
    isr = List.copyOf(isr);
    copies = List.copyOf(copies);
  }

  /// The state of a partition that is not being reassigned.
  public PartitionRegistration(
      int leader,
      int leaderEpoch,
      int partitionEpoch,
      List<Integer> replicas,
      List<Integer> isr,
      int uncleanEpoch) {
    this(leader, leaderEpoch, partitionEpoch, replicas, isr, uncleanEpoch, List.of());
  }

  /// The most replicas that a commit may need. Otherwise the move of a partition with fewer
  /// replicas than `min.insync.replicas` would stop its commits until the copy is complete.
  int countedReplicas() {
    return replicas.size() - copies.size();
  }

  /// The state of a partition whose only replica leads it.
  static PartitionRegistration alone(int brokerId, int leaderEpoch) {
    return new PartitionRegistration(
        brokerId, leaderEpoch, 0, List.of(brokerId), List.of(brokerId), NEVER);
  }
}
