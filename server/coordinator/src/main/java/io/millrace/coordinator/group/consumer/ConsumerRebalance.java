package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.Now;
import io.millrace.coordinator.group.assignor.Assignment;
import io.millrace.coordinator.group.context.Caller;
import io.millrace.coordinator.group.context.GroupContext;
import io.millrace.coordinator.group.context.Rebalances;
import io.millrace.coordinator.group.context.Rebalances.Cause;
import io.millrace.coordinator.group.context.SubscribedTopics;
import io.millrace.coordinator.group.membership.GroupDraft;
import io.millrace.coordinator.group.membership.MemberAssignment;
import io.millrace.coordinator.group.membership.MemberState;
import io.millrace.coordinator.group.membership.Reconciliation;
import io.millrace.coordinator.group.membership.TargetAssignments;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.protocol.Uuid;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The steps by which a consumer group gets a new assignment. A change of a member or a topic bumps
/// the epoch of the group, a new epoch needs a target assignment, and each member is moved towards
/// its target.
///
/// All steps work on a [GroupDraft]. The fields are soft state that saves work.
final class ConsumerRebalance {
  private final GroupContext<ConsumerTimeout> context;
  private final ConsumerSettings settings;
  private final ConsumerTimers timers;
  private final TargetAssignments<ConsumerGroup, Assignment> targets;
  private final TopicRegexes regexes;
  private final SubscribedTopics topics = new SubscribedTopics();

  /// Groups whose metadata hash is up to date.
  private final TreeSet<String> current = new TreeSet<>();

  ConsumerRebalance(
      GroupContext<ConsumerTimeout> context,
      ConsumerSettings settings,
      ConsumerTimers timers,
      TargetAssignments<ConsumerGroup, Assignment> targets,
      TopicSearches searches) {
    this.context = context;
    this.settings = settings;
    this.timers = timers;
    this.targets = targets;
    this.regexes = new TopicRegexes(context, settings, searches);
  }

  void begin() {
    regexes.begin();
  }

  void onMetadata(ImageDelta delta) {
    if (SubscribedTopics.isChanged(delta)) {
      current.clear();
      if (!delta.changedBrokers().isEmpty() || !delta.deletedTopics().isEmpty()) {
        topics.forget();
      }
      regexes.onMetadata(delta);
    }
  }

  /// Forgets a group that was removed.
  void forget(String groupId) {
    current.remove(groupId);
    targets.forget(groupId);
  }

  /// Writes the changes of a member, and a new epoch of the group if the assignment depends on
  /// them.
  void update(
      GroupDraft<ConsumerGroup> draft,
      ConsumerMember before,
      ConsumerMember updated,
      Caller caller,
      Now now) {
    String groupId = draft.group().id();
    ConsumerGroup group = draft.group();
    boolean isNew = group.member(updated.id()) == null;
    boolean isChanged = isNew || !updated.metadata().equals(before.metadata());
    boolean topicsChanged = !updated.topicNames().equals(before.topicNames());
    boolean regexesChanged =
        regexes.resolve(draft, before.regex(), updated.regex(), caller.sees(), now.wallMs());
    if (isChanged) {
      draft.write(ConsumerRecords.member(groupId, updated.id(), updated.metadata()));
      regexes.forget(draft, before.regex());
    }
    boolean assignorChanged =
        isChanged
            && !settings.assignor(group).name().equals(settings.assignor(draft.group()).name());
    Cause cause = isNew ? cause(draft, updated) : Cause.CHANGED;
    updateEpoch(draft, topicsChanged || regexesChanged || assignorChanged ? cause : null);
  }

  private Cause cause(GroupDraft<ConsumerGroup> draft, ConsumerMember joining) {
    Rebalances rebalances = context.groups().rebalances();
    String groupId = draft.group().id();
    if (!rebalances.hasLeft(groupId, joining.id())) {
      return Cause.JOINED;
    }
    draft.afterwards(() -> rebalances.noteReturn(groupId, joining.id()));
    return Cause.RETURNED;
  }

  /// Replaces a static member that rejoins with a new member id, and keeps its partitions.
  static ConsumerMember replaceStatic(
      GroupDraft<ConsumerGroup> draft, ConsumerMember old, String newId) {
    String groupId = draft.group().id();
    Assignment target = draft.group().targetOf(old.id());
    MemberAssignment current = old.current().withEpochs(0, 0);
    draft.write(ConsumerRecords.noMember(groupId, old.id()));
    draft.write(ConsumerRecords.member(groupId, newId, old.metadata()));
    draft.write(ConsumerRecords.target(groupId, newId, target));
    draft.write(ConsumerRecords.current(groupId, newId, current));
    return new ConsumerMember(newId, old.metadata(), current);
  }

  /// Remembers that a member is gone, and why.
  void note(ConsumerGroup group, ConsumerMember member, Cause cause, Now now) {
    context.noteDeparture(
        group.id(),
        member.id(),
        member.metadata().clientId(),
        member.metadata().clientHost(),
        cause,
        now);
  }

  /// Bumps the group epoch if `news` is set, if the group's topics have changed, or if members were
  /// waiting for a higher record size limit and it has been raised.
  ///
  /// @param news why the group needs a new assignment; null if only its topics may have changed
  void updateEpoch(GroupDraft<ConsumerGroup> draft, @Nullable Cause news) {
    ConsumerGroup group = draft.group();
    boolean isChanged = news != null || targets.mayHaveRoom(group.id());
    if (!isChanged && current.contains(group.id())) {
      return;
    }
    long hash = topics.hash(group.subscribedTopics(), context.image());
    if (isChanged || group.target().epoch() == 0 || hash != group.metadataHash()) {
      draft.write(ConsumerRecords.epoch(group.id(), group.epoch() + 1, hash));
      Cause cause = news == null ? Cause.CHANGED : news;
      draft.afterwards(() -> context.groups().rebalances().count(group.id(), cause));
    }
    draft.afterwards(() -> current.add(group.id()));
    if (group.hasPartitionMetadata()) {
      draft.write(ConsumerRecords.noPartitionMetadata(group.id()));
    }
  }

  /// Moves a member a step towards its target, and returns the updated member.
  ///
  /// @param reported the partitions that the member reports as its own; null if it does not report
  ///   any
  ConsumerMember reconcile(
      GroupDraft<ConsumerGroup> draft, ConsumerMember member, @Nullable Assignment reported) {
    String groupId = draft.group().id();
    ConsumerGroup group = draft.group();
    ClusterImage image = context.image();
    Predicate<Uuid> subscription =
        id -> image.topic(id).filter(topic -> group.isSubscribed(member, topic.name())).isPresent();
    MemberAssignment next =
        new Reconciliation(group, member.id(), member.current(), subscription, reported).next();
    if (next.equals(member.current())) {
      return member;
    }
    ConsumerMember reconciled = member.with(next);
    draft.write(ConsumerRecords.current(groupId, member.id(), next));
    if (!member.usesClassicProtocol()) {
      if (next.state() == MemberState.UNREVOKED_PARTITIONS) {
        draft.afterwards(() -> timers.awaitRevocation(groupId, reconciled));
      } else {
        draft.afterwards(() -> timers.cancelRevocation(groupId, member.id()));
      }
    }
    return reconciled;
  }
}
