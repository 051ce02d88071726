package io.millrace.coordinator.group.share;

import io.millrace.coordinator.Decision;
import io.millrace.coordinator.Now;
import io.millrace.coordinator.group.context.Group;
import io.millrace.coordinator.group.context.GroupContext;
import io.millrace.coordinator.group.context.Groups;
import io.millrace.coordinator.group.context.Refusal;
import io.millrace.coordinator.group.membership.GroupDraft;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareStateCommand;
import io.millrace.metadata.Topic;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Tracks which state share groups have at the share coordinator, and decides the [StateWork] that
/// creates, resets and deletes it.
///
/// A group has its state created once per epoch and coordinator. That has no effect on existing
/// state, so no record of its success is needed.
public final class ShareStates {
  /// How long other heartbeats leave work to the request that has claimed it.
  private static final Duration CLAIM_TIME = Duration.ofSeconds(15);

  /// The number of groups whose overdue work is claimed at once. Each takes a task.
  private static final int MAX_OVERDUE = 100;

  private final GroupContext<ShareTimeout> context;
  private final ShareRebalance rebalance;

  /// The last group epoch for which all state exists, by group.
  private final Map<String, Integer> initializedEpochs = new HashMap<>();

  /// When the claim on a group's work ends, by group.
  private final Map<String, Long> claimEndNanos = new HashMap<>();

  /// The groups whose present claim is from [#claimOverdueWork].
  private final Set<String> catchingUp = new HashSet<>();

  /// The outcome of a request that changes the offsets of a group.
  ///
  /// @param refusal null if the request is accepted
  /// @param topics the ids of the requested topics that it applies to, by name
  public record Change(@Nullable Refusal refusal, Map<String, Uuid> topics) {}

  ShareStates(GroupContext<ShareTimeout> context, ShareRebalance rebalance) {
    this.context = context;
    this.rebalance = rebalance;
  }

  /// Returns a share group; null if the id belongs to another kind of group, or to none.
  ///
  /// @param mayCreate whether an unused id gets a new group
  @Nullable ShareGroup find(String groupId, boolean mayCreate) {
    return mayCreate && context.groups().find(groupId) == null
        ? ShareGroup.empty(groupId)
        : context.groups().find(groupId, ShareGroup.class);
  }

  Refusal notFound(String groupId) {
    return new Refusal(
        ErrorCode.GROUP_ID_NOT_FOUND,
        context.groups().find(groupId) == null
            ? "Share group " + groupId + " not found."
            : "Group " + groupId + " is not a share group.");
  }

  /// Refuses records that do not fit into a batch, because the client would retry forever.
  @Nullable Refusal checkSize(GroupDraft<ShareGroup> draft) {
    return draft.records().isEmpty() || context.limit().fits(draft.records())
        ? null
        : tooLarge("The group would have " + draft.group().topics().listed().size() + " topics");
  }

  Refusal tooLarge(String what) {
    return new Refusal(
        ErrorCode.INVALID_REQUEST,
        "%s, more than fits into a record: max.message.bytes of __consumer_offsets is %d."
            .formatted(what, context.limit().bytes()));
  }

  @Nullable Refusal checkBudget(GroupDraft<ShareGroup> draft, String memberId) {
    String groupId = draft.group().id();
    Group before = context.groups().find(groupId);
    long growth =
        draft.group().heapBytes()
            + (before == null ? Groups.heapBytesOfNew(groupId) : -before.heapBytes());
    return context.budget().hasRoom(Groups.claim(before, memberId, null), growth)
        ? null
        : new Refusal(
            ErrorCode.GROUP_MAX_SIZE_REACHED,
            "Not enough memory for the group: " + context.budget().explanation() + ".");
  }

  /// Returns the work for a heartbeat; null if there is none, or if another request is doing it.
  @Nullable StateWork claimWork(GroupDraft<ShareGroup> draft, Now now) {
    return needsWork(draft.group(), now) ? claim(draft, true, now) : null;
  }

  private boolean needsWork(ShareGroup group, Now now) {
    boolean isUpToDate =
        initializedEpochs.getOrDefault(group.id(), 0) == group.epoch()
            && group.topics().deleting().isEmpty();
    return !isUpToDate && !group.topics().isEmpty() && !isClaimed(group.id(), now);
  }

  private boolean isClaimed(String groupId, Now now) {
    Long end = claimEndNanos.get(groupId);
    return end != null && !now.isPast(end);
  }

  /// Returns the work that no heartbeat has done, as when the last member has left just after a
  /// partition was added. Consumers without sessions rely on it, since they send no heartbeats.
  Decision<List<StateWork>> claimOverdueWork(Collection<String> groupIds, Now now) {
    List<StateWork> found = new ArrayList<>();
    for (String groupId : groupIds) {
      ShareGroup group = find(groupId, false);
      if (group != null && found.size() < MAX_OVERDUE && needsWork(group, now)) {
        StateWork work = StateWork.of(group, context.image(), true);
        if (!work.initializations().isEmpty() || !work.deletions().isEmpty()) {
          found.add(work);
        }
      }
    }
    return Decision.<List<StateWork>>reply(found)
        .changing(
            () -> {
              for (StateWork work : found) {
                claimEndNanos.put(work.groupId(), now.nanosIn(CLAIM_TIME));
                catchingUp.add(work.groupId());
              }
            });
  }

  /// Has all state created again, because work leaves out the topics that are in the trash.
  void onTrashChange() {
    initializedEpochs.clear();
  }

  private StateWork claim(GroupDraft<ShareGroup> draft, boolean initializes, Now now) {
    draft.afterwards(() -> claimEndNanos.put(draft.group().id(), now.nanosIn(CLAIM_TIME)));
    return StateWork.of(draft.group(), context.image(), initializes);
  }

  /// Ends the claim on some work, and returns any that has come up meanwhile. If the work has
  /// failed, the next heartbeat retries it.
  public Decision<Optional<StateWork>> finish(StateWork work, boolean isDone, Now now) {
    ShareGroup group = find(work.groupId(), false);
    if (group == null) {
      return Decision.reply(Optional.empty());
    }
    GroupDraft<ShareGroup> draft = new GroupDraft<>(group);
    if (isDone
        && ShareRebalance.updateTopics(
            draft, group.topics().endDeleting(work.deletions().keySet()))) {
      // Members may have subscribed to the topics meanwhile.
      draft.afterwards(() -> rebalance.schedule(group.id(), 0));
    }
    boolean hasInitialized = isDone && !work.initializations().isEmpty();
    draft.afterwards(
        () -> {
          claimEndNanos.remove(group.id());
          catchingUp.remove(group.id());
          if (hasInitialized) {
            initializedEpochs.put(group.id(), work.groupEpoch());
          }
        });
    boolean isOutdated = hasInitialized && group.epoch() != work.groupEpoch() && !group.isEmpty();
    return draft.decision(isOutdated ? Optional.of(claim(draft, true, now)) : Optional.empty());
  }

  /// Prepares setting the start offsets of an empty group, and creates the group if necessary. The
  /// new group epoch is the state epoch of these offsets.
  public Decision<ShareAnswer<Change>> beginAlter(
      String groupId, Collection<String> names, Now now) {
    ShareGroup group = find(groupId, true);
    if (group == null || !group.isEmpty()) {
      return refuse(group == null ? notFound(groupId) : notEmpty(group));
    }
    GroupDraft<ShareGroup> draft = new GroupDraft<>(group);
    if (!group.topics().deleting().isEmpty()) {
      // The client retries when the interrupted deletion is complete.
      Refusal busy =
          new Refusal(
              ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, "Offsets of the group are being deleted.");
      return draft.decision(
          new ShareAnswer<>(new Change(busy, Map.of()), claim(draft, false, now)));
    }
    Map<String, Uuid> ids = new TreeMap<>();
    StatefulTopics topics = group.topics();
    for (String name : names) {
      Topic topic = context.image().topic(name).orElse(null);
      if (topic != null) {
        ids.put(name, topic.id());
        topics = topics.plus(topic);
      }
    }
    ShareRebalance.bumpEpoch(draft, group.metadataHash());
    ShareRebalance.updateTopics(draft, topics);
    Refusal tooLarge = checkSize(draft);
    Refusal refusal = tooLarge == null ? checkBudget(draft, "") : tooLarge;
    return refusal != null
        ? refuse(refusal)
        : draft.decision(new ShareAnswer<>(new Change(null, ids), claim(draft, false, now)));
  }

  /// Prepares deleting the state of an empty group.
  ///
  /// @param names of the topics; null for all
  public Decision<ShareAnswer<Change>> beginDelete(
      String groupId, @Nullable Set<String> names, Now now) {
    ShareGroup group = find(groupId, false);
    if (group == null || !group.isEmpty()) {
      return refuse(group == null ? notFound(groupId) : notEmpty(group));
    }
    if (catchingUp.contains(groupId) && isClaimed(groupId, now)) {
      // That work could create the state again after its deletion. The client retries.
      return refuse(
          new Refusal(
              ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, "The state of the group is being created."));
    }
    StatefulTopics topics = group.topics().existingIn(context.image());
    for (Map.Entry<Uuid, StatefulTopics.Listed> topic : topics.listed().entrySet()) {
      Optional<String> name = context.image().topic(topic.getKey()).map(Topic::name);
      if (names == null || name.filter(names::contains).isPresent()) {
        topics = topics.beginDeleting(topic.getKey());
      }
    }
    GroupDraft<ShareGroup> draft = new GroupDraft<>(group);
    ShareRebalance.updateTopics(draft, topics);
    Map<String, Uuid> ids = new TreeMap<>();
    topics
        .deleting()
        .keySet()
        .forEach(id -> context.image().topic(id).ifPresent(topic -> ids.put(topic.name(), id)));
    return draft.decision(new ShareAnswer<>(new Change(null, ids), claim(draft, false, now)));
  }

  /// Returns the share partitions for which a group may have state.
  public List<SharePartitionKey> partitionsOf(String groupId) {
    ShareGroup group = find(groupId, false);
    if (group == null) {
      return List.of();
    }
    return StateWork.of(group, context.image(), true).initializeCommands().stream()
        .map(ShareStateCommand::key)
        .toList();
  }

  void forget(String groupId) {
    initializedEpochs.remove(groupId);
    claimEndNanos.remove(groupId);
    catchingUp.remove(groupId);
  }

  private static Refusal notEmpty(ShareGroup group) {
    return new Refusal(
        ErrorCode.NON_EMPTY_GROUP,
        "Share group %s has %d members. Stop its consumers first."
            .formatted(group.id(), group.size()));
  }

  private static Decision<ShareAnswer<Change>> refuse(Refusal refusal) {
    return Decision.reply(new ShareAnswer<>(new Change(refusal, Map.of()), null));
  }
}
