package io.millrace.client.internal.work;

import io.millrace.client.internal.observe.MetricValues;
import io.millrace.client.internal.observe.Observation;
import io.millrace.client.observe.ClientEvent;
import io.millrace.client.observe.Metric;
import io.millrace.client.observe.Tracer;
import io.millrace.client.record.StoredRecord;
import io.millrace.host.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Runs the application code of one subscription. Counts and traces every handler call, and reports
/// calls that do not return.
public final class CallMonitor {
  private static final ThreadLocal<Running> RUNNING = new ThreadLocal<>();
  private static final Duration BLOCKED_AFTER = Duration.ofMinutes(1);

  private record Running(CallMonitor monitor, int attempt) {}

  /// @param warnAt when to report that the call has not returned
  private record Call(StoredRecord<byte[], byte[]> first, long beginNanos, Deadline warnAt) {}

  /// Application code.
  public interface Body {
    void run() throws Exception;
  }

  private final Observation observation;
  private final String groupId;
  private final AtomicLong callCount = new AtomicLong();

  /// The handler calls in progress, by number.
  private final Map<Long, Call> inProgress = new ConcurrentHashMap<>();

  public CallMonitor(Observation observation, String groupId) {
    this.observation = observation;
    this.groupId = groupId;
  }

  /// Returns the current thread's attempt number, starting at 1; 0 outside a handler.
  public static int attempt() {
    Running running = RUNNING.get();
    return running == null ? 0 : running.attempt;
  }

  /// Whether the current thread is running this subscription's code, and so must not wait for it to
  /// end.
  public boolean isRunningOnThisThread() {
    Running running = RUNNING.get();
    return running != null && running.monitor.equals(this);
  }

  /// Runs application code. Returns its exception, or null on success.
  public @Nullable Throwable run(int attempt, Body body) {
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
  public @Nullable Throwable call(
      List<StoredRecord<byte[], byte[]>> records, int attempt, Body handler) {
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
  ///
  /// @param consequence a sentence on what waits for such a call
  public void reportBlocked(String consequence) {
    long now = observation.clock().nanos();
    inProgress.forEach(
        (number, call) -> {
          if (call.warnAt.hasPassed(now)) {
            inProgress.replace(
                number, new Call(call.first, call.beginNanos, Deadline.after(now, BLOCKED_AFTER)));
            String text =
                "the handler of offset %d has not returned for %d s. %s"
                    .formatted(
                        call.first.offset(),
                        Duration.ofNanos(now - call.beginNanos).toSeconds(),
                        consequence);
            observation
                .events()
                .report(ClientEvent.Kind.HANDLER_BLOCKED, subject(call.first), text, null);
          }
        });
  }

  /// Names the group in messages.
  public String subject() {
    return "group '" + groupId + "'";
  }

  /// Names the group and a record's partition in messages.
  public String subject(StoredRecord<?, ?> record) {
    return subject() + ", " + record.topic() + "-" + record.partition();
  }
}
