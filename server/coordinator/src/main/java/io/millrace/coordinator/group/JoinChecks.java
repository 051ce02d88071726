package io.millrace.coordinator.group;

import io.millrace.coordinator.StateBudget;
import io.millrace.coordinator.group.classic.ClassicMember;
import io.millrace.coordinator.group.context.Caller;
import io.millrace.coordinator.group.context.Group;
import io.millrace.coordinator.group.context.Groups;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.JoinGroupRequest;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Checks of a JoinGroup that do not depend on the group.
final class JoinChecks {
  /// Clients support fewer than ten.
  private static final int MAX_PROTOCOLS = 1_000;

  private JoinChecks() {}

  /// Returns the error of the request, or `NONE`.
  ///
  /// @param maxBytes the maximum total size of a member's protocols
  static ErrorCode check(JoinGroupRequest request, Config config, int maxBytes) {
    long bytes = 0;
    for (JoinGroupRequest.JoinGroupRequestProtocol protocol : request.protocols()) {
      bytes += protocol.name().length() + protocol.metadata().remaining();
    }
    if (!Groups.isValidId(request.groupId())) {
      return ErrorCode.INVALID_GROUP_ID;
    } else if (request.sessionTimeoutMs() < config.get(BrokerKeys.GROUP_MIN_SESSION_TIMEOUT_MS)
        || request.sessionTimeoutMs() > config.get(BrokerKeys.GROUP_MAX_SESSION_TIMEOUT_MS)) {
      return ErrorCode.INVALID_SESSION_TIMEOUT;
    } else if (request.protocols().size() > MAX_PROTOCOLS || bytes > maxBytes) {
      return ErrorCode.INVALID_REQUEST;
    }
    return ErrorCode.NONE;
  }

  /// Whether the budget allows the state that this join adds.
  ///
  /// @param group null if the member would create it
  static boolean hasRoom(
      StateBudget budget, @Nullable Group group, JoinGroupRequest request, Caller caller) {
    String instanceId = request.groupInstanceId();
    String memberId =
        request.memberId().isEmpty()
            ? Objects.requireNonNullElse(instanceId, caller.clientId()) + "-" + caller.freshId()
            : request.memberId();
    long bytes =
        ClassicMember.heapBytes(
            request.groupId(),
            new ClassicMember.Identity(
                memberId, instanceId, caller.clientId(), caller.clientHost()));
    for (JoinGroupRequest.JoinGroupRequestProtocol protocol : request.protocols()) {
      bytes += ClassicMember.heapBytes(protocol.name(), protocol.metadata().remaining());
    }
    bytes +=
        group == null
            ? Groups.heapBytesOfNew(request.groupId())
            : -group.heapBytesOf(request.memberId(), instanceId);
    return budget.hasRoom(Groups.claim(group, request.memberId(), instanceId), bytes);
  }
}
