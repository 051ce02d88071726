package io.millrace.queue.api;

import io.millrace.broker.api.CoordinatorReply;
import io.millrace.coordinator.Answer;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.CoordinatorException;
import io.millrace.coordinator.group.GroupMachine;
import io.millrace.coordinator.group.ShareCommand;
import io.millrace.coordinator.group.context.Refusal;
import io.millrace.coordinator.group.share.ShareAnswer;
import io.millrace.coordinator.group.share.ShareStates;
import io.millrace.coordinator.group.share.StateWork;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.StateResult;
import io.millrace.listeners.request.Reply;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.queue.state.StateWorker;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/// The steps that changing and deleting the offsets of a share group have in common: the group
/// coordinator decides, and then the share coordinators act.
record OffsetChanges(Coordinator<GroupMachine> groups, StateWorker worker) {

  /// Builds the response for a change that the group coordinator has accepted.
  @FunctionalInterface
  interface Completion {
    /// Does the work at the share coordinator, and returns the response.
    ///
    /// @param topics the ids of the topics that the change applies to, by name
    ApiMessage complete(StateWork work, Map<String, Uuid> topics) throws InterruptedException;
  }

  Reply run(
      String groupId,
      ShareCommand<ShareAnswer<ShareStates.Change>> begin,
      Completion completion,
      Function<Refusal, ApiMessage> failed)
      throws InterruptedException {
    if (groupId.isEmpty()) {
      return new Reply.Now(failed.apply(refusal(ErrorCode.INVALID_GROUP_ID)));
    }
    try {
      Answer<ShareAnswer<ShareStates.Change>> answer = groups.submit(groupId, begin);
      return new Reply.Later(() -> complete(answer, completion, failed));
    } catch (CoordinatorException e) {
      return new Reply.Now(failed.apply(refusal(e.error())));
    }
  }

  private ApiMessage complete(
      Answer<ShareAnswer<ShareStates.Change>> answer,
      Completion completion,
      Function<Refusal, ApiMessage> failed)
      throws InterruptedException {
    try {
      ShareAnswer<ShareStates.Change> decided = answer.await(CoordinatorReply.COMMIT_LIMIT);
      Refusal refusal = decided.response().refusal();
      if (refusal == null) {
        return completion.complete(
            Objects.requireNonNull(decided.work()), decided.response().topics());
      }
      Optional.ofNullable(decided.work()).ifPresent(worker::start);
      return failed.apply(refusal);
    } catch (CoordinatorException e) {
      return failed.apply(refusal(e.error()));
    }
  }

  static Refusal refusal(ErrorCode error) {
    return new Refusal(error, error.message());
  }

  /// The error for a change that share coordinators have not made. Clients retry it.
  static Refusal incomplete(Map<SharePartitionKey, StateResult> failures) {
    StateResult first = failures.values().iterator().next();
    return new Refusal(
        first.error() == ErrorCode.POLICY_VIOLATION
            ? first.error()
            : ErrorCode.COORDINATOR_NOT_AVAILABLE,
        "%d partitions are not changed: %s".formatted(failures.size(), first.describeError()));
  }
}
