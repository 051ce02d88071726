package io.millrace.client.internal.work;

import io.millrace.client.work.Order;
import io.millrace.client.work.Retry;
import java.time.Duration;
import java.util.function.Predicate;

/// The settings for dispatching records.
///
/// @param concurrency the maximum number of concurrent handler calls
/// @param commitsFirst whether offsets are committed before their handlers run (at most once)
/// @param commitInterval the auto-commit interval
/// @param handOver how long handlers get to finish when their partition is revoked
/// @param isFinal matches failures that are not retried
/// @param canGiveUp whether a permanently failed record can be dead-lettered or skipped
public record WorkSettings(
    Order order,
    int concurrency,
    Retry retry,
    boolean commitsFirst,
    Duration commitInterval,
    Duration handOver,
    Predicate<Throwable> isFinal,
    boolean canGiveUp) {
  public WorkSettings(
      Order order,
      int concurrency,
      Retry retry,
      boolean commitsFirst,
      Duration commitInterval,
      Duration handOver) {
    this(
        order,
        concurrency,
        retry,
        commitsFirst,
        commitInterval,
        handOver,
        failure -> false,
        retry.attempts() > 0);
  }
}
