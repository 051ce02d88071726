package io.millrace.coordinator.group.membership;

import io.millrace.coordinator.Now;
import io.millrace.coordinator.group.context.GroupContext;
import java.util.Collections;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives each group a target assignment for its epoch.
///
/// The target of a small group is computed by the command that bumps the epoch. For a large group a
/// task computes it, one per group at a time, and members keep using the last target until then
/// (KIP-1263). The fields are soft state.
public final class TargetAssignments<G extends EpochGroup<G, A>, A> {
  private static final Logger LOG = LoggerFactory.getLogger(TargetAssignments.class);

  private final GroupContext<?> context;
  private final AssignmentProtocol<G, A> protocol;
  private final TreeMap<String, Running<G, A>> running = new TreeMap<>();

  private final TreeMap<String, Overfull> overfull = new TreeMap<>();

  /// A computation in a task of its own.
  ///
  /// @param followsDropped whether it replaces one whose result was dropped
  private record Running<G, A>(
      AssignmentProtocol.Computation<G, A> computation, boolean followsDropped) {}

  /// Members whose target assignment is too large for a record.
  ///
  /// @param partitions the number of partitions that each member would have
  /// @param limitBytes the size limit of a record at that time
  private record Overfull(SortedMap<String, Integer> partitions, long limitBytes) {}

  /// Whether a group has the target of its epoch, or why not.
  public enum Status {
    UP_TO_DATE,
    /// A streams group waits for more members.
    INITIAL_DELAY,
    ASSIGNMENT_INTERVAL,
    COMPUTING,
    /// The protocol has refused to compute it, as when it would exceed the budget.
    REFUSED
  }

  /// The outcome of an update.
  ///
  /// @param tooLarge the members whose target is too large for a record, with the number of their
  ///   partitions
  public record Update(Status status, SortedMap<String, Integer> tooLarge) {
    private Update(Status status) {
      this(status, Collections.emptySortedMap());
    }
  }

  public TargetAssignments(GroupContext<?> context, AssignmentProtocol<G, A> protocol) {
    this.context = context;
    this.protocol = protocol;
  }

  /// Forgets a group that was removed. If a task still computes its target, the result is dropped.
  public void forget(String groupId) {
    running.remove(groupId);
    overfull.remove(groupId);
    protocol.cancelScheduled(groupId);
  }

  /// Whether members were rejected for the size of their targets, and the limit has since been
  /// raised.
  public boolean mayHaveRoom(String groupId) {
    Overfull refused = overfull.get(groupId);
    return refused != null && refused.limitBytes() < context.maxRecordBytes();
  }

  /// Computes a target assignment, inline or in a task, if the epoch of the group has none. If the
  /// last one was computed less than the assignment interval ago, a timeout does it later
  /// (KIP-1263).
  public Update update(GroupDraft<G> draft, Now now) {
    return update(draft, protocol::computation, now);
  }

  /// Like [#update(GroupDraft, Now)], for a command that knows more than the protocol does yet.
  ///
  /// @param source takes the place of [AssignmentProtocol#computation]
  public Update update(GroupDraft<G> draft, Source<G, A> source, Now now) {
    G group = draft.group();
    if (group.target().epoch() >= group.epoch()) {
      Overfull refused = overfull.get(group.id());
      return refused == null
          ? new Update(Status.UP_TO_DATE)
          : new Update(Status.UP_TO_DATE, refused.partitions());
    }
    return running.containsKey(group.id())
        ? new Update(Status.COMPUTING)
        : compute(draft, source, false, now);
  }

  /// Creates the computation for a group.
  @FunctionalInterface
  public interface Source<G, A> {
    AssignmentProtocol.@Nullable Computation<G, A> computation(G group);
  }

  private Update compute(
      GroupDraft<G> draft, Source<G, A> source, boolean followsDropped, Now now) {
    G group = draft.group();
    long delayMs = delayMs(group, now);
    if (delayMs > 0) {
      draft.afterwards(() -> protocol.schedule(group.id(), delayMs));
      return new Update(Status.ASSIGNMENT_INTERVAL);
    }
    AssignmentProtocol.Computation<G, A> computation = source.computation(group);
    if (computation == null) {
      return new Update(Status.REFUSED);
    }
    // Without any target a new member would get epoch 0, which means "joining".
    if (group.target().epoch() > 0 && computation.exceeds(context.settings().maxCommandSteps())) {
      draft.afterwards(() -> start(new Running<>(computation, followsDropped)));
      return new Update(Status.COMPUTING);
    }
    return new Update(Status.UP_TO_DATE, write(draft, group.epoch(), computation.run(), now));
  }

  private void start(Running<G, A> next) {
    running.put(next.computation().group().id(), next);
    protocol.start(next.computation());
  }

  /// Handles a target assignment that a task has computed.
  ///
  /// If the group has a newer epoch by now, the result is dropped and the task restarts for the
  /// latest epoch. Using it would move partitions or tasks twice, and the assignment interval would
  /// delay the right target. The second stale result in a row is accepted anyway: otherwise a group
  /// with constant member churn would never get a new target.
  @SuppressWarnings("ReferenceEquality") // a new group may have the id and epoch of a removed one
  public void take(
      GroupDraft<G> draft,
      AssignmentProtocol.Computation<G, A> computation,
      SortedMap<String, A> targets,
      Now now) {
    G group = draft.group();
    Running<G, A> done = running.get(group.id());
    if (done == null || done.computation() != computation) {
      return;
    }
    draft.afterwards(() -> running.remove(group.id()));
    int epoch = computation.group().epoch();
    // The group has a target for a newer epoch if it was empty meanwhile.
    boolean isTaken =
        epoch > group.target().epoch() && (epoch == group.epoch() || done.followsDropped());
    if (isTaken) {
      write(draft, epoch, protocol.ofPresentMembers(computation.group(), group, targets), now);
    }
    if (draft.group().target().epoch() < group.epoch()) {
      compute(draft, protocol::computation, !isTaken, now);
    }
  }

  /// Writes a target assignment for an epoch of the group. Members whose target is too large for a
  /// record get no partitions; returns these members with the number of their partitions.
  ///
  /// The target of each member may be in a batch of its own, as the epoch comes last. If the log
  /// loses the epoch, the group still needs a target assignment for it.
  private SortedMap<String, Integer> write(
      GroupDraft<G> draft, int epoch, SortedMap<String, A> targets, Now now) {
    G group = draft.group();
    long limitBytes = context.maxRecordBytes();
    TreeMap<String, Integer> tooLarge = new TreeMap<>();
    draft.cut();
    for (var entry : targets.entrySet()) {
      String member = entry.getKey();
      A target = entry.getValue();
      int excess = protocol.excessPartitions(group.id(), member, target, limitBytes);
      if (excess > 0) {
        tooLarge.put(member, excess);
        target = group.target().empty();
      }
      if (!Objects.equals(target, group.target().byMember().get(member))) {
        draft.write(protocol.targetRecord(group.id(), member, target));
        draft.cut();
      }
    }
    draft.write(protocol.targetEpochRecord(group.id(), epoch, now.wallMs()));
    draft.cut();
    draft.afterwards(() -> setOverfull(group.id(), new Overfull(tooLarge, limitBytes)));
    return tooLarge;
  }

  private void setOverfull(String groupId, Overfull members) {
    if (members.partitions().isEmpty()) {
      overfull.remove(groupId);
      return;
    }
    LOG.warn(
        "{} members of group {} would have more partitions than max.message.bytes of"
            + " __consumer_offsets allows: they are rejected",
        members.partitions().size(),
        groupId);
    overfull.put(groupId, members);
  }

  /// How long the next target assignment has to wait. Zero if the clock was set back, or if the
  /// last target had no members.
  public long delayMs(G group, Now now) {
    long sinceMs = now.wallMs() - group.target().computedMs();
    if (group.target().computedMs() == 0 || group.target().byMember().isEmpty() || sinceMs < 0) {
      return 0;
    }
    return Math.max(0, protocol.intervalMs(group.id()) - sinceMs);
  }
}
