package io.millrace.broker.api.streams;

import io.millrace.broker.api.AuthorizedOperations;
import io.millrace.broker.api.GatheredReply;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.group.GroupMachine;
import io.millrace.coordinator.group.StreamsCommand;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.StreamsGroupDescribeRequest;
import io.millrace.protocol.message.StreamsGroupDescribeResponse;
import io.millrace.protocol.message.StreamsGroupDescribeResponse.DescribedGroup;
import java.util.LinkedHashSet;

/// Describes streams groups (KIP-1071) with their topologies, and the current and the target tasks
/// of their members.
///
/// Versions: 1 names the assignor (KIP-1357), and can ask for the description of the topology that
/// a plugin has stored (KIP-1331). There are no plugins, so the response says that none is stored.
final class StreamsGroupDescribeHandler implements ApiHandler<StreamsGroupDescribeRequest> {
  private static final byte NOT_REQUESTED = 0;
  private static final byte NOT_STORED = 1;

  private final Coordinator<GroupMachine> groups;

  StreamsGroupDescribeHandler(Coordinator<GroupMachine> groups) {
    this.groups = groups;
  }

  @Override
  public ApiKey api() {
    return ApiKey.STREAMS_GROUP_DESCRIBE;
  }

  @Override
  public Reply handle(StreamsGroupDescribeRequest request, RequestContext context)
      throws InterruptedException {
    int operations = AuthorizedOperations.onGroup(request.includeAuthorizedOperations());
    byte description = request.includeTopologyDescription() ? NOT_STORED : NOT_REQUESTED;
    GatheredReply<DescribedGroup> gathered = new GatheredReply<>();
    // Deduplicate: a repeated group could make the response arbitrarily large.
    for (String groupId : new LinkedHashSet<>(request.groupIds())) {
      gathered.ask(
          () -> groups.ask(groupId, new StreamsCommand.Describe(groupId)),
          error -> DescribedGroup.builder().groupId(groupId).errorCode(error.code()).build());
    }
    return gathered.reply(
        described ->
            StreamsGroupDescribeResponse.builder()
                .groups(
                    described.stream()
                        .map(each -> completed(each, operations, description))
                        .toList())
                .build());
  }

  private static DescribedGroup completed(DescribedGroup group, int operations, byte description) {
    return group.errorCode() == ErrorCode.NONE.code()
        ? group.toBuilder()
            .authorizedOperations(operations)
            .topologyDescriptionStatus(description)
            .build()
        : group;
  }
}
