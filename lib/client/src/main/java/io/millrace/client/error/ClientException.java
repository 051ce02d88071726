package io.millrace.client.error;

import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ErrorCode;
import org.jspecify.annotations.Nullable;

/// A failure of an operation of the client. The client has already retried transient failures until
/// its timeout, so a program needs no retries of its own for network faults or restarts.
///
/// The kinds are what a program can act upon. Each message says what failed and what helps.
public abstract sealed class ClientException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private ClientException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /// The cluster refused it and would refuse it again: a record is too large, a topic is not there,
  /// a setting is wrong.
  public static final class Refused extends ClientException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;

    public Refused(ErrorCode code, String message) {
      super(message, null);
      this.code = code;
    }

    /// Says what was refused, and the cluster's reason.
    public static Refused because(String what, ErrorCode code, @Nullable String reason) {
      String why = reason == null || reason.isEmpty() ? code.message() : reason;
      return new Refused(code, what + ": " + why + " (" + code + ")");
    }

    /// Throws it if a response has an error.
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

  /// It did not succeed in the time it was given.
  public static final class TimedOut extends ClientException {
    private static final long serialVersionUID = 1L;

    private final boolean mayHaveHappened;

    public TimedOut(String message, boolean mayHaveHappened, @Nullable Throwable cause) {
      super(message, cause);
      this.mayHaveHappened = mayHaveHappened;
    }

    /// Whether it may have taken effect all the same, because an answer was lost.
    public boolean mayHaveHappened() {
      return mayHaveHappened;
    }
  }

  /// Another program uses the same transactional id, or the same name in a group, and has taken
  /// over. This one has to stop.
  public static final class Fenced extends ClientException {
    private static final long serialVersionUID = 1L;

    public Fenced(String message) {
      super(message, null);
    }
  }

  /// A transaction was aborted, and nothing of it counts. It can be retried.
  public static final class Aborted extends ClientException {
    private static final long serialVersionUID = 1L;

    public Aborted(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  /// More records wait to be sent than the client may keep.
  public static final class BufferFull extends ClientException {
    private static final long serialVersionUID = 1L;

    public BufferFull(String message) {
      super(message, null);
    }
  }

  /// A record cannot be read: its bytes are damaged, or not what the format expects.
  ///
  /// Whoever reads without a group asks for the next record to leave it out. A group has to be
  /// moved on, with [io.millrace.client.admin.Groups#seek] to [#next].
  public static final class Unreadable extends ClientException {
    private static final long serialVersionUID = 1L;

    private final String topic;
    private final int partition;
    private final long offset;
    private final long next;

    /// @param offset the first that cannot be read
    /// @param next where reading can go on
    public Unreadable(
        TopicPartition partition,
        long offset,
        long next,
        String problem,
        @Nullable Throwable cause) {
      super(
          "%s@%d %s. Reading can go on at offset %d".formatted(partition, offset, problem, next),
          cause);
      this.topic = partition.topic();
      this.partition = partition.partition();
      this.offset = offset;
      this.next = next;
    }

    public TopicPartition partition() {
      return new TopicPartition(topic, partition);
    }

    /// The first offset that cannot be read.
    public long offset() {
      return offset;
    }

    /// Where reading can go on.
    public long next() {
      return next;
    }
  }

  /// The client was closed, or has stopped because one of its tasks failed.
  public static final class Closed extends ClientException {
    private static final long serialVersionUID = 1L;

    public Closed(String message) {
      super(message, null);
    }

    public Closed(String message, Throwable cause) {
      super(message, cause);
    }
  }

  /// The thread was interrupted while it waited. It stays interrupted.
  public static final class Interrupted extends ClientException {
    private static final long serialVersionUID = 1L;

    public Interrupted(String what) {
      super("interrupted while " + what, null);
      Thread.currentThread().interrupt();
    }
  }
}
