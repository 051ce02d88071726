package io.millrace.replication;

import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The ISR of a partition that this broker leads: the set that the controller knows, the set that
/// the leader has proposed, and the progress of each replica (KIP-497, KIP-841, KIP-903).
///
/// A replica that a proposal adds counts from the moment the proposal is sent. One that it removes
/// counts until the controller has accepted. The high watermark uses this *maximal* ISR, since
/// either set may be in effect at the controller. Guarded by the lock of the [LedPartition].
final class InSyncReplicas {
  /// The backoff after a rejected proposal.
  private static final Duration PAUSE = Duration.ofMillis(200);

  /// After this time, a proposal that got no response can no longer be in flight.
  private static final Duration LONGEST_DELAY = Duration.ofSeconds(30);

  /// Stands for any epoch of a broker.
  private static final long ANY_EPOCH = -1;

  private final Uuid topicId;
  private final TopicPartition name;
  private final PartitionKey key;
  private final LeaderContext context;
  private final long maxLagNanos;
  private final TreeMap<Integer, FollowerProgress> followers = new TreeMap<>();
  private PartitionRegistration registration;

  /// The replicas that were proposed at this partition epoch and may be in effect.
  private final Set<Integer> proposed = new LinkedHashSet<>();

  private IsrChanges.@Nullable Proposal underWay;

  /// Whether the controller is known to have a newer partition epoch. The next proposal waits for
  /// its metadata.
  private boolean isMetadataStale;

  private boolean isUncertain;
  private long uncertainNanos;
  private long pausedUntilNanos;

  InSyncReplicas(
      Uuid topicId,
      TopicPartition name,
      PartitionRegistration registration,
      LeaderContext context) {
    this.topicId = topicId;
    this.name = name;
    this.key = PartitionKey.byId(topicId, name.partition());
    this.registration = registration;
    this.context = context;
    this.maxLagNanos = context.maxLag().toNanos();
    long now = context.clock().nanos();
    this.pausedUntilNanos = now;
    addFollowers(now);
  }

  PartitionRegistration registration() {
    return registration;
  }

  /// Applies a state of the partition, unless a newer one is known.
  void update(PartitionRegistration newer) {
    if (newer.partitionEpoch() < registration.partitionEpoch() || newer.equals(registration)) {
      return;
    }
    // The response to a proposal does not list the replicas; only the metadata does.
    if (newer.partitionEpoch() > registration.partitionEpoch()) {
      proposed.clear();
      underWay = null;
      isMetadataStale = false;
      isUncertain = false;
    }
    for (FollowerProgress follower : followers.values()) {
      if (registration.isr().contains(follower.brokerId)
          && !newer.isr().contains(follower.brokerId)) {
        follower.forgetLastFetch();
      }
    }
    registration = newer;
    followers.keySet().removeIf(id -> !newer.replicas().contains(id));
    addFollowers(context.clock().nanos());
  }

  /// In-sync replicas count as caught up now, others do not until they have fetched.
  private void addFollowers(long now) {
    for (int id : registration.replicas()) {
      if (id != context.brokerId() && !followers.containsKey(id)) {
        boolean isInSync = registration.isr().contains(id);
        followers.put(id, new FollowerProgress(id, isInSync ? now : now - maxLagNanos - 1));
      }
    }
  }

  @Nullable FollowerProgress follower(int brokerId) {
    return followers.get(brokerId);
  }

  boolean hasFollowers() {
    return !followers.isEmpty();
  }

  /// Whether every replica is in sync and nothing is proposed.
  boolean isComplete() {
    return proposed.isEmpty() && registration.isr().size() == registration.replicas().size();
  }

  /// Whether each follower has all records and is in sync, or is out of sync and cannot join before
  /// it fetches or its broker changes.
  boolean isSettled(long leaderEnd) {
    for (FollowerProgress follower : followers.values()) {
      boolean isSettled =
          registration.isr().contains(follower.brokerId)
              ? follower.endOffset() == leaderEnd
              : follower.endOffset() == FollowerProgress.UNKNOWN || !isAlive(follower.brokerId);
      if (!isSettled) {
        return false;
      }
    }
    return proposed.isEmpty();
  }

  private boolean mayBeInSync(int brokerId) {
    return registration.isr().contains(brokerId) || proposed.contains(brokerId);
  }

  /// Returns the lowest end offset among all replicas that are in the ISR or may join it.
  ///
  /// The leader also waits for a replica that has caught up and may join. Otherwise that replica
  /// would never reach a constantly advancing high watermark.
  ///
  /// @param own the offset up to which the leader itself has the records, flushed if the topic
  ///   requires that
  /// @param leaderEnd the log end offset of the leader
  long commonEnd(long own, long leaderEnd) {
    long common = own;
    if (followers.isEmpty()) {
      return common;
    }
    long now = context.clock().nanos();
    for (FollowerProgress follower : followers.values()) {
      if (follower.endOffset() < common && isAwaited(follower, leaderEnd, now)) {
        common = follower.endOffset();
      }
    }
    return common;
  }

  /// The lowest log start offset of the leader and of all replicas that are alive (KIP-107).
  /// Deleted records below it cannot reappear.
  ///
  /// With fewer than `required` replicas in sync, those that are down count too. They have all
  /// committed records, so they may be elected without catching up (KIP-966).
  long lowWatermark(long leaderStart, int required) {
    boolean awaitsAll = registration.isr().stream().filter(this::isAlive).count() < required;
    long least = leaderStart;
    for (FollowerProgress follower : followers.values()) {
      if (follower.startOffset() < least && (awaitsAll || isAlive(follower.brokerId))) {
        least = follower.startOffset();
      }
    }
    return least;
  }

  private boolean isAlive(int brokerId) {
    return brokerId == context.brokerId() || context.brokers().isEligible(key, brokerId, ANY_EPOCH);
  }

  /// The highest log start offset of the followers; `Long.MAX_VALUE` until all have fetched.
  long highestStart() {
    return followers.values().stream()
        .mapToLong(
            each ->
                each.endOffset() == FollowerProgress.UNKNOWN ? Long.MAX_VALUE : each.startOffset())
        .max()
        .orElse(0);
  }

  /// Whether the high watermark waits for this replica.
  boolean isAwaited(int brokerId, long leaderEnd) {
    FollowerProgress follower = followers.get(brokerId);
    return follower != null && isAwaited(follower, leaderEnd, context.clock().nanos());
  }

  private boolean isAwaited(FollowerProgress follower, long leaderEnd, long now) {
    return mayBeInSync(follower.brokerId) || mayJoin(follower, leaderEnd, now);
  }

  private boolean mayJoin(FollowerProgress follower, long leaderEnd, long now) {
    return follower.endOffset() != FollowerProgress.UNKNOWN
        && follower.wasNearEnd(leaderEnd, now, maxLagNanos)
        && isEligible(follower);
  }

  private boolean isEligible(FollowerProgress follower) {
    return context.brokers().isEligible(key, follower.brokerId, follower.brokerEpoch());
  }

  /// Notes which followers have all records.
  void noteCaughtUpFollowers(long leaderEnd) {
    long now = context.clock().nanos();
    followers.values().forEach(follower -> follower.noteIfCaughtUp(leaderEnd, now));
  }

  /// Returns the ISR change to propose now, if any. It removes lagging replicas. If there are none,
  /// it adds replicas that have reached `least` and have deleted the records that the leader has
  /// deleted. Otherwise those records would reappear if the replica became leader.
  ///
  /// @param least the high watermark, or the start offset of the leader epoch if that is higher
  /// @param commits whether enough replicas are in sync for the high watermark to advance
  Optional<IsrChanges.Proposal> propose(
      long least, long leaderStart, long leaderEnd, boolean commits) {
    long now = context.clock().nanos();
    if (underWay != null || isMetadataStale || now - pausedUntilNanos < 0) {
      return Optional.empty();
    }
    List<Integer> isr = registration.isr();
    List<Integer> wanted = new ArrayList<>(isr);
    wanted.removeIf(id -> isLagging(id, leaderEnd, now));
    if (wanted.size() == isr.size()) {
      for (FollowerProgress follower : followers.values()) {
        if (!isr.contains(follower.brokerId)
            && follower.endOffset() >= least
            && follower.startOffset() >= leaderStart
            && (commits || isNearEnd(follower, leaderEnd, now))
            && isEligible(follower)) {
          wanted.add(follower.brokerId);
        }
      }
    }
    // A replica from a proposal without a response holds back the high watermark. If it may not
    // join any more, the unchanged ISR is proposed: its new epoch rules that proposal out.
    if (wanted.size() == isr.size() && isr.containsAll(proposed)) {
      return Optional.empty();
    }
    proposed.addAll(wanted);
    IsrChanges.Proposal proposal =
        new IsrChanges.Proposal(
            topicId,
            name,
            registration.leaderEpoch(),
            registration.partitionEpoch(),
            wanted.stream().map(this::member).toList());
    underWay = proposal;
    return Optional.of(proposal);
  }

  /// Whether a replica with all records has some below `leaderStart` too.
  boolean awaitsDeletion(long leaderStart, long leaderEnd) {
    for (FollowerProgress each : followers.values()) {
      if (each.endOffset() == leaderEnd && each.startOffset() < leaderStart) {
        return true;
      }
    }
    return false;
  }

  /// A replica may replace this leader as soon as it is in sync, as in a drain. While nothing is
  /// committed, the high watermark can be far behind the records acknowledged with `acks=1`.
  private boolean isNearEnd(FollowerProgress follower, long leaderEnd, long now) {
    return follower.endOffset() >= leaderEnd
        || (follower.keepsUp() && follower.wasNearEnd(leaderEnd, now, maxLagNanos));
  }

  private boolean isLagging(int brokerId, long leaderEnd, long now) {
    FollowerProgress follower = followers.get(brokerId);
    return follower != null && !follower.isCaughtUp(leaderEnd, now, maxLagNanos);
  }

  private IsrChanges.Member member(int brokerId) {
    FollowerProgress follower = followers.get(brokerId);
    long epoch = follower == null ? context.brokers().epoch(brokerId) : follower.brokerEpoch();
    return new IsrChanges.Member(brokerId, epoch);
  }

  /// Applies the outcome of a proposal. Does nothing if newer metadata has superseded it.
  void settle(IsrChanges.Proposal proposal, IsrChanges.Outcome outcome) {
    if (!proposal.equals(underWay)) {
      return;
    }
    underWay = null;
    long now = context.clock().nanos();
    switch (outcome) {
      case IsrChanges.Outcome.Accepted accepted -> accepted(accepted, now);
      case IsrChanges.Outcome.Refused(ErrorCode error) -> refused(error, now);
      case IsrChanges.Outcome.Unknown() -> {
        isUncertain = true;
        uncertainNanos = now;
      }
    }
  }

  private void accepted(IsrChanges.Outcome.Accepted accepted, long now) {
    if (accepted.leaderEpoch() != registration.leaderEpoch()
        || !accepted.isr().containsAll(registration.isr())) {
      // Removed replicas may have been needed for commits. That depends on the settings at that
      // moment, which arrive with the metadata.
      isMetadataStale = true;
    } else if (accepted.partitionEpoch() == registration.partitionEpoch()) {
      // An older controller keeps the epoch if a proposal changes nothing.
      noteWithoutEffect(now);
    } else {
      update(
          new PartitionRegistration(
              registration.leader(),
              accepted.leaderEpoch(),
              accepted.partitionEpoch(),
              registration.replicas(),
              accepted.isr(),
              registration.uncleanEpoch(),
              registration.copies().stream().filter(id -> !accepted.isr().contains(id)).toList()));
    }
  }

  private void refused(ErrorCode error, long now) {
    if (error == ErrorCode.INVALID_UPDATE_VERSION
        || error == ErrorCode.FENCED_LEADER_EPOCH
        || error == ErrorCode.NEW_LEADER_ELECTED) {
      // The partition has changed already, perhaps by an earlier proposal of this leader.
      isMetadataStale = true;
      pausedUntilNanos = now + PAUSE.toNanos();
    } else {
      noteWithoutEffect(now);
    }
  }

  private void noteWithoutEffect(long now) {
    pausedUntilNanos = now + PAUSE.toNanos();
    // An earlier proposal without a response might still arrive and be accepted.
    if (!isUncertain || now - uncertainNanos > LONGEST_DELAY.toNanos()) {
      isUncertain = false;
      proposed.clear();
    }
  }

  /// The replica in `rack` from which a consumer should read `offset` (KIP-392): the most advanced
  /// in-sync replica that has it. Empty if the leader itself is in that rack.
  Optional<Integer> nearest(String rack, long offset) {
    if (rack.isEmpty()
        || !context.isRackAware()
        || context.brokers().rack(context.brokerId()).filter(rack::equals).isPresent()) {
      return Optional.empty();
    }
    return followers.values().stream()
        .filter(
            follower ->
                registration.isr().contains(follower.brokerId)
                    && follower.endOffset() >= offset
                    && follower.startOffset() <= offset
                    && context.brokers().rack(follower.brokerId).filter(rack::equals).isPresent()
                    && isEligible(follower))
        .max(Comparator.comparingLong(FollowerProgress::endOffset))
        .map(follower -> follower.brokerId);
  }
}
