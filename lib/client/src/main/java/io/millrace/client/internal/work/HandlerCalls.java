package io.millrace.client.internal.work;

import io.millrace.client.error.ClientException;
import io.millrace.client.internal.observe.Failures;
import io.millrace.client.internal.observe.MetricValues;
import io.millrace.client.internal.observe.Observation;
import io.millrace.client.observe.ClientEvent.Kind;
import io.millrace.client.observe.Metric;
import io.millrace.client.observe.Tracer;
import io.millrace.client.record.StoredRecord;
import io.millrace.client.work.Retry;
import io.millrace.host.Deadline;
import io.millrace.protocol.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Calls a subscription's handlers and decides how to proceed after a failure. Counts and traces
/// every call, and reports every failure.
public final class HandlerCalls {
  private static final ThreadLocal<Running> RUNNING = new ThreadLocal<>();

  private static final Duration BLOCKED_AFTER = Duration.ofMinutes(1);

  private record Running(HandlerCalls calls, int attempt) {}

  /// @param warnAt when to report that the call has not returned
  private record Call(StoredRecord<byte[], byte[]> first, long beginNanos, Deadline warnAt) {}

  /// Application code.
  interface Body {
    void run() throws Exception;
  }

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
  private final String groupId;
  private final WorkSettings settings;
  private final AtomicLong callCount = new AtomicLong();

  /// The handler calls in progress, by number.
  private final Map<Long, Call> inProgress = new ConcurrentHashMap<>();

  HandlerCalls(Observation observation, String groupId, WorkSettings settings) {
    this.observation = observation;
    this.groupId = groupId;
    this.settings = settings;
  }

  /// Returns the current thread's attempt number, starting at 1; 0 outside a handler.
  public static int attempt() {
    Running running = RUNNING.get();
    return running == null ? 0 : running.attempt;
  }

  /// Whether the current thread is running this subscription's code, and so must not wait for it to
  /// end.
  boolean isRunningOnThisThread() {
    Running running = RUNNING.get();
    return running != null && running.calls.equals(this);
  }

  /// Runs application code. Returns its exception, or null on success.
  @Nullable Throwable run(int attempt, Body body) {
    Running outer = RUNNING.get();
    RUNNING.set(new Running(this, attempt));
    try {
      body.run();
      return null;
    } catch (Throwable e) {
      return e;
    } finally {
      // The client never interrupts handlers, so clear an interrupt that the handler caused.
      Thread.interrupted();
      RUNNING.set(outer);
    }
  }

  /// Calls a handler once. Returns its exception, or null on success.
  @Nullable Throwable call(List<StoredRecord<byte[], byte[]>> records, int attempt, Body handler) {
    Tracer.Span span = observation.trace(tracer -> tracer.handling(groupId, records));
    long begin = observation.clock().nanos();
    Long number = callCount.incrementAndGet();
    inProgress.put(
        number, new Call(records.getFirst(), begin, Deadline.after(begin, BLOCKED_AFTER)));
    Throwable failure = run(attempt, handler);
    inProgress.remove(number);
    MetricValues metrics = observation.metrics();
    metrics.add(Metric.HANDLER_MICROS, (observation.clock().nanos() - begin) / 1000);
    if (failure == null) {
      metrics.add(Metric.RECORDS_HANDLED, records.size());
    } else {
      metrics.add(Metric.HANDLER_FAILURES, 1);
    }
    span.end(failure);
    return failure;
  }

  /// Reports each call that has not returned, once a minute.
  void reportBlocked() {
    long now = observation.clock().nanos();
    inProgress.forEach(
        (number, call) -> {
          if (call.warnAt.hasPassed(now)) {
            inProgress.replace(
                number, new Call(call.first, call.beginNanos, Deadline.after(now, BLOCKED_AFTER)));
            String text =
                "the handler of offset %d has not returned for %d s. Records ordered after it wait, and no later offset is committed"
                    .formatted(
                        call.first.offset(), Duration.ofNanos(now - call.beginNanos).toSeconds());
            observation.events().report(Kind.HANDLER_BLOCKED, subject(call.first), text, null);
          }
        });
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
            subject(first),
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
      Throwable failure = call(one, attempt, () -> handler.handle(record));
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
      StoredRecord<byte[], byte[]> record, int attempts, Body putAside, Backoff backoff) {
    for (int failures = 1; ; failures++) {
      Throwable failure = run(attempts, putAside);
      if (failure == null) {
        return true;
      }
      observation
          .events()
          .report(
              Kind.DEAD_LETTER_FAILED,
              subject(record),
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
    return "group '" + groupId + "'";
  }

  private String subject(StoredRecord<?, ?> record) {
    return subject() + ", " + record.topic() + "-" + record.partition();
  }
}
