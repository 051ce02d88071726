package io.millrace.broker.api.group;

import io.millrace.broker.api.CoordinatorReply;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.group.GroupCommand;
import io.millrace.coordinator.group.GroupMachine;
import io.millrace.coordinator.group.offset.OffsetCommits;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.OffsetCommitRequest;

/// Commits the offsets of a group.
///
/// Versions: 2 to 4 may say how long to keep the offsets; 6 adds the leader epoch (KIP-320); 7 adds
/// static members (KIP-345); 8 is the first flexible one; 9 has member epochs and an error for a
/// group that does not exist (KIP-848); 10 names topics by their ids.
public final class OffsetCommitHandler implements ApiHandler<OffsetCommitRequest> {
  private final Coordinator<GroupMachine> groups;
  private final SeenPartitions partitions;

  public OffsetCommitHandler(Coordinator<GroupMachine> groups, SeenPartitions partitions) {
    this.groups = groups;
    this.partitions = partitions;
  }

  @Override
  public ApiKey api() {
    return ApiKey.OFFSET_COMMIT;
  }

  @Override
  public Reply handle(OffsetCommitRequest request, RequestContext context)
      throws InterruptedException {
    partitions.await(image -> areThere(image, request));
    return CoordinatorReply.ask(
        groups,
        request.groupId(),
        new GroupCommand.Commit(request, context.version()),
        response -> response,
        error -> OffsetCommits.failed(request, GroupErrors.ofCommit(error)));
  }

  private static boolean areThere(ClusterImage image, OffsetCommitRequest request) {
    for (OffsetCommitRequest.OffsetCommitRequestTopic topic : request.topics()) {
      int highest = -1;
      for (var partition : topic.partitions()) {
        highest = Math.max(highest, partition.partitionIndex());
      }
      if (!SeenPartitions.isThere(image, topic.name(), topic.topicId(), highest)) {
        return false;
      }
    }
    return true;
  }
}
