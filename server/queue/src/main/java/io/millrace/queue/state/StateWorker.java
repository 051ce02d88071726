package io.millrace.queue.state;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.cluster.topics.StateTopics;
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
import io.millrace.coordinator.share.ShareStateCommand;
import io.millrace.coordinator.share.StateResult;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out the [StateWork] that the group coordinator on this broker decides.
public final class StateWorker {
  private static final Logger LOG = LoggerFactory.getLogger(StateWorker.class);

  /// How long work may wait for share coordinators.
  private static final Duration LIMIT = Duration.ofSeconds(10);

  private final Host host;
  private final Coordinator<GroupMachine> groups;
  private final ShareStateClient states;
  private final StateTopics topics;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final List<Tasks.Task> tasks = new ArrayList<>();

  public StateWorker(
      Host host, Coordinator<GroupMachine> groups, ShareStateClient states, StateTopics topics) {
    this.host = host;
    this.groups = groups;
    this.states = states;
    this.topics = topics;
  }

  /// Does the work in the background. A group has one piece of work at a time.
  public void start(StateWork work) {
    lock.lock();
    try {
      tasks.removeIf(Tasks.Task::isDone);
      tasks.add(host.tasks().start("share-state-work", () -> run(work, List.of())));
    } finally {
      lock.unlock();
    }
  }

  /// Starts the work that the groups of this broker have left undone.
  void startOverdueWork() throws InterruptedException {
    for (Answer<List<StateWork>> answer :
        groups.submitToLoaded(new ShareCommand.ClaimOverdueWork())) {
      try {
        answer.await(LIMIT).forEach(this::start);
      } catch (CoordinatorException e) {
        LOG.debug("The next group coordinator looks for overdue work: {}", e.getMessage());
      }
    }
  }

  /// Does the work, and sets start offsets. Returns the failures.
  public Map<SharePartitionKey, StateResult> run(
      StateWork work, List<ShareStateCommand.Initialize> resets) throws InterruptedException {
    Deadline deadline = host.clock().deadlineIn(LIMIT);
    Map<SharePartitionKey, StateResult> failures = states.run(work.deleteCommands(), deadline);
    List<ShareStateCommand.Initialize> initializations = new ArrayList<>(resets);
    initializations.addAll(work.initializeCommands());
    if (!initializations.isEmpty()) {
      // If the topic is missing, the commands fail.
      var _ = topics.ensure(StateTopics.SHARE_STATE);
      failures.putAll(states.run(initializations, deadline));
    }
    // A deleted topic needs no state.
    failures.entrySet().removeIf(each -> each.getValue().isDone() || !states.exists(each.getKey()));
    if (!failures.isEmpty()) {
      LOG.warn(
          "Cannot change the state of {} partitions of share group {}: {}. Retrying",
          failures.size(),
          work.groupId(),
          failures.values().iterator().next().describeError());
    }
    finish(work, failures.isEmpty());
    return failures;
  }

  private void finish(StateWork work, boolean isDone) throws InterruptedException {
    try {
      groups
          .submit(work.groupId(), new ShareCommand.Finish(work, isDone))
          .await(LIMIT)
          .ifPresent(this::start);
    } catch (CoordinatorException e) {
      LOG.debug(
          "The next coordinator of group {} repeats its work: {}", work.groupId(), e.getMessage());
    }
  }

  /// Deletes the state of those groups that are empty share groups. Returns the errors, by group.
  public Map<String, ErrorCode> deleteAll(List<String> groupIds) throws InterruptedException {
    Map<String, ErrorCode> errors = new HashMap<>();
    Map<String, Answer<ShareAnswer<ShareStates.Change>>> answers = new LinkedHashMap<>();
    for (String groupId : groupIds) {
      try {
        answers.put(groupId, groups.submit(groupId, new ShareCommand.BeginDelete(groupId, null)));
      } catch (CoordinatorException e) {
        errors.put(groupId, e.error());
      }
    }
    for (var each : answers.entrySet()) {
      try {
        ShareAnswer<ShareStates.Change> answer = each.getValue().await(LIMIT);
        Refusal refusal = answer.response().refusal();
        StateWork work = answer.work();
        if (refusal != null && refusal.error() == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS) {
          errors.put(each.getKey(), refusal.error());
        } else if (work != null && !run(work, List.of()).isEmpty()) {
          errors.put(each.getKey(), ErrorCode.COORDINATOR_NOT_AVAILABLE);
        }
      } catch (CoordinatorException e) {
        errors.put(each.getKey(), e.error());
      }
    }
    return errors;
  }

  public void close() {
    lock.lock();
    try {
      tasks.forEach(Tasks.Task::cancel);
    } finally {
      lock.unlock();
    }
  }
}
