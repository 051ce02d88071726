package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.BatchLimit;
import io.millrace.coordinator.Decision;
import io.millrace.coordinator.Now;
import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.assignor.Assignment;
import io.millrace.coordinator.group.context.Caller;
import io.millrace.coordinator.group.context.GroupContext;
import io.millrace.coordinator.group.context.Refusal;
import io.millrace.coordinator.group.membership.GroupDraft;
import io.millrace.coordinator.group.membership.MemberState;
import io.millrace.coordinator.group.membership.TargetAssignments;
import io.millrace.coordinator.group.record.ConsumerGroupMemberMetadataValue;
import io.millrace.coordinator.group.record.ConsumerGroupRegularExpressionValue;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ConsumerGroupHeartbeatRequest;
import io.millrace.protocol.message.ConsumerGroupHeartbeatResponse;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Handles the heartbeat of a joining or existing member, in these steps: find the member; write
/// its changes; bump the group epoch if subscriptions or topics have changed; compute a target
/// assignment for a new epoch; move the member a step towards its target; respond.
final class ConsumerHeartbeat {
  private static final int WAITING_INTERVAL_MS = 500;

  private final GroupContext<?> context;
  private final ConsumerSettings settings;
  private final ConsumerTimers timers;
  private final ConsumerRebalance rebalance;
  private final TargetAssignments<ConsumerGroup, Assignment> targets;
  private final ConsumerGroupHeartbeatRequest request;
  private final Caller caller;
  private final Now now;
  private final @Nullable Assignment reported;

  ConsumerHeartbeat(
      GroupContext<?> context,
      ConsumerSettings settings,
      ConsumerTimers timers,
      ConsumerRebalance rebalance,
      TargetAssignments<ConsumerGroup, Assignment> targets,
      ConsumerGroupHeartbeatRequest request,
      Caller caller,
      Now now) {
    this.context = context;
    this.settings = settings;
    this.timers = timers;
    this.rebalance = rebalance;
    this.targets = targets;
    this.request = request;
    this.caller = caller;
    this.now = now;
    this.reported = reported(request);
  }

  private static @Nullable Assignment reported(ConsumerGroupHeartbeatRequest request) {
    List<ConsumerGroupHeartbeatRequest.TopicPartitions> topics = request.topicPartitions();
    if (topics == null) {
      return null;
    }
    TreeMap<Uuid, List<Integer>> partitions = new TreeMap<>();
    for (ConsumerGroupHeartbeatRequest.TopicPartitions topic : topics) {
      partitions
          .computeIfAbsent(topic.topicId(), _ -> new ArrayList<>())
          .addAll(topic.partitions());
    }
    return Assignment.of(partitions);
  }

  static Decision<ConsumerGroupHeartbeatResponse> refuse(Refusal refusal) {
    return Decision.reply(
        ConsumerGroupHeartbeatResponse.builder()
            .errorCode(refusal.error().code())
            .errorMessage(refusal.message())
            .build());
  }

  Decision<ConsumerGroupHeartbeatResponse> decide(GroupDraft<ConsumerGroup> draft) {
    boolean isJoining = request.memberEpoch() == ConsumerMember.JOIN_EPOCH;
    String memberId = request.memberId().isEmpty() ? caller.freshId() : request.memberId();
    Refusal refusal = check(draft.group(), memberId, isJoining);
    return refusal == null ? decide(draft, findOrAdd(draft, memberId, isJoining)) : refuse(refusal);
  }

  /// The error for a member that may not take part in the group; null if it may.
  private @Nullable Refusal check(ConsumerGroup group, String memberId, boolean isJoining) {
    String instanceId = request.instanceId();
    ConsumerMember known = instanceId == null ? null : group.staticMember(instanceId);
    ConsumerMember member = group.member(memberId);
    if (known == null && member == null && group.members().size() >= settings.maxSize()) {
      return new Refusal(
          ErrorCode.GROUP_MAX_SIZE_REACHED,
          "The consumer group has reached its maximum capacity of "
              + settings.maxSize()
              + " members.");
    }
    if (isJoining) {
      Refusal refusal = checkRegex(group);
      if (refusal != null || instanceId == null || known == null) {
        return refusal;
      }
      return checkReleased(known, memberId, instanceId);
    }
    if (instanceId != null) {
      Refusal refusal = ConsumerLeave.checkStatic(known, memberId, instanceId);
      if (refusal != null) {
        return refusal;
      }
      member = known;
    }
    if (member == null) {
      return ConsumerLeave.unknownMember(memberId, group.id());
    }
    Refusal refusal = checkEpoch(member);
    return refusal == null ? checkRegex(group) : refusal;
  }

  private static @Nullable Refusal checkReleased(
      ConsumerMember known, String memberId, String instanceId) {
    if (known.usesClassicProtocol() || known.epoch() == ConsumerMember.LEAVE_STATIC_EPOCH) {
      return null;
    }
    return new Refusal(
        ErrorCode.UNRELEASED_INSTANCE_ID,
        String.format(
            "Static member %s with instance id %s cannot join the group because the instance id is"
                + " owned by %s member.",
            memberId, instanceId, known.id()));
  }

  /// Checks the epoch of a member. The previous epoch is valid together with partitions that the
  /// member had then: the response with the current epoch may have been lost.
  private @Nullable Refusal checkEpoch(ConsumerMember member) {
    int epoch = request.memberEpoch();
    if (epoch > member.epoch()) {
      return fenced("a greater member epoch (" + epoch + ")", member);
    }
    if (epoch < member.epoch()
        && (epoch != member.current().previousEpoch()
            || reported == null
            || !member.current().assigned().containsAllOf(reported))) {
      return fenced("a smaller member epoch (" + epoch + ")", member);
    }
    if (member.current().state() == MemberState.UNKNOWN
        && (reported == null || !reported.isEmpty())) {
      return fenced("an unknown state", member);
    }
    return null;
  }

  private static Refusal fenced(String what, ConsumerMember member) {
    return new Refusal(
        ErrorCode.FENCED_MEMBER_EPOCH,
        String.format(
            "The consumer group member has %s, the group coordinator knows epoch %d. The member"
                + " must abandon all its partitions and rejoin.",
            what, member.epoch()));
  }

  private @Nullable Refusal checkRegex(ConsumerGroup group) {
    String regex = request.subscribedTopicRegex();
    if (regex == null || regex.isEmpty() || group.regexes().containsKey(regex)) {
      return null;
    }
    String problem = TopicRegexes.check(regex);
    return problem == null ? null : new Refusal(ErrorCode.INVALID_REGULAR_EXPRESSION, problem);
  }

  private ConsumerMember findOrAdd(
      GroupDraft<ConsumerGroup> draft, String memberId, boolean isJoining) {
    String instanceId = request.instanceId();
    ConsumerMember known = instanceId == null ? null : draft.group().staticMember(instanceId);
    if (known != null) {
      return isJoining ? ConsumerRebalance.replaceStatic(draft, known, memberId) : known;
    }
    ConsumerMember member = draft.group().member(memberId);
    return member == null ? ConsumerMember.joining(memberId) : member;
  }

  private Decision<ConsumerGroupHeartbeatResponse> decide(
      GroupDraft<ConsumerGroup> draft, ConsumerMember before) {
    ConsumerMember updated = before.with(metadata(before.metadata()));
    draft.cut();
    rebalance.update(draft, before, updated, caller, now);
    Refusal tooLarge = checkSizes(draft);
    if (tooLarge != null) {
      return refuse(tooLarge);
    }
    @Nullable Integer tooMany = targets.update(draft, now).tooLarge().get(updated.id());
    if (tooMany != null) {
      return refuse(tooLarge("The member would have " + tooMany + " partitions"));
    }
    ConsumerMember after = rebalance.reconcile(draft, updated, reported);
    draft.afterwards(() -> timers.awaitHeartbeat(request.groupId(), after));
    ConsumerGroupHeartbeatResponse.Builder response =
        ConsumerGroupHeartbeatResponse.builder()
            .memberId(after.id())
            .memberEpoch(after.epoch())
            .heartbeatIntervalMs(intervalMs(draft.group(), after));
    if (wantsAssignment()
        || (after.epoch() != before.epoch()
            && context.hasAlias(after.current().assigned().byTopic().keySet()))
        || !after.current().assigned().hasSamePartitions(before.current().assigned())) {
      response.assignment(assignment(after.current().assigned().toAssignment()));
    }
    return draft.decision(response.build());
  }

  /// Rejects a subscription that does not fit into one record, with an explicit error: otherwise
  /// the member would retry forever.
  private @Nullable Refusal checkSizes(GroupDraft<ConsumerGroup> draft) {
    BatchLimit limit = context.limit();
    for (StateRecord record : draft.records()) {
      if (record.value() instanceof ConsumerGroupRegularExpressionValue regex
          && !limit.fits(List.of(record))) {
        return new Refusal(
            ErrorCode.INVALID_REGULAR_EXPRESSION,
            tooLarge("SubscribedTopicRegex matches " + regex.topics().size() + " topics")
                .message());
      } else if (record.value() instanceof ConsumerGroupMemberMetadataValue member
          && !limit.fits(List.of(record))) {
        return tooLarge(
            "The member subscribes to " + member.subscribedTopicNames().size() + " topics");
      }
    }
    return null;
  }

  private Refusal tooLarge(String what) {
    return new Refusal(
        ErrorCode.INVALID_REQUEST,
        String.format(
            "%s, more than fits into a record: max.message.bytes of __consumer_offsets is %d.",
            what, context.limit().bytes()));
  }

  /// The interval until the member's next heartbeat: short if it waits for other members'
  /// partitions, for a target assignment, or for its topics. Kafka always uses the full interval.
  private int intervalMs(ConsumerGroup group, ConsumerMember member) {
    int intervalMs = settings.heartbeatIntervalMs(group.id());
    boolean waits =
        member.current().state() == MemberState.UNRELEASED_PARTITIONS
            || group.target().epoch() < group.epoch()
            || TopicRegexes.isPending(group, member.regex());
    return waits ? Math.min(intervalMs, WAITING_INTERVAL_MS) : intervalMs;
  }

  /// Whether the response must include the assignment: the member is joining, or sends a full
  /// heartbeat, as it does after an error.
  private boolean wantsAssignment() {
    return request.memberEpoch() == ConsumerMember.JOIN_EPOCH
        || (request.rebalanceTimeoutMs() != -1
            && (request.subscribedTopicNames() != null || request.subscribedTopicRegex() != null)
            && reported != null);
  }

  private static ConsumerGroupHeartbeatResponse.Assignment assignment(Assignment assignment) {
    List<ConsumerGroupHeartbeatResponse.TopicPartitions> topics = new ArrayList<>();
    for (int i = 0; i < assignment.topicCount(); i++) {
      topics.add(
          ConsumerGroupHeartbeatResponse.TopicPartitions.builder()
              .topicId(assignment.topic(i))
              .partitions(assignment.partitions(i))
              .build());
    }
    return ConsumerGroupHeartbeatResponse.Assignment.builder().topicPartitions(topics).build();
  }

  /// The properties of the member after the request. Those that the request does not mention stay
  /// as they are.
  private ConsumerGroupMemberMetadataValue metadata(ConsumerGroupMemberMetadataValue before) {
    List<String> names = request.subscribedTopicNames();
    int rebalanceTimeoutMs = request.rebalanceTimeoutMs();
    return ConsumerGroupMemberMetadataValue.builder()
        .instanceId(orElse(request.instanceId(), before.instanceId()))
        .rackId(orElse(request.rackId(), before.rackId()))
        .clientId(caller.clientId())
        .clientHost(caller.clientHost())
        .subscribedTopicNames(
            names == null ? before.subscribedTopicNames() : List.copyOf(new TreeSet<>(names)))
        .subscribedTopicRegex(orElse(request.subscribedTopicRegex(), before.subscribedTopicRegex()))
        .rebalanceTimeoutMs(
            rebalanceTimeoutMs == -1 ? before.rebalanceTimeoutMs() : rebalanceTimeoutMs)
        .serverAssignor(orElse(request.serverAssignor(), before.serverAssignor()))
        .classicMemberMetadata(null)
        .build();
  }

  private static @Nullable String orElse(@Nullable String said, @Nullable String before) {
    return said == null ? before : said;
  }
}
