package io.millrace.coordinator.group;

import io.millrace.coordinator.Command;
import io.millrace.coordinator.Decision;
import io.millrace.coordinator.Machine;
import io.millrace.coordinator.Now;
import io.millrace.coordinator.StateBudget;
import io.millrace.coordinator.group.consumer.ClassicProtocolMembers;
import io.millrace.coordinator.group.consumer.ConsumerGroup;
import io.millrace.coordinator.group.context.Caller;
import io.millrace.coordinator.group.context.Group;
import io.millrace.coordinator.group.context.Groups;
import io.millrace.coordinator.group.streams.StreamsGroup;
import io.millrace.protocol.message.ConsumerGroupDescribeResponse;
import io.millrace.protocol.message.ConsumerGroupHeartbeatRequest;
import io.millrace.protocol.message.ConsumerGroupHeartbeatResponse;
import io.millrace.protocol.message.DescribeGroupsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.HeartbeatRequest;
import io.millrace.protocol.message.HeartbeatResponse;
import io.millrace.protocol.message.JoinGroupRequest;
import io.millrace.protocol.message.JoinGroupResponse;
import io.millrace.protocol.message.LeaveGroupRequest;
import io.millrace.protocol.message.LeaveGroupResponse;
import io.millrace.protocol.message.ListGroupsRequest;
import io.millrace.protocol.message.ListGroupsResponse;
import io.millrace.protocol.message.OffsetCommitRequest;
import io.millrace.protocol.message.OffsetCommitResponse;
import io.millrace.protocol.message.OffsetDeleteRequest;
import io.millrace.protocol.message.OffsetDeleteResponse;
import io.millrace.protocol.message.OffsetFetchRequest;
import io.millrace.protocol.message.OffsetFetchResponse;
import io.millrace.protocol.message.SyncGroupRequest;
import io.millrace.protocol.message.SyncGroupResponse;
import io.millrace.protocol.message.TxnOffsetCommitRequest;
import io.millrace.protocol.message.TxnOffsetCommitResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// All requests to a [GroupMachine]. Each command calls the part of the machine that it concerns.
/// Requests of the classic protocol go to the classic group or the consumer group with this id. A
/// group of any other kind rejects them.
public sealed interface GroupCommand<A> extends Command<GroupMachine, A> {

  /// A member joins, or rejoins for a rebalance. The response waits for the rebalance.
  record Join(JoinGroupRequest request, Caller caller) implements GroupCommand<JoinGroupResponse> {
    @Override
    public Decision<JoinGroupResponse> decide(GroupMachine machine, Now now) {
      ErrorCode invalid =
          JoinChecks.check(request, machine.settings.broker(), machine.context.limit().bytes());
      if (invalid != ErrorCode.NONE) {
        return ClassicProtocolMembers.refuseJoin(request.memberId(), invalid);
      } else if (machine.offsets.removal().isDeleting(request.groupId())) {
        return ClassicProtocolMembers.refuseJoin(
            request.memberId(), ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
      }
      StateBudget budget = machine.context.budget();
      if (!JoinChecks.hasRoom(budget, machine.groups.find(request.groupId()), request, caller)) {
        return ClassicProtocolMembers.refuseJoin(
                request.memberId(), ErrorCode.GROUP_MAX_SIZE_REACHED)
            .changing(() -> budget.noteRefusal("a member of group " + request.groupId(), now));
      }
      ConsumerGroup group = machine.consumers.find(request.groupId());
      if (group == null) {
        Group other = machine.groups.find(request.groupId());
        if (other instanceof StreamsGroup && other.isEmpty()) {
          return machine.migration.joinEmpty(other, request, caller, now);
        }
        return other == null || machine.migration.isClassic(other)
            ? machine.classic.join(request, caller, now)
            : ClassicProtocolMembers.refuseJoin(
                request.memberId(), ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
      }
      return group.isEmpty()
          ? machine.migration.joinEmpty(group, request, caller, now)
          : machine.consumers.classicMembers().join(group, request, caller, now);
    }
  }

  /// A member asks for its assignment. The leader of a classic group sends the assignments of all
  /// members.
  ///
  /// @param version of the request
  record Sync(SyncGroupRequest request, short version) implements GroupCommand<SyncGroupResponse> {
    /// From this version on a member names the protocol of the group (KIP-559).
    private static final short PROTOCOL_VERSION = 5;

    @Override
    public Decision<SyncGroupResponse> decide(GroupMachine machine, Now now) {
      if (!Groups.isValidId(request.groupId())) {
        return refuse(ErrorCode.INVALID_GROUP_ID);
      } else if (version >= PROTOCOL_VERSION
          && (request.protocolType() == null || request.protocolName() == null)) {
        return refuse(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
      }
      ConsumerGroup group = machine.consumers.find(request.groupId());
      return group == null
          ? machine.classic.sync(request, now)
          : machine.consumers.classicMembers().sync(group, request);
    }

    private static Decision<SyncGroupResponse> refuse(ErrorCode error) {
      return Decision.reply(SyncGroupResponse.builder().errorCode(error.code()).build());
    }
  }

  /// A heartbeat of a member that speaks the classic protocol.
  record Heartbeat(HeartbeatRequest request) implements GroupCommand<HeartbeatResponse> {
    @Override
    public Decision<HeartbeatResponse> decide(GroupMachine machine, Now now) {
      if (!Groups.isValidId(request.groupId())) {
        return Decision.reply(
            HeartbeatResponse.builder().errorCode(ErrorCode.INVALID_GROUP_ID.code()).build());
      }
      ConsumerGroup group = machine.consumers.find(request.groupId());
      return group == null
          ? machine.classic.heartbeat(request)
          : machine.consumers.classicMembers().heartbeat(group, request);
    }
  }

  /// Members leave the group. Before version 3 a request names one member only, which the caller
  /// puts into the list.
  record Leave(LeaveGroupRequest request) implements GroupCommand<LeaveGroupResponse> {
    @Override
    public Decision<LeaveGroupResponse> decide(GroupMachine machine, Now now) {
      if (!Groups.isValidId(request.groupId())) {
        return Decision.reply(
            LeaveGroupResponse.builder().errorCode(ErrorCode.INVALID_GROUP_ID.code()).build());
      }
      ConsumerGroup group = machine.consumers.find(request.groupId());
      return group == null
          ? machine.classic.leave(request, now)
          : machine.consumers.classicMembers().leave(group, request, now);
    }
  }

  /// A heartbeat of the consumer protocol, with which members also join and leave.
  record ConsumerHeartbeat(ConsumerGroupHeartbeatRequest request, Caller caller)
      implements GroupCommand<ConsumerGroupHeartbeatResponse> {
    @Override
    public Decision<ConsumerGroupHeartbeatResponse> decide(GroupMachine machine, Now now) {
      if (machine.offsets.removal().isDeleting(request.groupId())) {
        return Decision.reply(
            ConsumerGroupHeartbeatResponse.builder()
                .errorCode(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.code())
                .errorMessage("Group " + request.groupId() + " is being deleted.")
                .build());
      }
      return machine.consumers.heartbeat(request, caller, now);
    }
  }

  /// Describes a classic group.
  ///
  /// @param version of the request
  record DescribeClassic(String groupId, short version)
      implements GroupCommand<DescribeGroupsResponse.DescribedGroup> {
    @Override
    public Decision<DescribeGroupsResponse.DescribedGroup> decide(GroupMachine machine, Now now) {
      return Decision.reply(machine.classic.describe(groupId, version));
    }
  }

  /// Describes a consumer group.
  record DescribeConsumer(String groupId)
      implements GroupCommand<ConsumerGroupDescribeResponse.DescribedGroup> {
    @Override
    public Decision<ConsumerGroupDescribeResponse.DescribedGroup> decide(
        GroupMachine machine, Now now) {
      return Decision.reply(machine.consumers.describe(groupId));
    }
  }

  /// Lists the groups that match the request's filters.
  record ListAll(ListGroupsRequest request)
      implements GroupCommand<List<ListGroupsResponse.ListedGroup>> {
    @Override
    public Decision<List<ListGroupsResponse.ListedGroup>> decide(GroupMachine machine, Now now) {
      return Decision.reply(GroupListing.of(machine.groups.all(), request));
    }
  }

  /// Counts the groups, their members and their offsets.
  record Count() implements GroupCommand<GroupCounts> {
    @Override
    public Decision<GroupCounts> decide(GroupMachine machine, Now now) {
      return Decision.reply(GroupCounts.of(machine));
    }
  }

  /// Returns the status of the next few groups, ordered by id. Empty after the last one.
  ///
  /// @param from the lowest id to include
  /// @param withMembers whether to return the groups with members or the empty ones
  record GetNextStatuses(String from, boolean withMembers)
      implements GroupCommand<List<GroupStatus>> {
    /// The number of groups and offsets after which a result is cut off.
    private static final int ENOUGH = 2_000;

    @Override
    public Decision<List<GroupStatus>> decide(GroupMachine machine, Now now) {
      List<GroupStatus> found = new ArrayList<>();
      long size = 0;
      for (Group group : machine.groups.from(from)) {
        if (size >= ENOUGH) {
          break;
        }
        if (group.size() > 0 == withMembers) {
          found.add(GroupStatus.of(machine, group, now));
          size += 1 + found.getLast().offsetCount();
        }
      }
      return Decision.reply(found);
    }
  }

  /// Returns the status of a group. Empty if there is no such group.
  record GetStatus(String groupId) implements GroupCommand<Optional<GroupStatus>> {
    @Override
    public Decision<Optional<GroupStatus>> decide(GroupMachine machine, Now now) {
      return Decision.reply(
          Optional.ofNullable(machine.groups.find(groupId))
              .map(group -> GroupStatus.of(machine, group, now)));
    }
  }

  /// Deletes a group without members, and its offsets.
  record Delete(String groupId) implements GroupCommand<ErrorCode> {
    @Override
    public Decision<ErrorCode> decide(GroupMachine machine, Now now) {
      return machine.offsets.removal().deleteGroup(groupId);
    }
  }

  /// Commits offsets, which also extends the session of a member of a classic group.
  ///
  /// @param version of the request
  record Commit(OffsetCommitRequest request, short version)
      implements GroupCommand<OffsetCommitResponse> {
    @Override
    public Decision<OffsetCommitResponse> decide(GroupMachine machine, Now now) {
      return machine
          .offsets
          .commits()
          .commit(request, version, now)
          .changing(() -> noteCommit(machine, now));
    }

    private void noteCommit(GroupMachine machine, Now now) {
      machine.classic.onCommit(request, version);
      if (request.memberId().isEmpty()) {
        machine.groups.outsideCommits().note(request.groupId(), now.wallMs());
      }
    }
  }

  /// Registers a commit for the transaction of a producer, before the transaction coordinator is
  /// asked whether the transaction is open. Returns a token for [CommitInTransaction], which
  /// becomes invalid when a transaction of the producer ends here.
  record BeginVerification(long producerId) implements GroupCommand<Long> {
    @Override
    public Decision<Long> decide(GroupMachine machine, Now now) {
      return machine.offsets.verifications().begin(producerId);
    }
  }

  /// Returns whether [CommitInTransaction] would still accept the verification.
  record CheckVerification(long verification) implements GroupCommand<Boolean> {
    @Override
    public Decision<Boolean> decide(GroupMachine machine, Now now) {
      return machine.offsets.verifications().check(verification);
    }
  }

  /// Removes a verification whose transaction is not open.
  record GiveUpVerification(long verification) implements GroupCommand<Void> {
    @Override
    public Decision<Void> decide(GroupMachine machine, Now now) {
      return machine.offsets.verifications().giveUp(verification);
    }
  }

  /// Commits offsets with the transaction of a producer.
  ///
  /// @param version of the request
  /// @param verification from [BeginVerification]
  record CommitInTransaction(TxnOffsetCommitRequest request, short version, long verification)
      implements GroupCommand<TxnOffsetCommitResponse> {
    @Override
    public Decision<TxnOffsetCommitResponse> decide(GroupMachine machine, Now now) {
      return machine.offsets.commits().commitInTransaction(request, version, verification, now);
    }
  }

  /// Writes the marker that ends a transaction. Its pending offsets are then committed or
  /// discarded.
  ///
  /// @param transactionVersion of the client (KIP-890)
  /// @param log is called while no other command can write
  record EndTransaction(
      Machine.EndMarker marker, short transactionVersion, Supplier<MarkerInLog> log)
      implements GroupCommand<ErrorCode> {
    @Override
    public Decision<ErrorCode> decide(GroupMachine machine, Now now) {
      if (machine.offsets.isTooLate(marker, transactionVersion)) {
        return Decision.reply(ErrorCode.INVALID_PRODUCER_EPOCH);
      }
      MarkerInLog inLog = log.get();
      Decision<ErrorCode> decision = Decision.reply(inLog.error());
      if (inLog.error() != ErrorCode.NONE) {
        return decision;
      }
      return inLog.isLast() && !machine.offsets.hasPending(marker.producerId())
          ? decision.changing(() -> machine.offsets.voidVerifications(marker.producerId()))
          : decision.ending(marker);
    }
  }

  /// The result of checking a marker against the log before it is written.
  ///
  /// @param error why it must not be written, else `NONE`
  /// @param isLast whether the marker is already its producer's last entry in the log; markers are
  ///   resent every few seconds until they are committed
  record MarkerInLog(ErrorCode error, boolean isLast) {}

  /// Returns the offsets that a group has committed.
  ///
  /// @param requireStable whether to reject partitions that have pending offsets
  /// @param version of the request
  record Fetch(
      OffsetFetchRequest.OffsetFetchRequestGroup request, boolean requireStable, short version)
      implements GroupCommand<OffsetFetchResponse.OffsetFetchResponseGroup> {
    @Override
    public Decision<OffsetFetchResponse.OffsetFetchResponseGroup> decide(
        GroupMachine machine, Now now) {
      return machine.offsets.fetches().fetch(request, requireStable, version);
    }
  }

  /// Deletes offsets of topics to which no member subscribes.
  record DeleteOffsets(OffsetDeleteRequest request) implements GroupCommand<OffsetDeleteResponse> {
    @Override
    public Decision<OffsetDeleteResponse> decide(GroupMachine machine, Now now) {
      return machine.offsets.removal().deleteOffsets(request);
    }
  }
}
