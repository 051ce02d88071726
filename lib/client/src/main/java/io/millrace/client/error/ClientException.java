package io.millrace.client.error;

import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ErrorCode;
import org.jspecify.annotations.Nullable;

/// A client operation has failed. The client has already retried transient failures until its
/// timeout, so applications need no retries of their own for network faults or broker restarts.
///
/// Each subclass is a case that an application can handle differently. The message says what failed
/// and how to fix it.
public abstract sealed class ClientException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private ClientException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /// The cluster rejected the operation, and retrying will not help: for example, a record is too
  /// large, a topic does not exist, or a setting is invalid.
  public static final class Refused extends ClientException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;

    public Refused(ErrorCode code, String message) {
      super(message, null);
      this.code = code;
    }

    /// Creates an exception that names the rejected operation and the cluster's reason.
    public static Refused because(String what, ErrorCode code, @Nullable String reason) {
      String why = reason == null || reason.isEmpty() ? code.message() : reason;
      return new Refused(code, what + ": " + why + " (" + code + ")");
    }

    /// Throws this exception if `errorCode` is an error.
    public static void ensureDone(String what, short errorCode, @Nullable String reason) {
      ErrorCode error = ErrorCode.forCode(errorCode);
      if (error != ErrorCode.NONE) {
        throw because(what, error, reason);
      }
    }

    public ErrorCode code() {
      return code;
    }
  }

  /// The operation did not succeed before its timeout.
  public static final class TimedOut extends ClientException {
    private static final long serialVersionUID = 1L;

    private final boolean mayHaveHappened;

    public TimedOut(String message, boolean mayHaveHappened, @Nullable Throwable cause) {
      super(message, cause);
      this.mayHaveHappened = mayHaveHappened;
    }

    /// Returns whether the operation may have taken effect anyway, because a response was lost.
    public boolean mayHaveHappened() {
      return mayHaveHappened;
    }
  }

  /// Another client has taken over the same transactional id or group instance id. This one must
  /// stop.
  public static final class Fenced extends ClientException {
    private static final long serialVersionUID = 1L;

    public Fenced(String message) {
      super(message, null);
    }
  }

  /// A transaction was aborted, so none of it took effect. It can be retried.
  public static final class Aborted extends ClientException {
    private static final long serialVersionUID = 1L;

    public Aborted(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  /// The send buffer is full.
  public static final class BufferFull extends ClientException {
    private static final long serialVersionUID = 1L;

    public BufferFull(String message) {
      super(message, null);
    }
  }

  /// A record cannot be read, because it is corrupt or its format cannot decode it.
  ///
  /// A reader without a group skips the record by requesting the next one. A group's offset must be
  /// moved to [#next] with [io.millrace.client.admin.Groups#seek].
  public static final class Unreadable extends ClientException {
    private static final long serialVersionUID = 1L;

    private final String topic;
    private final int partition;
    private final long offset;
    private final long next;

    /// @param offset the first unreadable offset
    /// @param next the offset at which reading can resume
    public Unreadable(
        TopicPartition partition,
        long offset,
        long next,
        String problem,
        @Nullable Throwable cause) {
      super(
          "%s@%d %s. Reading can resume at offset %d".formatted(partition, offset, problem, next),
          cause);
      this.topic = partition.topic();
      this.partition = partition.partition();
      this.offset = offset;
      this.next = next;
    }

    public TopicPartition partition() {
      return new TopicPartition(topic, partition);
    }

    /// Returns the first unreadable offset.
    public long offset() {
      return offset;
    }

    /// Returns the offset at which reading can resume.
    public long next() {
      return next;
    }
  }

  /// The client was closed, or has stopped because one of its tasks failed. A record that was in
  /// flight may have been stored.
  public static final class Closed extends ClientException {
    private static final long serialVersionUID = 1L;

    public Closed(String message) {
      super(message, null);
    }

    public Closed(String message, Throwable cause) {
      super(message, cause);
    }
  }

  /// The thread was interrupted while waiting. Its interrupt status stays set.
  public static final class Interrupted extends ClientException {
    private static final long serialVersionUID = 1L;

    public Interrupted(String what) {
      super("interrupted while " + what, null);
      Thread.currentThread().interrupt();
    }
  }
}
