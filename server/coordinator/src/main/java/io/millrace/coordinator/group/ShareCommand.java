package io.millrace.coordinator.group;

import io.millrace.coordinator.Command;
import io.millrace.coordinator.Decision;
import io.millrace.coordinator.Now;
import io.millrace.coordinator.group.context.Caller;
import io.millrace.coordinator.group.share.ShareAnswer;
import io.millrace.coordinator.group.share.ShareStates;
import io.millrace.coordinator.group.share.StateWork;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.protocol.message.ShareGroupDescribeResponse;
import io.millrace.protocol.message.ShareGroupHeartbeatRequest;
import io.millrace.protocol.message.ShareGroupHeartbeatResponse;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The requests to a [GroupMachine] about share groups.
public sealed interface ShareCommand<A> extends Command<GroupMachine, A> {
  /// A heartbeat, with which members also join and leave.
  record Heartbeat(ShareGroupHeartbeatRequest request, Caller caller)
      implements ShareCommand<ShareAnswer<ShareGroupHeartbeatResponse>> {
    @Override
    public Decision<ShareAnswer<ShareGroupHeartbeatResponse>> decide(
        GroupMachine machine, Now now) {
      return machine.shares.heartbeat(request, caller, now);
    }
  }

  record Describe(String groupId)
      implements ShareCommand<ShareGroupDescribeResponse.DescribedGroup> {
    @Override
    public Decision<ShareGroupDescribeResponse.DescribedGroup> decide(
        GroupMachine machine, Now now) {
      return Decision.reply(machine.shares.describe(groupId));
    }
  }

  /// Returns the share partitions for which the group may have state.
  record ListPartitions(String groupId) implements ShareCommand<List<SharePartitionKey>> {
    @Override
    public Decision<List<SharePartitionKey>> decide(GroupMachine machine, Now now) {
      return Decision.reply(machine.shares.states().partitionsOf(groupId));
    }
  }

  /// See [ShareStates#beginAlter].
  record BeginAlter(String groupId, List<String> topics)
      implements ShareCommand<ShareAnswer<ShareStates.Change>> {
    @Override
    public Decision<ShareAnswer<ShareStates.Change>> decide(GroupMachine machine, Now now) {
      return machine.shares.states().beginAlter(groupId, topics, now);
    }
  }

  /// See [ShareStates#beginDelete].
  record BeginDelete(String groupId, @Nullable Set<String> topics)
      implements ShareCommand<ShareAnswer<ShareStates.Change>> {
    @Override
    public Decision<ShareAnswer<ShareStates.Change>> decide(GroupMachine machine, Now now) {
      return machine.shares.states().beginDelete(groupId, topics, now);
    }
  }

  /// Claims the work that no heartbeat has done, for the groups of one partition.
  record ClaimOverdueWork() implements ShareCommand<List<StateWork>> {
    @Override
    public Decision<List<StateWork>> decide(GroupMachine machine, Now now) {
      return machine.shares.claimOverdueWork(now);
    }
  }

  /// Reports the outcome of the work that one of the other commands has returned.
  record Finish(StateWork work, boolean isDone) implements ShareCommand<Optional<StateWork>> {
    @Override
    public Decision<Optional<StateWork>> decide(GroupMachine machine, Now now) {
      return machine.shares.states().finish(work, isDone, now);
    }
  }
}
