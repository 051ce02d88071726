package io.millrace.coordinator.transaction;

import io.millrace.coordinator.Answer;
import io.millrace.coordinator.Now;
import io.millrace.coordinator.StateRecord;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The requests that wait for the transaction of one transactional id to end, in arrival order.
/// Soft state.
final class WaitingRequests {
  /// A producer has one request in flight, or a few with retries and zombies. Requests beyond this
  /// limit are told to retry at once.
  private static final int MAX = 32;

  private ArrayDeque<Waiting<?>> requests = new ArrayDeque<>();

  /// A request as a function of the transactional id's state.
  @FunctionalInterface
  interface Rule<A> {
    Step<A> decide(@Nullable Transaction known, Now now);
  }

  private record Waiting<A>(Rule<A> rule, Answer<A> answer, A busy, long deadlineNanos) {
    /// Returns the new state of the transactional id; `known` if the request changed nothing.
    Transaction decideAgain(
        Transaction known, ArrayDeque<Waiting<?>> stillWaiting, List<Runnable> changes, Now now) {
      return switch (rule.decide(known, now)) {
        case Step.Answered<A>(A value) -> {
          changes.add(() -> answer.complete(value));
          yield known;
        }
        case Step.Changed<A>(Transaction next, A value) -> {
          changes.add(() -> answer.complete(value));
          yield next;
        }
        case Step.ChangedFirst<A>(Transaction next) -> {
          stillWaiting.add(this);
          yield next;
        }
        case Step.Busy<A> _ -> {
          stillWaiting.add(this);
          yield known;
        }
      };
    }

    void giveUp() {
      answer.complete(busy);
    }
  }

  boolean isEmpty() {
    return requests.isEmpty();
  }

  /// Returns false if too many requests are waiting.
  ///
  /// @param busy the answer if the deadline passes
  <A> boolean add(Rule<A> rule, Answer<A> answer, A busy, long deadlineNanos) {
    if (requests.size() >= MAX) {
      return false;
    }
    requests.add(new Waiting<>(rule, answer, busy, deadlineNanos));
    return true;
  }

  /// Decides the waiting requests in order, starting from the new state `known`.
  ///
  /// Adds their records to `records`, and adds to `changes` the completion of their answers, which
  /// runs once the records are applied. Returns the resulting state.
  Transaction decideAgain(
      Transaction known, List<StateRecord> records, List<Runnable> changes, Now now) {
    ArrayDeque<Waiting<?>> stillWaiting = new ArrayDeque<>();
    Transaction current = known;
    for (Waiting<?> request : requests) {
      Transaction next = request.decideAgain(current, stillWaiting, changes, now);
      if (!next.equals(current)) {
        records.add(next.record());
        current = next;
      }
    }
    changes.add(() -> requests = stillWaiting);
    return current;
  }

  /// Responds to the requests that have timed out. Returns the time until the next one does.
  Duration giveUp(Now now) {
    while (!requests.isEmpty()) {
      Waiting<?> first = requests.getFirst();
      if (!now.isPast(first.deadlineNanos())) {
        return Duration.ofNanos(first.deadlineNanos() - now.nanos());
      }
      requests.removeFirst();
      first.giveUp();
    }
    return Duration.ZERO;
  }
}
