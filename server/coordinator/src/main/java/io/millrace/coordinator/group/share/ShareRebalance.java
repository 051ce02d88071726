package io.millrace.coordinator.group.share;

import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.assignor.Assignment;
import io.millrace.coordinator.group.context.GroupContext;
import io.millrace.coordinator.group.context.Rebalances;
import io.millrace.coordinator.group.context.SubscribedTopics;
import io.millrace.coordinator.group.membership.EpochTimers;
import io.millrace.coordinator.group.membership.GroupDraft;
import io.millrace.coordinator.group.membership.PartitionProtocol;
import io.millrace.coordinator.group.membership.TargetAssignments;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.config.GroupKeys;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Keeps the epoch, the listed topics and the target assignment of share groups up to date.
final class ShareRebalance implements PartitionProtocol<ShareGroup> {
  private final GroupContext<ShareTimeout> context;
  private final EpochTimers<ShareTimeout> timers;
  private final SubscribedTopics hashes = new SubscribedTopics();
  private final TargetAssignments<ShareGroup, Assignment> targets;

  ShareRebalance(GroupContext<ShareTimeout> context) {
    this.context = context;
    this.timers = new EpochTimers<>(context.timeouts(), "share");
    this.targets = new TargetAssignments<>(context, this);
  }

  TargetAssignments<ShareGroup, Assignment> targets() {
    return targets;
  }

  EpochTimers<ShareTimeout> timers() {
    return timers;
  }

  /// Writes the topics if they have changed, and returns whether they have.
  static boolean updateTopics(GroupDraft<ShareGroup> draft, StatefulTopics topics) {
    if (topics.equals(draft.group().topics())) {
      return false;
    }
    draft.write(ShareRecords.topics(draft.group().id(), topics));
    return true;
  }

  static void bumpEpoch(GroupDraft<ShareGroup> draft, long metadataHash) {
    ShareGroup group = draft.group();
    draft.write(ShareRecords.epoch(group.id(), group.epoch() + 1, metadataHash));
  }

  /// Begins a new epoch if members or topics have changed.
  ///
  /// @param cause of a change of the members; null if they are the same
  void updateEpoch(GroupDraft<ShareGroup> draft, Rebalances.@Nullable Cause cause) {
    ShareGroup group = draft.group();
    ClusterImage image = context.image();
    Set<String> names = group.subscribedTopics();
    StatefulTopics topics = group.topics().existingIn(image);
    for (String name : names) {
      topics = image.topic(name).map(topics::plus).orElse(topics);
    }
    long hash = hashes.hash(names, image);
    boolean isChanged = updateTopics(draft, topics) || hash != group.metadataHash();
    if (cause != null || (isChanged && !group.isEmpty())) {
      bumpEpoch(draft, hash);
      Rebalances.Cause counted = cause == null ? Rebalances.Cause.CHANGED : cause;
      draft.afterwards(() -> context.groups().rebalances().count(group.id(), counted));
    }
  }

  /// Returns whether the delta may affect assignments.
  boolean onMetadata(ImageDelta delta) {
    if (!delta.changedBrokers().isEmpty()) {
      hashes.forget(); // racks may have changed
    }
    return SubscribedTopics.isChanged(delta);
  }

  @Override
  public Computation<ShareGroup, Assignment> computation(ShareGroup group) {
    return new SimpleAssignor(group, context.image());
  }

  @Override
  public void start(Computation<ShareGroup, Assignment> computation) {
    context.computations().start(() -> new ShareTimeout.Computed(computation, computation.run()));
  }

  @Override
  public @Nullable String currentId(ShareGroup before, ShareGroup now, String memberId) {
    return now.members().containsKey(memberId) ? memberId : null;
  }

  @Override
  public StateRecord targetRecord(String groupId, String memberId, Assignment target) {
    return ShareRecords.target(groupId, memberId, target);
  }

  @Override
  public StateRecord targetEpochRecord(String groupId, int epoch, long wallMs) {
    return ShareRecords.targetEpoch(groupId, epoch, wallMs);
  }

  @Override
  public long intervalMs(String groupId) {
    return context.settings().group(groupId).get(GroupKeys.SHARE_ASSIGNMENT_INTERVAL_MS);
  }

  @Override
  public void schedule(String groupId, long delayMs) {
    timers.awaitAssignment(groupId, delayMs, new ShareTimeout.Review(groupId));
  }

  @Override
  public void cancelScheduled(String groupId) {
    timers.cancelAssignment(groupId);
  }
}
