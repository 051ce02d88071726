package io.millrace.client.internal.work;

import io.millrace.client.error.ClientException;
import io.millrace.client.internal.observe.Failures;
import io.millrace.client.internal.observe.Observation;
import io.millrace.client.observe.ClientEvent.Kind;
import io.millrace.client.record.StoredRecord;
import io.millrace.client.work.Retry;
import io.millrace.protocol.TopicPartition;
import java.time.Duration;
import java.util.List;

/// Calls a subscription's handlers, reports every failure, and decides how to proceed after it.
final class HandlerCalls {
  /// Waits between two attempts.
  interface Backoff {
    /// Returns false if the partition is revoked during the wait.
    boolean await(Duration pause);
  }

  /// How to proceed after a failure.
  enum Verdict {
    RETRY,
    GIVE_UP,
    /// The record is unreadable and can be neither dead-lettered nor skipped, so the subscription
    /// fails.
    STOP
  }

  private final Observation observation;
  private final WorkSettings settings;
  private final CallMonitor monitor;

  HandlerCalls(Observation observation, String groupId, WorkSettings settings) {
    this.observation = observation;
    this.settings = settings;
    this.monitor = new CallMonitor(observation, groupId);
  }

  CallMonitor monitor() {
    return monitor;
  }

  /// Reports a failure and decides how to proceed.
  Verdict judge(List<StoredRecord<byte[], byte[]>> records, int attempt, Throwable failure) {
    Verdict verdict = verdict(records, attempt, failure);
    StoredRecord<byte[], byte[]> first = records.getFirst();
    String what =
        records.size() == 1
            ? "offset " + first.offset()
            : "offsets " + first.offset() + " to " + records.getLast().offset();
    String next =
        verdict == Verdict.RETRY
            ? "It is retried in " + settings.retry().pause(attempt).toMillis() + " ms"
            : records.size() > 1 ? "They are handled one by one now" : "It is not retried";
    observation
        .events()
        .report(
            Kind.HANDLER_FAILED,
            monitor.subject(first),
            "attempt %d at %s failed with %s. %s"
                .formatted(attempt, what, Failures.describe(failure), next),
            failure);
    return verdict;
  }

  private Verdict verdict(
      List<StoredRecord<byte[], byte[]>> records, int attempt, Throwable failure) {
    if (settings.retry().isOver(attempt) || isFinal(failure)) {
      return Verdict.GIVE_UP;
    }
    // If attempts are limited, decoding is retried too, because a format may depend on a registry.
    if (settings.retry().attempts() <= 0 && isRefusedByFormat(records, failure)) {
      return settings.canGiveUp() ? Verdict.GIVE_UP : Verdict.STOP;
    }
    return Verdict.RETRY;
  }

  private boolean isFinal(Throwable failure) {
    try {
      return settings.isFinal().test(failure);
    } catch (Throwable e) {
      observation
          .events()
          .report(Kind.CALLBACK_FAILED, subject(), "noRetryIf threw " + Failures.describe(e), e);
      return false;
    }
  }

  /// Whether these records failed to decode, as opposed to others that the handler read itself.
  private static boolean isRefusedByFormat(
      List<StoredRecord<byte[], byte[]>> records, Throwable failure) {
    StoredRecord<byte[], byte[]> first = records.getFirst();
    return failure instanceof ClientException.Unreadable unreadable
        && unreadable.partition().equals(new TopicPartition(first.topic(), first.partition()))
        && unreadable.offset() >= first.offset()
        && unreadable.offset() <= records.getLast().offset();
  }

  /// Calls a handler until it succeeds or the record is dead-lettered or skipped. Returns false if
  /// the partition is revoked first.
  ///
  /// @throws ClientException.Unreadable if the subscription must stop at this record
  boolean deliver(StoredRecord<byte[], byte[]> record, Handler handler, Backoff backoff) {
    List<StoredRecord<byte[], byte[]>> one = List.of(record);
    for (int attempt = 1; ; attempt++) {
      Throwable failure = monitor.call(one, attempt, () -> handler.handle(record));
      if (failure == null) {
        return true;
      }
      Verdict verdict = judge(one, attempt, failure);
      if (verdict == Verdict.STOP) {
        throw (ClientException.Unreadable) failure;
      } else if (verdict == Verdict.GIVE_UP) {
        return giveUp(record, attempt, () -> handler.giveUp(record, failure), backoff);
      } else if (!backoff.await(settings.retry().pause(attempt))) {
        return false;
      }
    }
  }

  /// Dead-letters or skips a record, retrying indefinitely. Returns false if the partition is
  /// revoked first.
  boolean giveUp(
      StoredRecord<byte[], byte[]> record,
      int attempts,
      CallMonitor.Body putAside,
      Backoff backoff) {
    for (int failures = 1; ; failures++) {
      Throwable failure = monitor.run(attempts, putAside);
      if (failure == null) {
        return true;
      }
      observation
          .events()
          .report(
              Kind.DEAD_LETTER_FAILED,
              monitor.subject(record),
              "offset %d cannot be written to the dead-letter topic, and will be retried: %s"
                  .formatted(record.offset(), failure.getMessage()),
              failure);
      if (!backoff.await(Retry.FOREVER.pause(failures))) {
        return false;
      }
    }
  }

  Retry retry() {
    return settings.retry();
  }

  String subject() {
    return monitor.subject();
  }
}
