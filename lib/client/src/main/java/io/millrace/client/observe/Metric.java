package io.millrace.client.observe;

import java.util.Locale;

/// A client metric, aggregated over all topics and subscriptions. Later versions may add more.
public enum Metric {
  RECORDS_SENT(true, "Records that were acknowledged."),
  BYTES_SENT(true, "Bytes of batches that were acknowledged, before compression."),
  SEND_FAILURES(true, "Records that could not be sent."),
  BUFFERED_BYTES(false, "Bytes of records awaiting acknowledgement."),
  PRODUCE_REQUESTS(true, "Produce requests that got a response."),
  PRODUCE_MICROS(true, "Total latency of produce requests, in microseconds."),
  THROTTLE_MILLIS(true, "Total time throttled by quotas, in milliseconds."),
  RETRIES(true, "Requests and batches that failed and were retried."),
  BYTES_FETCHED(true, "Bytes of batches that were fetched."),
  RECORDS_HANDLED(true, "Records whose handler has returned."),
  HANDLER_MICROS(true, "The time spent in handlers, in microseconds."),
  HANDLER_FAILURES(true, "Handler calls that threw an exception."),
  DEAD_LETTERS(true, "Records that were sent to a dead-letter topic."),
  RECORDS_LEFT_OUT(true, "Records that were skipped after their last attempt."),
  COMMITS(true, "Offset commits that succeeded."),
  COMMIT_FAILURES(true, "Offset commits that failed."),
  ASSIGNED_PARTITIONS(false, "Partitions currently assigned to the subscriptions."),
  LAG(false, "Total lag of the assigned partitions, as of the last fetch.");

  private final boolean isCounter;
  private final String description;

  Metric(boolean isCounter, String description) {
    this.isCounter = isCounter;
    this.description = description;
  }

  /// Returns the name for monitoring systems, such as `millrace.client.records.sent`.
  public String metricName() {
    return "millrace.client." + name().toLowerCase(Locale.ROOT).replace('_', '.');
  }

  /// Returns true for a counter and false for a gauge.
  public boolean isCounter() {
    return isCounter;
  }

  public String description() {
    return description;
  }
}
