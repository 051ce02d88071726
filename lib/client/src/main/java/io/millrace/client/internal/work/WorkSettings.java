package io.millrace.client.internal.work;

import io.millrace.client.work.Order;
import io.millrace.client.work.Retry;
import java.time.Duration;
import java.util.function.Predicate;

/// How records are handed out.
///
/// @param concurrency how many handlers may run at a time
/// @param commitsFirst whether a record counts as done before its handler runs: none is handled
///   twice then, and some perhaps never
/// @param commitInterval how often it is stored what was done
/// @param handOver how long a partition that is taken away may be worked on
/// @param isFinal the failures that are not retried
/// @param canGiveUp whether a record that has failed for good has somewhere to go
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
