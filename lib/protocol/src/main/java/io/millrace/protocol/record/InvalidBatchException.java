package io.millrace.protocol.record;

import io.millrace.protocol.message.ErrorCode;
import java.util.List;

/// A record batch must not be appended, or cannot be read.
///
/// The message is human-readable and contains no record content. There is no stack trace, because a
/// hostile client can cause any number of these.
public final class InvalidBatchException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final ErrorCode errorCode;
  private final transient List<BadRecord> badRecords;

  /// A record that causes its whole batch to be rejected.
  ///
  /// @param index the index of the record in its batch, from 0
  /// @param reason a human-readable reason
  public record BadRecord(int index, String reason) {}

  /// For a batch that is rejected as a whole.
  public InvalidBatchException(ErrorCode errorCode, String message) {
    this(errorCode, message, List.of());
  }

  /// For a batch in which only `badRecords` are invalid.
  public InvalidBatchException(ErrorCode errorCode, String message, List<BadRecord> badRecords) {
    super(message, null, false, false);
    this.errorCode = errorCode;
    this.badRecords = List.copyOf(badRecords);
  }

  public ErrorCode errorCode() {
    return errorCode;
  }

  /// The invalid records, if the batch would have been accepted without them (KIP-467). Empty if
  /// the batch itself is invalid.
  public List<BadRecord> badRecords() {
    return badRecords;
  }
}
