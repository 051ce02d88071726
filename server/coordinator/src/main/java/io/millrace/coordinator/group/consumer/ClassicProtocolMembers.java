package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.Decision;
import io.millrace.coordinator.Now;
import io.millrace.coordinator.group.assignor.Assignment;
import io.millrace.coordinator.group.context.Caller;
import io.millrace.coordinator.group.context.GroupContext;
import io.millrace.coordinator.group.context.Rebalances.Cause;
import io.millrace.coordinator.group.embedded.Bytes;
import io.millrace.coordinator.group.embedded.EmbeddedProtocol;
import io.millrace.coordinator.group.embedded.ProtocolSupport;
import io.millrace.coordinator.group.membership.GroupDraft;
import io.millrace.coordinator.group.membership.MemberState;
import io.millrace.coordinator.group.membership.TargetAssignments;
import io.millrace.coordinator.group.record.ConsumerGroupMemberMetadataValue.ClassicMemberMetadata;
import io.millrace.coordinator.group.record.ConsumerGroupMemberMetadataValue.ClassicProtocol;
import io.millrace.protocol.message.ConsumerProtocolSubscription;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.HeartbeatRequest;
import io.millrace.protocol.message.HeartbeatResponse;
import io.millrace.protocol.message.JoinGroupRequest;
import io.millrace.protocol.message.JoinGroupResponse;
import io.millrace.protocol.message.LeaveGroupRequest;
import io.millrace.protocol.message.LeaveGroupResponse;
import io.millrace.protocol.message.SyncGroupRequest;
import io.millrace.protocol.message.SyncGroupResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Handles classic protocol requests to a consumer group that is migrating.
///
/// Such a member's epoch is its generation. A heartbeat response tells it to rejoin when its
/// assignment changes. JoinGroup moves it a step towards its target assignment, and SyncGroup
/// returns its current partitions.
public final class ClassicProtocolMembers {
  /// From this version on, a new member must rejoin with the id that it was assigned (KIP-394).
  private static final short MEMBER_ID_REQUIRED_VERSION = 4;

  private final GroupContext<?> context;
  private final ConsumerSettings settings;
  private final ConsumerTimers timers;
  private final ConsumerRebalance rebalance;
  private final TargetAssignments<ConsumerGroup, Assignment> targets;
  private final ConsumerLeave leaving;
  private final ProtocolChanges changes;

  ClassicProtocolMembers(
      GroupContext<?> context,
      ConsumerSettings settings,
      ConsumerTimers timers,
      ConsumerRebalance rebalance,
      TargetAssignments<ConsumerGroup, Assignment> targets,
      ConsumerLeave leaving,
      ProtocolChanges changes) {
    this.context = context;
    this.settings = settings;
    this.timers = timers;
    this.rebalance = rebalance;
    this.targets = targets;
    this.leaving = leaving;
    this.changes = changes;
  }

  public Decision<JoinGroupResponse> join(
      ConsumerGroup group, JoinGroupRequest request, Caller caller, Now now) {
    boolean isNew = request.memberId().isEmpty();
    String instanceId = request.groupInstanceId();
    String memberId =
        isNew
            ? (instanceId == null ? caller.clientId() : instanceId) + "-" + caller.freshId()
            : request.memberId();
    ConsumerMember known = instanceId == null ? null : group.staticMember(instanceId);
    ErrorCode error = checkJoin(group, request, memberId, known);
    if (error != ErrorCode.NONE) {
      return refuseJoin(request.memberId(), error);
    }
    if (isNew && instanceId == null && caller.version() >= MEMBER_ID_REQUIRED_VERSION) {
      return refuseJoin(memberId, ErrorCode.MEMBER_ID_REQUIRED);
    }
    ConsumerProtocolSubscription subscription =
        EmbeddedProtocol.subscription(request.protocols().getFirst().metadata());
    if (subscription == null) {
      return refuseJoin(request.memberId(), ErrorCode.INVALID_REQUEST);
    }
    GroupDraft<ConsumerGroup> draft = new GroupDraft<>(group);
    ConsumerMember before = group.member(memberId);
    if (known != null) {
      before = isNew ? ConsumerRebalance.replaceStatic(draft, known, memberId) : known;
    } else if (before == null) {
      before = ConsumerMember.joining(memberId);
    }
    ConsumerMember updated = updated(before, request, caller, subscription);
    rebalance.update(draft, before, updated, caller, now);
    if (isNew && known != null && !known.usesClassicProtocol()) {
      GroupDraft<ConsumerGroup> classic = changes.toClassicGroup(group, draft.group(), now);
      if (classic != null) {
        return classic.decision(joined(request, memberId, group.epoch()));
      }
    }
    targets.update(draft, now);
    ConsumerMember after =
        rebalance.reconcile(draft, updated, EmbeddedProtocol.owned(subscription, context.image()));
    draft.afterwards(
        () -> {
          timers.cancelJoin(group.id(), after.id());
          timers.awaitHeartbeat(group.id(), after);
          timers.awaitSync(group.id(), after);
        });
    return draft.decision(joined(request, after.id(), after.epoch()));
  }

  private static JoinGroupResponse joined(JoinGroupRequest request, String memberId, int epoch) {
    return JoinGroupResponse.builder()
        .memberId(memberId)
        .generationId(epoch)
        .protocolType(EmbeddedProtocol.CONSUMERS)
        .protocolName(request.protocols().getFirst().name())
        .build();
  }

  private ErrorCode checkJoin(
      ConsumerGroup group,
      JoinGroupRequest request,
      String memberId,
      @Nullable ConsumerMember known) {
    if (settings.isMigrationDisabled()) {
      return ErrorCode.INCONSISTENT_GROUP_PROTOCOL;
    }
    if (known == null
        && group.member(memberId) == null
        && group.members().size() >= settings.maxSize()) {
      return ErrorCode.GROUP_MAX_SIZE_REACHED;
    }
    if (!supports(group, request)) {
      return ErrorCode.INCONSISTENT_GROUP_PROTOCOL;
    }
    if (request.groupInstanceId() != null && !request.memberId().isEmpty()) {
      return checkMember(known, request.memberId(), true);
    }
    return ErrorCode.NONE;
  }

  /// Whether the members that speak the classic protocol all support one of the protocols.
  private static boolean supports(ConsumerGroup group, JoinGroupRequest request) {
    if (!request.protocolType().equals(EmbeddedProtocol.CONSUMERS)
        || request.protocols().isEmpty()) {
      return false;
    }
    ProtocolSupport support = ProtocolSupport.NONE;
    for (ConsumerMember member : group.members().values()) {
      ClassicMemberMetadata said = member.classic();
      if (said != null) {
        support =
            support.with(said.supportedProtocols().stream().map(ClassicProtocol::name).toList());
      }
    }
    return support.isAnyShared(
        request.protocols().stream().map(JoinGroupRequest.JoinGroupRequestProtocol::name).toList());
  }

  private static ConsumerMember updated(
      ConsumerMember before,
      JoinGroupRequest request,
      Caller caller,
      ConsumerProtocolSubscription subscription) {
    List<ClassicProtocol> protocols = new ArrayList<>();
    for (JoinGroupRequest.JoinGroupRequestProtocol protocol : request.protocols()) {
      protocols.add(
          ClassicProtocol.builder()
              .name(protocol.name())
              .metadata(ByteBuffer.wrap(Bytes.copy(protocol.metadata())))
              .build());
    }
    String rack = subscription.rackId();
    int rebalanceTimeoutMs =
        caller.version() == 0 ? request.sessionTimeoutMs() : request.rebalanceTimeoutMs();
    return before.with(
        before.metadata().toBuilder()
            .instanceId(request.groupInstanceId())
            .rackId(rack == null || rack.isEmpty() ? before.metadata().rackId() : rack)
            .clientId(caller.clientId())
            .clientHost(caller.clientHost())
            .subscribedTopicNames(List.copyOf(new TreeSet<>(subscription.topics())))
            .subscribedTopicRegex("")
            .rebalanceTimeoutMs(rebalanceTimeoutMs)
            .classicMemberMetadata(
                ClassicMemberMetadata.builder()
                    .sessionTimeoutMs(request.sessionTimeoutMs())
                    .supportedProtocols(protocols)
                    .build())
            .build());
  }

  public static Decision<JoinGroupResponse> refuseJoin(String memberId, ErrorCode error) {
    return Decision.reply(
        JoinGroupResponse.builder().memberId(memberId).errorCode(error.code()).build());
  }

  public Decision<SyncGroupResponse> sync(ConsumerGroup group, SyncGroupRequest request) {
    ConsumerMember member = find(group, request.memberId(), request.groupInstanceId());
    ErrorCode error = check(member, request.memberId(), request.groupInstanceId());
    ClassicMemberMetadata said = member == null ? null : member.classic();
    if (error == ErrorCode.NONE && said != null && member != null) {
      error = checkSync(member, said, request);
    }
    if (error != ErrorCode.NONE || member == null || said == null) {
      return syncError(error);
    }
    if (group.target().epoch() > member.epoch()
        && member.current().state() != MemberState.UNREVOKED_PARTITIONS) {
      return syncError(ErrorCode.REBALANCE_IN_PROGRESS)
          .changing(() -> timers.awaitJoin(group.id(), member));
    }
    ClassicProtocol protocol = said.supportedProtocols().getFirst();
    byte[] assignment =
        EmbeddedProtocol.write(
            member.current().assigned().toAssignment(), protocol.metadata(), context.image());
    return Decision.reply(
            SyncGroupResponse.builder()
                .protocolType(EmbeddedProtocol.CONSUMERS)
                .protocolName(protocol.name())
                .assignment(ByteBuffer.wrap(assignment))
                .build())
        .changing(
            () -> {
              timers.cancelSync(group.id(), member.id());
              timers.awaitHeartbeat(group.id(), member);
            });
  }

  private static Decision<SyncGroupResponse> syncError(ErrorCode error) {
    return Decision.reply(SyncGroupResponse.builder().errorCode(error.code()).build());
  }

  private static ErrorCode checkSync(
      ConsumerMember member, ClassicMemberMetadata said, SyncGroupRequest request) {
    if (request.generationId() != member.epoch()) {
      return ErrorCode.ILLEGAL_GENERATION;
    }
    String type = request.protocolType();
    String name = request.protocolName();
    return (type != null && !type.equals(EmbeddedProtocol.CONSUMERS))
            || (name != null && !name.equals(said.supportedProtocols().getFirst().name()))
        ? ErrorCode.INCONSISTENT_GROUP_PROTOCOL
        : ErrorCode.NONE;
  }

  public Decision<HeartbeatResponse> heartbeat(ConsumerGroup group, HeartbeatRequest request) {
    ConsumerMember member = find(group, request.memberId(), request.groupInstanceId());
    ErrorCode error = check(member, request.memberId(), request.groupInstanceId());
    if (error != ErrorCode.NONE || member == null) {
      return heartbeatAnswer(error);
    } else if (request.generationId() != member.epoch()) {
      return heartbeatAnswer(ErrorCode.ILLEGAL_GENERATION);
    }
    boolean hasToJoin = mustRejoin(group, member);
    return heartbeatAnswer(hasToJoin ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE)
        .changing(
            () -> {
              timers.awaitHeartbeat(group.id(), member);
              if (hasToJoin) {
                timers.awaitJoin(group.id(), member);
              }
            });
  }

  /// Whether the member must rejoin to learn of a change.
  private static boolean mustRejoin(ConsumerGroup group, ConsumerMember member) {
    MemberState state = member.current().state();
    return member.epoch() < group.target().epoch()
        || state == MemberState.UNREVOKED_PARTITIONS
        || (state == MemberState.UNRELEASED_PARTITIONS && !group.isWaitingForOthers(member));
  }

  private static Decision<HeartbeatResponse> heartbeatAnswer(ErrorCode error) {
    return Decision.reply(HeartbeatResponse.builder().errorCode(error.code()).build());
  }

  public Decision<LeaveGroupResponse> leave(
      ConsumerGroup group, LeaveGroupRequest request, Now now) {
    TreeMap<String, ConsumerMember> gone = new TreeMap<>();
    Cause cause = Cause.LEFT;
    List<LeaveGroupResponse.MemberResponse> responses = new ArrayList<>();
    for (LeaveGroupRequest.MemberIdentity identity : request.members()) {
      String instanceId = identity.groupInstanceId();
      ConsumerMember member = find(group, identity.memberId(), instanceId);
      // An administrator names a static member by its instance id only.
      ErrorCode error =
          checkMember(
              member, identity.memberId(), instanceId != null && !identity.memberId().isEmpty());
      if (error == ErrorCode.NONE && member != null) {
        gone.put(member.id(), member);
        cause = cause == Cause.LEFT ? Cause.ofLeaving(identity.reason()) : cause;
      }
      responses.add(
          LeaveGroupResponse.MemberResponse.builder()
              .memberId(identity.memberId())
              .groupInstanceId(instanceId)
              .errorCode(error.code())
              .build());
    }
    return leaving
        .remove(group, gone.values(), cause, now)
        .decision(LeaveGroupResponse.builder().members(responses).build());
  }

  private static @Nullable ConsumerMember find(
      ConsumerGroup group, String memberId, @Nullable String instanceId) {
    return instanceId == null ? group.member(memberId) : group.staticMember(instanceId);
  }

  private static ErrorCode check(
      @Nullable ConsumerMember member, String memberId, @Nullable String instanceId) {
    ErrorCode error = checkMember(member, memberId, instanceId != null);
    return error == ErrorCode.NONE && member != null && !member.usesClassicProtocol()
        ? ErrorCode.UNKNOWN_MEMBER_ID
        : error;
  }

  private static ErrorCode checkMember(
      @Nullable ConsumerMember member, String memberId, boolean isStatic) {
    if (member == null) {
      return ErrorCode.UNKNOWN_MEMBER_ID;
    }
    return isStatic && !member.id().equals(memberId)
        ? ErrorCode.FENCED_INSTANCE_ID
        : ErrorCode.NONE;
  }
}
