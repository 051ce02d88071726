package io.millrace.coordinator.group.classic;

import io.millrace.protocol.message.DescribeGroupsResponse;
import io.millrace.protocol.message.ErrorCode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// A classic group as DescribeGroups shows it.
final class ClassicDescription {
  /// From this version on, a missing group is reported as an error (KIP-1043).
  private static final short GROUP_NOT_FOUND_VERSION = 6;

  private ClassicDescription() {}

  static DescribeGroupsResponse.DescribedGroup of(ClassicGroup group) {
    boolean isStable = group.is(ClassicState.STABLE);
    String protocol = group.protocolName();
    List<DescribeGroupsResponse.DescribedGroupMember> members = new ArrayList<>();
    for (ClassicMember member : group.members()) {
      members.add(
          DescribeGroupsResponse.DescribedGroupMember.builder()
              .memberId(member.id())
              .groupInstanceId(member.instanceId())
              .clientId(member.identity().clientId())
              .clientHost(member.identity().clientHost())
              .memberMetadata(
                  ByteBuffer.wrap(isStable ? member.metadata(protocol) : ClassicMember.NO_BYTES))
              .memberAssignment(ByteBuffer.wrap(member.assignment()))
              .build());
    }
    return DescribeGroupsResponse.DescribedGroup.builder()
        .groupId(group.id())
        .groupState(group.state())
        .protocolType(group.protocolType())
        .protocolData(isStable && protocol != null ? protocol : "")
        .members(members)
        .build();
  }

  /// @param isOfOtherKind whether there is a group with this id that is not a classic one
  static DescribeGroupsResponse.DescribedGroup missing(
      String groupId, boolean isOfOtherKind, short version) {
    DescribeGroupsResponse.DescribedGroup.Builder dead =
        DescribeGroupsResponse.DescribedGroup.builder().groupId(groupId).groupState("Dead");
    if (version >= GROUP_NOT_FOUND_VERSION) {
      dead.errorCode(ErrorCode.GROUP_ID_NOT_FOUND.code())
          .errorMessage(
              "Group " + groupId + (isOfOtherKind ? " is not a classic group." : " not found."));
    }
    return dead.build();
  }
}
