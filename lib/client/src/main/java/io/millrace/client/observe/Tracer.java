package io.millrace.client.observe;

import io.millrace.client.record.Header;
import io.millrace.client.record.StoredRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Hooks around sends and handler calls, for distributed tracing. An exception from a tracer is
/// logged and does not affect the record.
public interface Tracer {
  /// One send or one handler call.
  @FunctionalInterface
  interface Span {
    Span NONE = failure -> {};

    /// Ends the span.
    ///
    /// @param failure null on success
    void end(@Nullable Throwable failure);
  }

  /// Called on the sending thread. The span ends on a client thread when the record is acknowledged
  /// or fails.
  ///
  /// @param headers the record's headers. Changes to the list are sent with the record
  default Span sending(String topic, List<Header> headers) {
    return Span.NONE;
  }

  /// Called on the handler's thread before each attempt. The span ends on the same thread, so it
  /// may hold a scope.
  ///
  /// @param records a single record, or the records of a batch
  default Span handling(String group, List<StoredRecord<byte[], byte[]>> records) {
    return Span.NONE;
  }
}
