package io.millrace.coordinator;

import io.millrace.host.BrokenStateError;
import io.millrace.host.Clock;
import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The background tasks of a shard, which run until its term ends. Guarded by the lock of the
/// shard; the tasks themselves run without it.
final class ShardTasks<M extends Machine> {
  private static final Logger LOG = LoggerFactory.getLogger(ShardTasks.class);

  /// A commit may take long when replicas are missing. A follow-up waits for it in intervals of
  /// this length.
  private static final Duration FOLLOW_UP_WAIT = Duration.ofHours(1);

  private final Clock clock;
  private final Tasks tasks;
  private final ShardTerm term;
  private final Decider<M> decider;
  private final List<Tasks.Task> running = new ArrayList<>();

  /// Submits the result of a computation.
  @FunctionalInterface
  interface Decider<M extends Machine> {
    Answer<?> decide(Command<M, ?> command) throws CoordinatorException;
  }

  ShardTasks(Host host, ShardTerm term, Decider<M> decider) {
    this.clock = host.clock();
    this.tasks = host.tasks();
    this.term = term;
    this.decider = decider;
  }

  /// Starts a task with `what` in its name.
  void start(String what, Tasks.Body body) {
    add(tasks.start(what + "-" + term.name(), body));
  }

  private void add(Tasks.Task task) {
    running.removeIf(Tasks.Task::isDone);
    running.add(task);
  }

  /// Runs `body` once everything below `endOffset` is committed.
  void followUp(long endOffset, Tasks.Body body) {
    start(
        "follow-up",
        () -> {
          ErrorCode outcome;
          do {
            outcome = term.awaitCommitted(endOffset, clock.deadlineIn(FOLLOW_UP_WAIT));
          } while (outcome != ErrorCode.NONE && outcome != ErrorCode.NOT_LEADER_OR_FOLLOWER);
          if (outcome == ErrorCode.NONE) {
            body.run();
          }
        });
  }

  /// Starts a computation. It is CPU-bound, so it gets a platform thread instead of blocking a
  /// carrier of the virtual threads.
  void compute(Supplier<Command<M, ?>> computation) {
    add(
        tasks.startDedicated(
            "compute-" + term.name(),
            () -> {
              while (!tryCompute(computation)) {
                clock.sleep(Shard.RETRY_PAUSE);
              }
            }));
  }

  /// Runs a computation and submits its result. Returns false if it must be retried.
  private boolean tryCompute(Supplier<Command<M, ?>> computation) {
    try {
      decider.decide(computation.get());
      return true;
    } catch (CoordinatorException e) {
      if (e.error() != ErrorCode.MESSAGE_TOO_LARGE) {
        return true; // the leadership has ended, so the result is not needed
      }
      LOG.warn("A computation for {} has no effect yet: {}", term.name(), e.getMessage());
    } catch (BrokenStateError e) {
      throw e;
    } catch (RuntimeException | Error e) {
      LOG.error("A computation for {} has failed and will be retried", term.name(), e);
    }
    return false;
  }

  void cancelAll() {
    running.forEach(Tasks.Task::cancel);
    running.clear();
  }
}
