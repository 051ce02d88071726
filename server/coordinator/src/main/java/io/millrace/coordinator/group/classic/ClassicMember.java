package io.millrace.coordinator.group.classic;

import io.millrace.coordinator.Answer;
import io.millrace.coordinator.HeapSizes;
import io.millrace.protocol.message.JoinGroupResponse;
import io.millrace.protocol.message.SyncGroupResponse;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A member of a classic group. Immutable.
///
/// Its subscription and assignment are opaque bytes that only clients understand.
public final class ClassicMember {
  public static final byte[] NO_BYTES = {};

  /// An embedded protocol that a member supports, with the subscription that it sent for it.
  // Every member of every group has some of these, so the bytes are not wrapped.
  @SuppressWarnings("ArrayRecordComponent")
  public record Protocol(String name, byte[] metadata) {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Protocol that
          && name.equals(that.name)
          && Arrays.equals(metadata, that.metadata);
    }

    @Override
    public int hashCode() {
      return 31 * name.hashCode() + Arrays.hashCode(metadata);
    }

    @Override
    public String toString() {
      return name + "(" + metadata.length + " bytes)";
    }
  }

  /// The ids of a member and its client, which stay the same as long as it is a member.
  public record Identity(
      String id, @Nullable String instanceId, String clientId, String clientHost) {
    Identity withId(String newId) {
      return new Identity(newId, instanceId, clientId, clientHost);
    }
  }

  // Assigned only by the constructors and by methods that return a modified copy.
  private Identity identity;
  private int rebalanceTimeoutMs;
  private int sessionTimeoutMs;
  private Map<String, Protocol> protocols;
  private byte[] assignment = NO_BYTES;
  private @Nullable Answer<JoinGroupResponse> awaitingJoin;
  private @Nullable Answer<SyncGroupResponse> awaitingSync;
  private boolean isNew;

  public ClassicMember(
      Identity identity, int rebalanceTimeoutMs, int sessionTimeoutMs, List<Protocol> protocols) {
    this.identity = identity;
    this.rebalanceTimeoutMs = rebalanceTimeoutMs;
    this.sessionTimeoutMs = sessionTimeoutMs;
    this.protocols = byName(protocols);
  }

  private static Map<String, Protocol> byName(List<Protocol> protocols) {
    Map<String, Protocol> byName = new LinkedHashMap<>();
    protocols.forEach(protocol -> byName.putIfAbsent(protocol.name(), protocol));
    return byName;
  }

  private ClassicMember(ClassicMember other) {
    this.identity = other.identity;
    this.rebalanceTimeoutMs = other.rebalanceTimeoutMs;
    this.sessionTimeoutMs = other.sessionTimeoutMs;
    this.protocols = other.protocols;
    this.assignment = other.assignment;
    this.awaitingJoin = other.awaitingJoin;
    this.awaitingSync = other.awaitingSync;
    this.isNew = other.isNew;
  }

  /// A member's heap size without its names and bytes: it is in several maps and has a timer.
  private static final int MEMBER_BYTES = 900;

  private static final int PROTOCOL_BYTES = 180;

  /// An estimate of the heap that the member takes in a group with this id.
  long heapBytes(String groupId) {
    long bytes = heapBytes(groupId, identity) + assignment.length;
    for (Protocol protocol : protocols.values()) {
      bytes += heapBytes(protocol.name(), protocol.metadata().length);
    }
    return bytes;
  }

  /// The same without protocols and assignment. Its timer's name contains both ids.
  public static long heapBytes(String groupId, Identity identity) {
    return MEMBER_BYTES
        + HeapSizes.of(groupId)
        + 2 * HeapSizes.of(identity.id())
        + HeapSizes.of(identity.instanceId())
        + HeapSizes.of(identity.clientId())
        + HeapSizes.of(identity.clientHost());
  }

  /// The heap size of one of a member's protocols.
  public static long heapBytes(String protocol, int metadataBytes) {
    return PROTOCOL_BYTES + HeapSizes.of(protocol) + metadataBytes;
  }

  public Identity identity() {
    return identity;
  }

  public String id() {
    return identity.id();
  }

  /// The configured instance id of a static member (KIP-345); null for a dynamic member.
  public @Nullable String instanceId() {
    return identity.instanceId();
  }

  boolean isStatic() {
    return identity.instanceId() != null;
  }

  public int rebalanceTimeoutMs() {
    return rebalanceTimeoutMs;
  }

  public int sessionTimeoutMs() {
    return sessionTimeoutMs;
  }

  /// By descending preference. A member that was loaded from the log has the group's protocol only.
  public List<Protocol> protocols() {
    return List.copyOf(protocols.values());
  }

  List<String> protocolNames() {
    return List.copyOf(protocols.keySet());
  }

  public boolean supports(String protocol) {
    return protocols.containsKey(protocol);
  }

  /// The subscription that the member sent for `protocol`; empty if it does not support that.
  public byte[] metadata(@Nullable String protocol) {
    Protocol found = protocol == null ? null : protocols.get(protocol);
    return found == null ? NO_BYTES : found.metadata();
  }

  public byte[] assignment() {
    return assignment;
  }

  /// The pending JoinGroup response, which waits for the rebalance to complete; null if none.
  @Nullable Answer<JoinGroupResponse> awaitingJoin() {
    return awaitingJoin;
  }

  /// The pending SyncGroup response, which waits for the leader's assignment; null if none.
  @Nullable Answer<SyncGroupResponse> awaitingSync() {
    return awaitingSync;
  }

  /// Whether these are the protocols that the member has already.
  boolean matches(List<Protocol> others) {
    return protocols().equals(others);
  }

  /// Whether one member is a copy of the other with unchanged protocols.
  @SuppressWarnings("ReferenceEquality") // a copy of a member has the same map
  boolean sharesProtocolsWith(ClassicMember other) {
    return protocols == other.protocols;
  }

  /// Whether the member is excused from heartbeats because it waits for a response. A new member is
  /// not, since its client may be gone.
  boolean mayBeSilent() {
    return !isNew && (awaitingJoin != null || awaitingSync != null);
  }

  /// Returns a copy with a new id and no pending response.
  ClassicMember renamed(String newId) {
    ClassicMember member = new ClassicMember(this);
    member.identity = identity.withId(newId);
    member.awaitingJoin = null;
    member.awaitingSync = null;
    member.isNew = false;
    return member;
  }

  ClassicMember updated(
      int newRebalanceTimeoutMs, int newSessionTimeoutMs, List<Protocol> newProtocols) {
    ClassicMember member = new ClassicMember(this);
    member.rebalanceTimeoutMs = newRebalanceTimeoutMs;
    member.sessionTimeoutMs = newSessionTimeoutMs;
    member.protocols = byName(newProtocols);
    return member;
  }

  public ClassicMember assigned(byte[] newAssignment) {
    ClassicMember member = new ClassicMember(this);
    member.assignment = newAssignment;
    return member;
  }

  /// Returns a copy marked as new: it cannot send heartbeats before its first JoinGroup response.
  ClassicMember asNew() {
    ClassicMember member = new ClassicMember(this);
    member.isNew = true;
    return member;
  }

  /// Returns a copy with this pending JoinGroup response; null for none.
  ClassicMember awaitingJoin(@Nullable Answer<JoinGroupResponse> answer) {
    ClassicMember member = new ClassicMember(this);
    member.awaitingJoin = answer;
    return member;
  }

  /// Returns a copy with this pending SyncGroup response; null for none.
  ClassicMember awaitingSync(@Nullable Answer<SyncGroupResponse> answer) {
    ClassicMember member = new ClassicMember(this);
    member.awaitingSync = answer;
    return member;
  }

  /// Returns the member as it is after its JoinGroup response.
  ClassicMember joined() {
    ClassicMember member = new ClassicMember(this);
    member.awaitingJoin = null;
    member.isNew = false;
    return member;
  }

  @Override
  public String toString() {
    return identity + protocols.keySet().toString();
  }
}
