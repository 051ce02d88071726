package io.millrace.coordinator.group;

import io.millrace.coordinator.Command;
import io.millrace.coordinator.Decision;
import io.millrace.coordinator.Now;
import io.millrace.coordinator.group.context.Caller;
import io.millrace.coordinator.group.streams.HeartbeatResult;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.StreamsGroupDescribeResponse;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest;

/// The requests to a [GroupMachine] that concern only streams groups (KIP-1071). Offsets, listings
/// and deletion are in [GroupCommand].
public sealed interface StreamsCommand<A> extends Command<GroupMachine, A> {
  /// A heartbeat, with which members also join and leave.
  record Heartbeat(StreamsGroupHeartbeatRequest request, Caller caller)
      implements StreamsCommand<HeartbeatResult> {
    @Override
    public Decision<HeartbeatResult> decide(GroupMachine machine, Now now) {
      if (machine.offsets.removal().isDeleting(request.groupId())) {
        return Decision.reply(
            HeartbeatResult.refused(
                ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
                "Group " + request.groupId() + " is being deleted."));
      }
      return machine.streams.heartbeat(request, caller, now);
    }
  }

  /// Describes a group with its topology, members and tasks.
  record Describe(String groupId)
      implements StreamsCommand<StreamsGroupDescribeResponse.DescribedGroup> {
    @Override
    public Decision<StreamsGroupDescribeResponse.DescribedGroup> decide(
        GroupMachine machine, Now now) {
      return Decision.reply(machine.streams.describe(groupId));
    }
  }
}
