package io.millrace.metadata;

import io.millrace.metadata.record.PartitionChangeRecord;
import io.millrace.metadata.record.PartitionRecord;
import io.millrace.protocol.Placement;
import io.millrace.protocol.Uuid;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The part of a partition's state that the controller manages.
///
/// @param replicas the brokers that hold it, the preferred leader first
/// @param directories the log directory of each replica, in the order of `replicas`
/// @param reassignment the replicas that are being added and removed
/// @param inSync the replicas that are known to have all committed records
/// @param leadership the leader and its epoch
/// @param partitionEpoch grows with every change
/// @param impairedSinceMs when it last ceased to be [#isFullyInSync], by the controller's clock; -1
///   while it is whole
public record Partition(
    List<Integer> replicas,
    List<Uuid> directories,
    Reassignment reassignment,
    InSync inSync,
    Leadership leadership,
    int partitionEpoch,
    long impairedSinceMs,
    Placement placement) {

  public static final int NO_LEADER = -1;

  /// The protocol's value for "the leader did not change" in a PartitionChangeRecord.
  private static final int LEADER_UNCHANGED = -2;

  /// The protocol's leader recovery states, in a PartitionRecord and a PartitionChangeRecord.
  private static final byte RECOVERED = 0;

  private static final byte RECOVERING = 1;
  private static final byte RECOVERY_UNCHANGED = -1;

  /// The changes of a reassignment in progress.
  ///
  /// @param removing the replicas that it removes
  /// @param adding the replicas that it adds
  public record Reassignment(List<Integer> removing, List<Integer> adding) {
    public static final Reassignment NONE = new Reassignment(List.of(), List.of());
  }

  /// The replicas that elections consider.
  ///
  /// @param isr the replicas that are in sync
  /// @param elr eligible leader replicas: no longer in sync, but nothing was committed since they
  ///   left the ISR (KIP-966). Their brokers may be fenced
  /// @param lastKnownElr the last leader, once no replica is in sync or eligible
  public record InSync(List<Integer> isr, List<Integer> elr, List<Integer> lastKnownElr) {
    /// `isr` is in sync, and no other replica is eligible.
    public static InSync of(List<Integer> isr) {
      return new InSync(isr, List.of(), List.of());
    }
  }

  /// The leader of a partition.
  ///
  /// @param leader the broker that leads, [#NO_LEADER] if none does
  /// @param epoch the leader epoch, which grows with every election and whenever replicas are
  ///   removed
  /// @param recovering whether the leader may lack committed records, and has not yet reported that
  ///   it has recovered
  /// @param uncleanEpoch the last epoch that began with the election of such a leader, -1 if none
  ///   did. It outlives `recovering`, so that a replica that returns later learns that committed
  ///   records of earlier epochs may be gone
  public record Leadership(int leader, int epoch, boolean recovering, int uncleanEpoch) {
    /// The leadership of a new partition.
    public static Leadership first(int leader) {
      return new Leadership(leader, 0, false, -1);
    }
  }

  /// A partition that the balancer may move.
  public Partition(
      List<Integer> replicas,
      List<Uuid> directories,
      Reassignment reassignment,
      InSync inSync,
      Leadership leadership,
      int partitionEpoch,
      long impairedSinceMs) {
    this(
        replicas,
        directories,
        reassignment,
        inSync,
        leadership,
        partitionEpoch,
        impairedSinceMs,
        Placement.FREE);
  }

  /// Returns a copy with another placement. What describes a reassignment ends with it.
  public Partition with(Placement other) {
    return new Partition(
        replicas,
        directories,
        reassignment,
        inSync,
        leadership,
        partitionEpoch,
        impairedSinceMs,
        isReassigning() ? other : other.settled());
  }

  Partition impairedSince(long sinceMs) {
    return new Partition(
        replicas,
        directories,
        reassignment,
        inSync,
        leadership,
        partitionEpoch,
        sinceMs,
        placement);
  }

  /// The replicas that are in sync.
  public List<Integer> isr() {
    return inSync.isr();
  }

  /// See [InSync#elr].
  public List<Integer> elr() {
    return inSync.elr();
  }

  /// See [InSync#lastKnownElr].
  public List<Integer> lastKnownElr() {
    return inSync.lastKnownElr();
  }

  /// The replicas that a reassignment removes.
  public List<Integer> removing() {
    return reassignment.removing();
  }

  /// The replicas that a reassignment adds.
  public List<Integer> adding() {
    return reassignment.adding();
  }

  /// The replicas that a reassignment is still copying. Commits do not need them.
  public List<Integer> copies() {
    return adding().stream().filter(id -> !isr().contains(id) && !elr().contains(id)).toList();
  }

  public boolean isReassigning() {
    return !removing().isEmpty() || !adding().isEmpty();
  }

  /// Whether a reassignment has copied everything, and cannot end until a replica that stays is in
  /// sync again.
  public boolean awaitsOldReplica() {
    return isReassigning() && isr().containsAll(adding());
  }

  /// Whether the balancer may replace the replica that a reassignment waits for. It may only in its
  /// own moves, because an operator has chosen the replicas of the others.
  public boolean isStalledBalancing() {
    return awaitsOldReplica() && placement().isBalancing();
  }

  /// The number of replicas. During a reassignment this is the target number, without the replicas
  /// that are being removed.
  public int replicationFactor() {
    return replicas.size() - removing().size();
  }

  /// The replicas that the partition has once its reassignment, if any, is complete.
  public List<Integer> targetReplicas() {
    return isReassigning()
        ? replicas.stream().filter(each -> !removing().contains(each)).toList()
        : replicas;
  }

  /// The replicas that the partition had before its reassignment, if any, began.
  public List<Integer> originalReplicas() {
    return isReassigning()
        ? replicas.stream().filter(each -> !adding().contains(each)).toList()
        : replicas;
  }

  /// The broker that leads, [#NO_LEADER] if none does.
  public int leader() {
    return leadership.leader();
  }

  public int leaderEpoch() {
    return leadership.epoch();
  }

  /// See [Leadership#recovering].
  public boolean recovering() {
    return leadership.recovering();
  }

  /// See [Leadership#uncleanEpoch].
  public int uncleanEpoch() {
    return leadership.uncleanEpoch();
  }

  public boolean hasLeader() {
    return leader() != NO_LEADER;
  }

  /// Whether the partition has a leader, and all of its replicas are in sync.
  public boolean isFullyInSync() {
    return hasLeader() && isr().size() == replicas().size();
  }

  /// Whether `broker` holds a replica.
  public boolean isOn(int broker) {
    return replicas.contains(broker);
  }

  /// Whether `broker` is the leader or in the ISR.
  public boolean isLeaderOrInSync(int broker) {
    return leader() == broker || isr().contains(broker);
  }

  /// Whether the replica on `broker` counts as having all committed records.
  public boolean isComplete(int broker) {
    return isr().contains(broker) || elr().contains(broker);
  }

  /// Whether a replica on another broker has all committed records, and has not been reported as
  /// lost.
  public boolean isCompleteWithout(int broker) {
    return replicas.stream()
        .filter(other -> other != broker && isComplete(other))
        .anyMatch(other -> !directory(other).equals(Uuid.LOST_DIRECTORY));
  }

  /// The log directory of the replica on `broker`. Zero if it is not known, or if the broker has no
  /// replica.
  public Uuid directory(int broker) {
    int index = replicas.indexOf(broker);
    return index < 0 || index >= directories.size() ? Uuid.ZERO : directories.get(index);
  }

  // --- Conversion to and from metadata records

  static Partition of(PartitionRecord record) {
    return new Partition(
        List.copyOf(record.replicas()),
        List.copyOf(record.directories()),
        new Reassignment(
            List.copyOf(record.removingReplicas()), List.copyOf(record.addingReplicas())),
        new InSync(
            List.copyOf(record.isr()),
            emptyIfNull(record.eligibleLeaderReplicas()),
            emptyIfNull(record.lastKnownElr())),
        new Leadership(
            record.leader(),
            record.leaderEpoch(),
            record.leaderRecoveryState() == RECOVERING,
            (int) record.uncleanEpoch()),
        record.partitionEpoch(),
        record.sinceMs(),
        Placement.ofBits(record.placement(), Placement.FREE));
  }

  /// The record that creates the partition.
  public PartitionRecord toRecord(Uuid topicId, int index) {
    return PartitionRecord.builder()
        .partitionId(index)
        .topicId(topicId)
        .replicas(replicas)
        .isr(isr())
        .eligibleLeaderReplicas(nullIfEmpty(elr()))
        .lastKnownElr(nullIfEmpty(lastKnownElr()))
        .removingReplicas(removing())
        .addingReplicas(adding())
        .leader(leader())
        .leaderRecoveryState(recoveryState(recovering()))
        .leaderEpoch(leaderEpoch())
        .partitionEpoch(partitionEpoch)
        .directories(directories)
        .sinceMs(impairedSinceMs)
        .uncleanEpoch(uncleanEpoch())
        .placement(placement.equals(Placement.FREE) ? -1 : placement.bits())
        .build();
  }

  /// The partition after a change. If the record names a leader, a new leader epoch begins, even if
  /// the leader stays the same.
  public Partition after(PartitionChangeRecord change) {
    boolean isElection = change.leader() != LEADER_UNCHANGED;
    int epoch = leaderEpoch() + (isElection ? 1 : 0);
    byte recovery = change.leaderRecoveryState();
    Partition after =
        new Partition(
                changed(replicas, change.replicas()),
                changed(directories, change.directories()),
                new Reassignment(
                    changed(removing(), change.removingReplicas()),
                    changed(adding(), change.addingReplicas())),
                new InSync(
                    changed(isr(), change.isr()),
                    changed(elr(), change.eligibleLeaderReplicas()),
                    changed(lastKnownElr(), change.lastKnownElr())),
                new Leadership(
                    isElection ? change.leader() : leader(),
                    epoch,
                    recovery == RECOVERY_UNCHANGED ? recovering() : recovery == RECOVERING,
                    isElection && recovery == RECOVERING ? epoch : uncleanEpoch()),
                partitionEpoch + 1,
                impairedSinceMs)
            .with(Placement.ofBits(change.placement(), placement));
    if (after.isFullyInSync()) {
      return after.impairedSince(-1);
    }
    return isFullyInSync() ? after.impairedSince(change.sinceMs()) : after;
  }

  /// The partition after a ClearElrRecord, which leaves the partition epoch as it is.
  Partition withoutElr() {
    return new Partition(
        replicas,
        directories,
        reassignment,
        InSync.of(isr()),
        leadership,
        partitionEpoch,
        impairedSinceMs,
        placement);
  }

  /// The recovery state of a leader in the protocol.
  public static byte recoveryState(boolean recovering) {
    return recovering ? RECOVERING : RECOVERED;
  }

  private static <T> List<T> changed(List<T> before, @Nullable List<T> after) {
    return after == null ? before : List.copyOf(after);
  }

  private static @Nullable List<Integer> nullIfEmpty(List<Integer> list) {
    return list.isEmpty() ? null : list;
  }

  private static List<Integer> emptyIfNull(@Nullable List<Integer> list) {
    return list == null ? List.of() : List.copyOf(list);
  }
}
