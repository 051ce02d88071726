package io.millrace.coordinator.group.membership;

import io.millrace.coordinator.group.assignor.Assignment;
import io.millrace.protocol.Uuid;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Moves a member a step towards its target assignment with each response. First the member revokes
/// partitions that are not in its target. It gets new partitions after their former owners have
/// revoked them, so no partition has two readers.
///
/// | state | next step |
/// |---|---|
/// | STABLE | has the target of its epoch; continues with a newer target |
/// | UNREVOKED_PARTITIONS | stays in its epoch until it no longer reports the partitions that it must revoke |
/// | UNRELEASED_PARTITIONS | is in the epoch of the target and waits for partitions of other members |
public final class Reconciliation {
  private final Membership group;
  private final String memberId;
  private final MemberAssignment current;
  private final Predicate<Uuid> subscription;
  private final @Nullable Assignment reported;

  /// @param subscription whether the member subscribes to the topic with this id
  /// @param reported the partitions that the member reports as its own; null if it does not report
  ///   any
  public Reconciliation(
      Membership group,
      String memberId,
      MemberAssignment current,
      Predicate<Uuid> subscription,
      @Nullable Assignment reported) {
    this.group = group;
    this.memberId = memberId;
    this.current = current;
    this.subscription = subscription;
    this.reported = reported;
  }

  /// The state of the member after this step; the same object if nothing changes.
  public MemberAssignment next() {
    boolean fits = hasOnlySubscribed();
    if (fits && current.isReconciledTo(group.target().epoch())) {
      return current;
    }
    return switch (current.state()) {
      case STABLE -> {
        if (current.epoch() != group.target().epoch()) {
          yield towardsTarget();
        }
        yield shrunk();
      }
      case UNREVOKED_PARTITIONS -> {
        if (!mayStillRead(current.pendingRevocation())) {
          yield towardsTarget();
        }
        yield fits ? current : shrunk();
      }
      case UNRELEASED_PARTITIONS, UNKNOWN -> towardsTarget();
    };
  }

  private boolean hasOnlySubscribed() {
    for (Uuid topic : current.assigned().byTopic().keySet()) {
      if (!subscription.test(topic)) {
        return false;
      }
    }
    return true;
  }

  /// Whether the member reports any of these partitions, or does not report its partitions.
  private boolean mayStillRead(OwnedPartitions partitions) {
    return reported == null || partitions.containsAnyOf(reported);
  }

  /// Revokes partitions of topics that the member no longer subscribes to, without waiting for a
  /// new target.
  private MemberAssignment shrunk() {
    OwnedPartitions.Builder kept = new OwnedPartitions.Builder();
    OwnedPartitions.Builder revoked = new OwnedPartitions.Builder();
    current
        .assigned()
        .byTopic()
        .forEach(
            (topic, epochs) ->
                epochs.forEach(
                    (partition, epoch) ->
                        (subscription.test(topic) ? kept : revoked).put(topic, partition, epoch)));
    OwnedPartitions pending = revoked.putAll(current.pendingRevocation()).build();
    if (mayStillRead(pending)) {
      return at(current.epoch(), MemberState.UNREVOKED_PARTITIONS, kept.build(), pending);
    }
    return at(current.epoch(), current.state(), kept.build(), current.pendingRevocation());
  }

  private MemberAssignment towardsTarget() {
    int epoch = group.target().epoch();
    Assignment target = group.target().of(memberId);
    OwnedPartitions.Builder kept = new OwnedPartitions.Builder();
    OwnedPartitions.Builder revoked = new OwnedPartitions.Builder();
    TreeSet<Uuid> subscribed = new TreeSet<>();
    for (int i = 0; i < target.topicCount(); i++) {
      if (subscription.test(target.topic(i))) {
        subscribed.add(target.topic(i));
      }
    }
    current
        .assigned()
        .byTopic()
        .forEach(
            (topic, epochs) ->
                epochs.forEach(
                    (partition, gotIn) ->
                        (subscribed.contains(topic) && target.contains(topic, partition)
                                ? kept
                                : revoked)
                            .put(topic, partition, gotIn)));
    OwnedPartitions pending = revoked.build();
    if (!pending.isEmpty() && mayStillRead(pending)) {
      return at(current.epoch(), MemberState.UNREVOKED_PARTITIONS, kept.build(), pending);
    }
    boolean isComplete = true;
    for (int i = 0; i < target.topicCount(); i++) {
      Uuid topic = target.topic(i);
      for (int j = 0; subscribed.contains(topic) && j < target.partitionCount(i); j++) {
        int partition = target.partition(i, j);
        if (current.assigned().contains(topic, partition)) {
          continue;
        }
        if (group.isOwnedByAnother(memberId, topic, partition)) {
          isComplete = false;
        } else {
          kept.put(topic, partition, epoch);
        }
      }
    }
    return at(
        epoch,
        isComplete ? MemberState.STABLE : MemberState.UNRELEASED_PARTITIONS,
        kept.build(),
        OwnedPartitions.NONE);
  }

  private MemberAssignment at(
      int epoch, MemberState state, OwnedPartitions assigned, OwnedPartitions pending) {
    int previous = epoch == current.epoch() ? current.previousEpoch() : current.epoch();
    MemberAssignment next = new MemberAssignment(epoch, previous, state, assigned, pending);
    return next.equals(current) ? current : next;
  }
}
