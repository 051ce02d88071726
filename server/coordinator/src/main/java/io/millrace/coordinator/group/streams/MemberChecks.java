package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.context.Refusal;
import io.millrace.coordinator.group.streams.task.MemberTasks;
import io.millrace.coordinator.group.streams.task.TaskAssignment;
import io.millrace.coordinator.group.streams.task.TaskId;
import io.millrace.coordinator.group.streams.topology.ResolvedTopology;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest;
import org.jspecify.annotations.Nullable;

/// Checks whether the sender of a heartbeat may take part in a group. Each method returns the
/// error, or null if it may.
final class MemberChecks {
  private MemberChecks() {}

  /// Checks a member that joins, or rejoins after it was fenced.
  static @Nullable Refusal checkJoin(
      StreamsGroup group, StreamsGroupHeartbeatRequest request, int maxSize) {
    String memberId = request.memberId();
    StreamsMember known = group.staticMember(request.instanceId());
    if (known == null) {
      return group.member(memberId) != null || group.size() < maxSize
          ? null
          : new Refusal(
              ErrorCode.GROUP_MAX_SIZE_REACHED,
              "Group %s has %d members, and group.streams.max.size is %d."
                  .formatted(group.id(), group.size(), maxSize));
    } else if (known.id().equals(memberId)) {
      return null; // The response to its first attempt may have been lost.
    } else if (known.epoch() != StreamsMember.LEAVE_STATIC_EPOCH) {
      return new Refusal(
          ErrorCode.UNRELEASED_INSTANCE_ID,
          "Instance id %s belongs to member %s until that leaves or its session ends."
              .formatted(request.instanceId(), known.id()));
    }
    return group.member(memberId) == null
        ? null
        : RequestChecks.invalid(
            "Member " + memberId + " cannot take over the instance id of another member.");
  }

  /// Checks that the sender is a member, and the current one with its instance id.
  static @Nullable Refusal checkKnown(StreamsGroup group, StreamsGroupHeartbeatRequest request) {
    String instanceId = request.instanceId();
    StreamsMember member =
        instanceId == null ? group.member(request.memberId()) : group.staticMember(instanceId);
    if (member == null) {
      return new Refusal(
          ErrorCode.UNKNOWN_MEMBER_ID,
          "Group %s has no %s."
              .formatted(
                  group.id(),
                  instanceId == null
                      ? "member " + request.memberId()
                      : "member with instance id " + instanceId));
    }
    return member.id().equals(request.memberId())
        ? null
        : new Refusal(
            ErrorCode.FENCED_INSTANCE_ID,
            "Instance id %s now belongs to member %s.".formatted(instanceId, member.id()));
  }

  /// Checks the epoch of a member. The previous epoch is valid together with tasks that the member
  /// still has: the response with the current epoch may have been lost.
  static @Nullable Refusal checkEpoch(
      MemberTasks tasks, int epoch, @Nullable TaskAssignment reported) {
    boolean isValid =
        epoch == tasks.epoch()
            || (epoch < tasks.epoch()
                && epoch == tasks.previousEpoch()
                && reported != null
                && tasks.assigned().containsAll(reported));
    return isValid && tasks.state() != MemberTasks.State.UNKNOWN
        ? null
        : new Refusal(
            ErrorCode.FENCED_MEMBER_EPOCH,
            "The member has epoch %d, and the coordinator knows epoch %d. It must give up its tasks and rejoin."
                .formatted(epoch, tasks.epoch()));
  }

  /// Checks that reported tasks exist, or did when the member got them.
  static @Nullable Refusal checkTasks(
      MemberTasks tasks, ResolvedTopology resolved, @Nullable TaskAssignment reported) {
    if (reported != null && resolved.isReady()) {
      for (TaskId task : reported.all()) {
        int count = resolved.taskCount(task.subtopology());
        if ((task.partition() < 0 || task.partition() >= count) && !tasks.holds(task)) {
          return RequestChecks.invalid(
              "There is no task %s: subtopology %s has %d tasks."
                  .formatted(task, task.subtopology(), count));
        }
      }
    }
    return null;
  }
}
