package io.millrace.client.observe;

import org.jspecify.annotations.Nullable;

/// Something that happened in the client's background work.
///
/// @param level the log level. It is `DEBUG` for routine retries, and for repeats of an event
///   logged within the last minute
/// @param subject what the event is about, such as `group 'billing', orders-3`
/// @param message a human-readable description, which includes the subject
public record ClientEvent(
    Kind kind,
    System.Logger.Level level,
    String subject,
    String message,
    @Nullable Throwable cause) {
  /// The event type. Later versions may add more.
  public enum Kind {
    /// A request failed and is being retried. This becomes a warning after 3 s.
    RETRYING,
    /// An operation that caused a `RETRYING` warning works again.
    RECOVERED,
    /// A record could not be sent. Its future fails with the same exception.
    SEND_FAILED,
    /// A handler threw an exception, or a format could not decode a record.
    HANDLER_FAILED,
    /// A handler was still running when the `handOver` timeout of its partition expired.
    HANDLER_ABANDONED,
    DEAD_LETTER_SENT,
    /// A write to the dead-letter topic failed. The write is retried, but the handler is not.
    DEAD_LETTER_FAILED,
    /// Records were skipped, by `leaveOut` or because they were deleted before they were read.
    RECORDS_SKIPPED,
    /// A partition is read again from an earlier offset, because its log was truncated or its topic
    /// was recreated.
    OFFSET_REWOUND,
    /// An offset commit failed, so its records may be handled again.
    COMMIT_FAILED,
    PARTITIONS_ASSIGNED,
    PARTITIONS_REVOKED,
    /// The group reassigned partitions without waiting for this member.
    PARTITIONS_LOST,
    /// A subscription has failed. Its `join` throws the same exception.
    SUBSCRIPTION_FAILED,
    /// A setting has no effect with the current configuration.
    SETTING_IGNORED,
    /// A callback or a tracer threw an exception.
    CALLBACK_FAILED,
    /// An internal task failed because of a bug or a lack of memory. The client has stopped.
    CLIENT_FAILED,
    /// A handler call has not returned for a minute. Records ordered after it wait.
    HANDLER_BLOCKED,
    /// A send callback or a rebalance callback has not returned in time.
    CALLBACK_BLOCKED,
    /// The lock on a record of a queue has ended while its handler runs. Another member may get the
    /// record.
    LOCK_LOST,
    /// An acknowledgement in a queue has failed, so its records may be delivered again.
    ACKNOWLEDGEMENT_FAILED
  }
}
