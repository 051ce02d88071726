package io.millrace.storage.log;

/// The result of an append.
///
/// `logAppendTimeMs` is -1 unless the topic's `message.timestamp.type` is `LogAppendTime`.
/// `duplicate` says that the same idempotent producer had appended the batch before, at
/// `baseOffset`, so that nothing was written now. If the log no longer knows where, `baseOffset` is
/// [#FORGOTTEN], and the batch ends at or before `lastOffset`.
public record AppendResult(
    long baseOffset,
    long lastOffset,
    long logAppendTimeMs,
    long logStartOffset,
    boolean duplicate) {
  public static final long FORGOTTEN = -1;

  AppendResult withLogStartOffset(long offset) {
    return new AppendResult(baseOffset, lastOffset, logAppendTimeMs, offset, duplicate);
  }
}
