package io.millrace.coordinator.group.share;

import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.assignor.Assignment;
import io.millrace.coordinator.group.context.GroupContext;
import io.millrace.coordinator.group.context.Rebalances;
import io.millrace.coordinator.group.context.SubscribedTopics;
import io.millrace.coordinator.group.membership.AssignmentProtocol;
import io.millrace.coordinator.group.membership.TargetAssignments;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.config.GroupKeys;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Keeps the epoch, the listed topics and the target assignment of share groups up to date.
final class ShareRebalance implements AssignmentProtocol<ShareGroup> {
  private final GroupContext<ShareTimeout> context;
  private final SubscribedTopics hashes = new SubscribedTopics();
  private final TargetAssignments<ShareGroup> targets;

  ShareRebalance(GroupContext<ShareTimeout> context) {
    this.context = context;
    this.targets = new TargetAssignments<>(context, this);
  }

  TargetAssignments<ShareGroup> targets() {
    return targets;
  }

  /// Begins a new epoch if members or topics have changed.
  ///
  /// @param cause of a change of the members; null if they are the same
  void updateEpoch(ShareDraft draft, Rebalances.@Nullable Cause cause) {
    ShareGroup group = draft.group();
    ClusterImage image = context.image();
    Set<String> names = group.subscribedTopics();
    StatefulTopics topics = group.topics().existingIn(image);
    for (String name : names) {
      topics = image.topic(name).map(topics::plus).orElse(topics);
    }
    long hash = hashes.hash(names, image);
    boolean isChanged = draft.update(topics) || hash != group.metadataHash();
    if (cause != null || (isChanged && !group.isEmpty())) {
      draft.bumpEpoch(hash);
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
  public Computation<ShareGroup> computation(ShareGroup group) {
    return new SimpleAssignor(group, context.image());
  }

  @Override
  public void start(Computation<ShareGroup> computation) {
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
    context
        .timeouts()
        .set(reviewName(groupId), Duration.ofMillis(delayMs), new ShareTimeout.Review(groupId));
  }

  @Override
  public void cancelScheduled(String groupId) {
    context.timeouts().cancel(reviewName(groupId));
  }

  private static String reviewName(String groupId) {
    return "share-review:" + groupId;
  }
}
