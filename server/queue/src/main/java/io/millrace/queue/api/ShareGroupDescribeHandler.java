package io.millrace.queue.api;

import io.millrace.broker.api.AuthorizedOperations;
import io.millrace.broker.api.GatheredReply;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.group.GroupMachine;
import io.millrace.coordinator.group.ShareCommand;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ShareGroupDescribeRequest;
import io.millrace.protocol.message.ShareGroupDescribeResponse;
import io.millrace.protocol.message.ShareGroupDescribeResponse.DescribedGroup;
import java.util.LinkedHashSet;

/// Describes share groups with the assignments of their members.
record ShareGroupDescribeHandler(Coordinator<GroupMachine> groups)
    implements ApiHandler<ShareGroupDescribeRequest> {
  @Override
  public ApiKey api() {
    return ApiKey.SHARE_GROUP_DESCRIBE;
  }

  @Override
  public Reply handle(ShareGroupDescribeRequest request, RequestContext context)
      throws InterruptedException {
    int operations = AuthorizedOperations.onGroup(request.includeAuthorizedOperations());
    GatheredReply<DescribedGroup> gathered = new GatheredReply<>();
    // A repeated group could make the response arbitrarily large.
    for (String groupId : new LinkedHashSet<>(request.groupIds())) {
      if (groupId.isEmpty()) {
        gathered.add(failed(groupId, ErrorCode.INVALID_GROUP_ID));
      } else {
        gathered.ask(
            () -> groups.ask(groupId, new ShareCommand.Describe(groupId)),
            error -> failed(groupId, error));
      }
    }
    return gathered.reply(
        described ->
            ShareGroupDescribeResponse.builder()
                .groups(
                    described.stream()
                        .map(
                            group ->
                                group.errorCode() == ErrorCode.NONE.code()
                                    ? group.toBuilder().authorizedOperations(operations).build()
                                    : group)
                        .toList())
                .build());
  }

  static DescribedGroup failed(String groupId, ErrorCode error) {
    return DescribedGroup.builder()
        .groupId(groupId)
        .errorCode(error.code())
        .errorMessage(error.message())
        .build();
  }
}
