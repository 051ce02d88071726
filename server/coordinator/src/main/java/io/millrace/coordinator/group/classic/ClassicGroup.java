package io.millrace.coordinator.group.classic;

import io.millrace.coordinator.HeapSizes;
import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.context.Group;
import io.millrace.coordinator.group.embedded.EmbeddedProtocol;
import io.millrace.coordinator.group.embedded.ProtocolSupport;
import io.millrace.coordinator.group.record.GroupMetadataValue;
import io.millrace.protocol.message.ErrorCode;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pcollections.OrderedPMap;
import org.pcollections.PMap;
import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// A group of the classic protocol: its members, its generation, and the state of its rebalance.
/// Immutable: a change creates a new value, at a cost proportional to the change.
///
/// The last [GroupMetadataValue] of a group holds its members and their assignments. A rebalance
/// that has begun since then is soft state. A group without a record is a *simple* group: it is
/// empty, and keeps offsets for consumers that are not members.
public final class ClassicGroup implements Group {
  private final String id;

  // Assigned only by the constructors and by methods that return a modified copy.
  private ClassicState state = ClassicState.EMPTY;
  private ClassicState previousState = ClassicState.EMPTY;
  private OptionalLong stateSinceMs = OptionalLong.empty();
  private int generation;
  private @Nullable String protocolType;
  private @Nullable String protocolName;
  private @Nullable String leaderId;

  /// By id, in the order in which the members joined.
  private PMap<String, ClassicMember> members = OrderedPMap.empty();

  private PSortedMap<String, String> memberIdByInstance = TreePMap.empty();

  /// Ids handed to new members that have not rejoined with them yet (KIP-394).
  private PSortedSet<String> pendingJoins = TreePSet.empty();

  /// The members of this generation that have not sent their SyncGroup yet.
  private PSortedSet<String> pendingSyncs = TreePSet.empty();

  private ProtocolSupport support = ProtocolSupport.NONE;
  private int awaitingJoins;

  /// The topics that the members of this generation subscribe to; null if they cannot be read.
  private @Nullable SortedSet<String> subscribedTopics;

  private boolean hasNewMember;

  /// The heap size of the members and the pending ids.
  private long memberBytes;

  /// The heap size of [#subscribedTopics].
  private long topicBytes;

  public ClassicGroup(String id) {
    this.id = id;
  }

  private ClassicGroup(ClassicGroup other) {
    this.id = other.id;
    this.state = other.state;
    this.previousState = other.previousState;
    this.stateSinceMs = other.stateSinceMs;
    this.generation = other.generation;
    this.protocolType = other.protocolType;
    this.protocolName = other.protocolName;
    this.leaderId = other.leaderId;
    this.members = other.members;
    this.memberIdByInstance = other.memberIdByInstance;
    this.pendingJoins = other.pendingJoins;
    this.pendingSyncs = other.pendingSyncs;
    this.support = other.support;
    this.awaitingJoins = other.awaitingJoins;
    this.subscribedTopics = other.subscribedTopics;
    this.hasNewMember = other.hasNewMember;
    this.memberBytes = other.memberBytes;
    this.topicBytes = other.topicBytes;
  }

  /// Creates a stable group with these members, for a conversion to the classic protocol.
  public static ClassicGroup converted(
      String id, int generation, String protocolType, List<ClassicMember> members, long nowMs) {
    ClassicGroup group = new ClassicGroup(id);
    group.generation = generation;
    group.protocolType = protocolType;
    group.state = ClassicState.STABLE;
    group.previousState = ClassicState.STABLE;
    group.stateSinceMs = OptionalLong.of(nowMs);
    for (ClassicMember member : members) {
      group = group.with(member);
    }
    group.chooseProtocol();
    return group;
  }

  /// The group that a record describes.
  static ClassicGroup load(String id, GroupMetadataValue value) {
    ClassicGroup group = new ClassicGroup(id);
    group.generation = value.generation();
    group.protocolType = value.protocolType().isEmpty() ? null : value.protocolType();
    group.protocolName = value.protocol();
    group.state = value.members().isEmpty() ? ClassicState.EMPTY : ClassicState.STABLE;
    group.previousState = group.state;
    if (value.currentStateTimestamp() >= 0) {
      group.stateSinceMs = OptionalLong.of(value.currentStateTimestamp());
    }
    for (GroupMetadataValue.MemberMetadata written : value.members()) {
      group = group.with(ClassicRecords.member(written, value.protocol()));
    }
    group.leaderId = value.leader();
    group.readSubscriptions();
    return group;
  }

  /// The record that describes the group.
  public StateRecord record() {
    return ClassicRecords.group(this);
  }

  @Override
  public String id() {
    return id;
  }

  @Override
  public String type() {
    return "classic";
  }

  @Override
  public String state() {
    return state.toString();
  }

  @Override
  public String protocolType() {
    return protocolType == null ? "" : protocolType;
  }

  @Override
  public boolean isEmpty() {
    return state == ClassicState.EMPTY;
  }

  boolean is(ClassicState other) {
    return state == other;
  }

  ClassicState classicState() {
    return state;
  }

  /// Whether the group was empty before this rebalance.
  boolean isInitialRebalance() {
    return state == ClassicState.PREPARING_REBALANCE && previousState == ClassicState.EMPTY;
  }

  public int generation() {
    return generation;
  }

  /// The embedded protocol of this generation; null before the first one and without members.
  public @Nullable String protocolName() {
    return protocolName;
  }

  @Nullable String protocolTypeOrNull() {
    return protocolType;
  }

  /// When the state of the group changed last, in milliseconds since the Unix epoch.
  OptionalLong stateSinceMs() {
    return stateSinceMs;
  }

  @Nullable String leaderId() {
    return leaderId;
  }

  boolean isLeader(String memberId) {
    return memberId.equals(leaderId);
  }

  public Collection<ClassicMember> members() {
    return members.values();
  }

  @Nullable ClassicMember member(String memberId) {
    return members.get(memberId);
  }

  @Override
  public int size() {
    return members.size();
  }

  @Override
  public long heapBytes() {
    return memberBytes + topicBytes + HeapSizes.of(protocolType);
  }

  @Override
  public long heapBytesOf(String memberId, @Nullable String instanceId) {
    String known = instanceId == null ? memberId : memberIdOf(instanceId);
    return known == null ? 0 : heapBytesOf(members.get(known));
  }

  private long heapBytesOf(@Nullable ClassicMember member) {
    return member == null ? 0 : member.heapBytes(id);
  }

  /// The heap size of an id and its timer, if the id is pending.
  private long pendingBytes(String memberId) {
    return isPending(memberId) ? 400 + HeapSizes.of(id) + 2 * HeapSizes.of(memberId) : 0;
  }

  boolean hasMember(String memberId) {
    return members.containsKey(memberId);
  }

  /// The member id of a static member (KIP-345); null if there is no such member.
  @Nullable String memberIdOf(String instanceId) {
    return memberIdByInstance.get(instanceId);
  }

  boolean isPending(String memberId) {
    return pendingJoins.contains(memberId);
  }

  SortedSet<String> pendingJoins() {
    return pendingJoins;
  }

  @Override
  public boolean isExpectingMembers() {
    return !pendingJoins.isEmpty();
  }

  SortedSet<String> pendingSyncs() {
    return pendingSyncs;
  }

  /// How many members wait in a JoinGroup.
  int awaitingJoins() {
    return awaitingJoins;
  }

  boolean haveAllJoined() {
    return awaitingJoins == members.size() && pendingJoins.isEmpty();
  }

  /// Whether members have joined since the initial rebalance last waited for more of them.
  boolean hasNewMember() {
    return hasNewMember;
  }

  /// The largest rebalance timeout of any member.
  int rebalanceTimeoutMs() {
    return members.values().stream().mapToInt(ClassicMember::rebalanceTimeoutMs).max().orElse(0);
  }

  /// The leader if it takes part in the rebalance, else the first member that does; null if none
  /// does.
  @Nullable String electLeader() {
    ClassicMember leader = leaderId == null ? null : members.get(leaderId);
    if (leader == null) {
      return null;
    } else if (leader.awaitingJoin() != null) {
      return leader.id();
    }
    for (ClassicMember member : members.values()) {
      if (member.awaitingJoin() != null) {
        return member.id();
      }
    }
    return null;
  }

  /// Whether a member with these protocols can join the group: one of them is supported by all
  /// members.
  boolean supports(String type, List<ClassicMember.Protocol> protocols) {
    if (isEmpty()) {
      return !type.isEmpty() && !protocols.isEmpty();
    }
    return type.equals(protocolType)
        && support.isAnyShared(protocols.stream().map(ClassicMember.Protocol::name).toList());
  }

  /// The protocol that all members support and most of them prefer; null without members.
  @Nullable String selectProtocol() {
    return support.mostPreferred(
        members.values().stream().map(ClassicMember::protocolNames).toList());
  }

  /// Returns a copy with this member added or replaced. The first member of a group is its leader.
  ClassicGroup with(ClassicMember member) {
    ClassicGroup group = new ClassicGroup(this);
    ClassicMember before = members.get(member.id());
    group.members = members.plus(member.id(), member);
    group.memberBytes += heapBytesOf(member) - heapBytesOf(before) - pendingBytes(member.id());
    if (before == null || !member.sharesProtocolsWith(before)) {
      ProtocolSupport others = before == null ? support : support.without(before.protocolNames());
      group.support = others.with(member.protocolNames());
    }
    group.awaitingJoins += waits(member) - waits(before);
    if (leaderId == null) {
      group.leaderId = member.id();
    }
    String instanceId = member.instanceId();
    if (before == null && instanceId != null) {
      group.memberIdByInstance = memberIdByInstance.plus(instanceId, member.id());
    }
    group.pendingJoins = pendingJoins.minus(member.id());
    return group;
  }

  private static int waits(@Nullable ClassicMember member) {
    return member != null && member.awaitingJoin() != null ? 1 : 0;
  }

  /// Returns a copy without this member or pending member id.
  ClassicGroup without(String memberId) {
    ClassicGroup group = new ClassicGroup(this);
    ClassicMember removed = members.get(memberId);
    group.memberBytes -= heapBytesOf(removed) + pendingBytes(memberId);
    if (removed != null) {
      group.members = members.minus(memberId);
      group.support = support.without(removed.protocolNames());
      group.awaitingJoins -= waits(removed);
      String instanceId = removed.instanceId();
      if (instanceId != null && memberId.equals(memberIdByInstance.get(instanceId))) {
        group.memberIdByInstance = memberIdByInstance.minus(instanceId);
      }
    }
    if (isLeader(memberId)) {
      group.leaderId = group.members.isEmpty() ? null : group.members.keySet().iterator().next();
    }
    group.pendingJoins = pendingJoins.minus(memberId);
    group.pendingSyncs = pendingSyncs.minus(memberId);
    return group;
  }

  /// Returns a copy in which a static member has a new id and no waiting request. Requests with the
  /// old id are fenced from now on.
  ClassicGroup renamed(ClassicMember member, String newId) {
    ClassicGroup group = without(member.id()).with(member.renamed(newId));
    if (isLeader(member.id())) {
      group.leaderId = newId;
    }
    return group;
  }

  ClassicGroup ledBy(String memberId) {
    ClassicGroup group = new ClassicGroup(this);
    group.leaderId = memberId;
    return group;
  }

  /// Returns a copy with the protocol type of its first member, such as `consumer` or `connect`.
  ClassicGroup ofType(String newProtocolType) {
    ClassicGroup group = new ClassicGroup(this);
    group.protocolType = newProtocolType;
    return group;
  }

  /// Returns a copy with a pending id, which a new member must rejoin with.
  ClassicGroup withPending(String memberId) {
    ClassicGroup group = new ClassicGroup(this);
    group.pendingJoins = pendingJoins.plus(memberId);
    group.memberBytes += group.pendingBytes(memberId) - pendingBytes(memberId);
    return group;
  }

  ClassicGroup withNewMember(boolean hasOne) {
    ClassicGroup group = new ClassicGroup(this);
    group.hasNewMember = hasOne;
    return group;
  }

  /// Returns a copy in which this member has sent its SyncGroup.
  ClassicGroup synced(String memberId) {
    ClassicGroup group = new ClassicGroup(this);
    group.pendingSyncs = pendingSyncs.minus(memberId);
    return group;
  }

  ClassicGroup in(ClassicState next, long nowMs) {
    ClassicGroup group = new ClassicGroup(this);
    group.previousState = state;
    group.state = next;
    group.stateSinceMs = OptionalLong.of(nowMs);
    return group;
  }

  /// Returns a copy at the start of a rebalance, which no longer expects any SyncGroup.
  ClassicGroup preparing(long nowMs) {
    ClassicGroup group = in(ClassicState.PREPARING_REBALANCE, nowMs);
    group.pendingSyncs = TreePSet.empty();
    return group;
  }

  /// Returns a copy in the next generation, which expects a SyncGroup from every member.
  ClassicGroup nextGeneration(long nowMs) {
    ClassicGroup group =
        in(members.isEmpty() ? ClassicState.EMPTY : ClassicState.COMPLETING_REBALANCE, nowMs);
    group.generation = generation == Integer.MAX_VALUE ? 1 : generation + 1;
    group.pendingSyncs = TreePSet.from(members.keySet());
    group.hasNewMember = false;
    group.chooseProtocol();
    return group;
  }

  private void chooseProtocol() {
    protocolName = selectProtocol();
    readSubscriptions();
  }

  private void readSubscriptions() {
    subscribedTopics = EmbeddedProtocol.CONSUMERS.equals(protocolType) ? readTopics() : null;
    topicBytes =
        subscribedTopics == null
            ? 0
            : subscribedTopics.stream()
                .mapToLong(topic -> HeapSizes.ENTRY + HeapSizes.of(topic))
                .sum();
  }

  /// The topics of all members; null if the subscription of one of them cannot be read.
  private @Nullable SortedSet<String> readTopics() {
    TreeSet<String> all = new TreeSet<>();
    for (ClassicMember member : members.values()) {
      SortedSet<String> topics = EmbeddedProtocol.topics(member.metadata(protocolName));
      if (topics == null) {
        return null;
      }
      all.addAll(topics);
    }
    return all;
  }

  /// Consumers whose subscriptions cannot be read count as subscribed to every topic.
  @Override
  public boolean isSubscribedTo(String topic) {
    SortedSet<String> topics = subscribedTopics;
    return topics == null
        ? EmbeddedProtocol.CONSUMERS.equals(protocolType)
        : topics.contains(topic);
  }

  /// The error for a request that names this member and instance id; `NONE` if they match.
  ErrorCode checkMember(String memberId, @Nullable String instanceId) {
    if (instanceId != null) {
      String current = memberIdOf(instanceId);
      if (current == null) {
        return ErrorCode.UNKNOWN_MEMBER_ID;
      } else if (!current.equals(memberId)) {
        return ErrorCode.FENCED_INSTANCE_ID;
      }
    }
    return hasMember(memberId) ? ErrorCode.NONE : ErrorCode.UNKNOWN_MEMBER_ID;
  }

  @Override
  public ErrorCode checkOffsetCommit(
      String memberId,
      @Nullable String instanceId,
      int generationOrEpoch,
      boolean isTransactional,
      short version) {
    if (generationOrEpoch < 0 && isEmpty()) {
      return ErrorCode.NONE;
    }
    if (generationOrEpoch >= 0 || !memberId.isEmpty() || instanceId != null) {
      ErrorCode error = checkMember(memberId, instanceId);
      if (error != ErrorCode.NONE) {
        return error;
      }
      if (generationOrEpoch != generation) {
        return ErrorCode.ILLEGAL_GENERATION;
      }
    } else if (!isTransactional) {
      // Non-members may commit for an empty group only. Transactional commits did not name the
      // member before KIP-447.
      return ErrorCode.UNKNOWN_MEMBER_ID;
    }
    return !isTransactional && is(ClassicState.COMPLETING_REBALANCE)
        ? ErrorCode.REBALANCE_IN_PROGRESS
        : ErrorCode.NONE;
  }

  @Override
  public ErrorCode checkOffsetDelete() {
    return isEmpty() || EmbeddedProtocol.CONSUMERS.equals(protocolType)
        ? ErrorCode.NONE
        : ErrorCode.NON_EMPTY_GROUP;
  }

  @Override
  public OptionalLong retentionStartMs(long commitMs) {
    if (protocolType == null) {
      return OptionalLong.of(commitMs);
    } else if (isEmpty()) {
      return OptionalLong.of(Math.max(commitMs, stateSinceMs.orElse(commitMs)));
    } else if (is(ClassicState.STABLE) && subscribedTopics != null) {
      return OptionalLong.of(commitMs);
    }
    return OptionalLong.empty();
  }

  @Override
  public List<StateRecord> tombstones() {
    return List.of(ClassicRecords.noGroup(id));
  }

  @Override
  public String toString() {
    return "group " + id + " (" + state + ", generation " + generation + ")";
  }
}
