package io.millrace.client.observe;

import org.jspecify.annotations.Nullable;

/// Something that the client has done or met in the background.
///
/// @param level the level at which it is logged. Routine retries, and repetitions of an event that
///   was logged within the last minute, have `DEBUG`
/// @param subject what it is about, such as `group 'billing', orders-3`
/// @param message a sentence for people, which names the subject
public record ClientEvent(
    Kind kind,
    System.Logger.Level level,
    String subject,
    String message,
    @Nullable Throwable cause) {
  /// Later versions may add kinds.
  public enum Kind {
    /// A request has failed and is retried. It is a warning once that has lasted for 3 s.
    RETRYING,
    /// What was reported as a lasting `RETRYING` works again.
    RECOVERED,
    /// A record could not be sent. Its future has the same exception.
    SEND_FAILED,
    /// A handler has thrown an exception, or a format has refused a record.
    HANDLER_FAILED,
    /// A handler was still running when the time for handing its partition over had passed.
    HANDLER_ABANDONED,
    DEAD_LETTER_SENT,
    /// The dead-letter topic did not take a record. The write is retried, and the handler is not.
    DEAD_LETTER_FAILED,
    /// Records were left out: by `leaveOut`, or because they were deleted before they were read.
    RECORDS_SKIPPED,
    /// A partition is read again from an earlier offset, because its log has lost its end or its
    /// topic was recreated.
    OFFSET_REWOUND,
    /// Offsets were not committed, so that their records may be handled again.
    COMMIT_FAILED,
    PARTITIONS_ASSIGNED,
    PARTITIONS_REVOKED,
    /// The group has given partitions to others without waiting for this member.
    PARTITIONS_LOST,
    /// A subscription cannot go on. Its `join` throws the same exception.
    SUBSCRIPTION_FAILED,
    /// A setting has no effect in the way in which the client is used.
    SETTING_IGNORED,
    /// A callback or a tracer has thrown an exception.
    CALLBACK_FAILED,
    /// A task of the client has failed, which is a bug or a lack of memory. The client has stopped.
    CLIENT_FAILED
  }
}
