package io.millrace.broker.api.streams;

import io.millrace.broker.api.CoordinatorReply;
import io.millrace.broker.api.group.GroupErrors;
import io.millrace.coordinator.Answer;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.CoordinatorException;
import io.millrace.coordinator.group.GroupMachine;
import io.millrace.coordinator.group.StreamsCommand;
import io.millrace.coordinator.group.context.Caller;
import io.millrace.coordinator.group.streams.HeartbeatResult;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest;
import java.io.IOException;
import java.util.Optional;

/// Handles the heartbeat of a member of a streams group (KIP-1071). With it the member joins with
/// its topology, reports its tasks, gets new ones, or leaves. Missing internal topics are created
/// before the response is sent.
///
/// Versions: 1 sends the acceptable recovery lag, and may report missing client tags. It could also
/// ask for a description of the topology (KIP-1331), which only a plugin would store.
final class StreamsGroupHeartbeatHandler implements ApiHandler<StreamsGroupHeartbeatRequest> {
  private final Coordinator<GroupMachine> groups;
  private final InternalTopics topics;

  StreamsGroupHeartbeatHandler(Coordinator<GroupMachine> groups, InternalTopics topics) {
    this.groups = groups;
    this.topics = topics;
  }

  @Override
  public ApiKey api() {
    return ApiKey.STREAMS_GROUP_HEARTBEAT;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(failed(error).response());
  }

  @Override
  public Reply handle(StreamsGroupHeartbeatRequest request, RequestContext context)
      throws IOException, InterruptedException {
    // Members generate their own ids.
    Caller caller =
        new Caller(
            context.version(), context.clientId(), "/" + context.caller().address().host(), "");
    try {
      Pending pending =
          new Pending(
              groups.submit(request.groupId(), new StreamsCommand.Heartbeat(request, caller)),
              topics,
              context);
      return pending.needsNoWait() ? new Reply.Now(pending.await()) : new Reply.Later(pending);
    } catch (CoordinatorException e) {
      return new Reply.Now(failed(e.error()).response());
    }
  }

  private static HeartbeatResult failed(ErrorCode error) {
    return HeartbeatResult.refused(GroupErrors.ofMember(error), null);
  }

  /// A response that may have to wait for its records to be committed, and for the controller.
  private record Pending(
      Answer<HeartbeatResult> answer, InternalTopics topics, RequestContext context)
      implements Reply.Answer {
    @Override
    public ApiMessage await() throws IOException, InterruptedException {
      return topics.create(result(), context);
    }

    @Override
    public void abandon() {
      answer.abandon();
    }

    boolean needsNoWait() throws InterruptedException {
      return answer.isReady() && result().missingTopics().isEmpty();
    }

    private HeartbeatResult result() throws InterruptedException {
      try {
        return answer.await(CoordinatorReply.COMMIT_LIMIT);
      } catch (CoordinatorException e) {
        return failed(e.error());
      }
    }
  }
}
