package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.assignor.Assignment;
import io.millrace.coordinator.group.context.GroupContext;
import io.millrace.coordinator.group.membership.PartitionProtocol;
import io.millrace.coordinator.group.membership.TargetAssignments;
import org.jspecify.annotations.Nullable;

/// The assignors, records and timers of consumer groups, for [TargetAssignments].
record ConsumerAssignments(
    GroupContext<ConsumerTimeout> context, ConsumerSettings settings, ConsumerTimers timers)
    implements PartitionProtocol<ConsumerGroup> {
  @Override
  public Computation<ConsumerGroup, Assignment> computation(ConsumerGroup group) {
    return new TargetComputation(group, settings.assignor(group), context.image());
  }

  @Override
  public void start(Computation<ConsumerGroup, Assignment> computation) {
    context
        .computations()
        .start(() -> new ConsumerTimeout.Computed(computation, computation.run()));
  }

  @Override
  public @Nullable String currentId(ConsumerGroup before, ConsumerGroup now, String memberId) {
    ConsumerMember known = before.member(memberId);
    String instanceId = known == null ? null : known.instanceId();
    ConsumerMember member =
        instanceId == null ? now.member(memberId) : now.staticMember(instanceId);
    return member == null ? null : member.id();
  }

  @Override
  public StateRecord targetRecord(String groupId, String memberId, Assignment target) {
    return ConsumerRecords.target(groupId, memberId, target);
  }

  @Override
  public StateRecord targetEpochRecord(String groupId, int epoch, long wallMs) {
    return ConsumerRecords.targetEpoch(groupId, epoch, wallMs);
  }

  @Override
  public long intervalMs(String groupId) {
    return settings.assignmentIntervalMs(groupId);
  }

  @Override
  public void schedule(String groupId, long delayMs) {
    timers.awaitAssignment(groupId, delayMs);
  }

  @Override
  public void cancelScheduled(String groupId) {
    timers.cancelAssignment(groupId);
  }
}
