package io.millrace.client.observe;

import io.millrace.client.record.Header;
import io.millrace.client.record.StoredRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Hooks around sending and handling, for distributed tracing. An exception of a tracer is logged,
/// and the record goes on.
public interface Tracer {
  /// One send, or one call of a handler.
  @FunctionalInterface
  interface Span {
    Span NONE = failure -> {};

    /// Ends the span.
    ///
    /// @param failure null after a success
    void end(@Nullable Throwable failure);
  }

  /// Called on the sender's thread. The span ends when the record is acknowledged or has failed, on
  /// a thread of the client.
  ///
  /// @param headers those of the record. Changes to the list are sent with it
  default Span sending(String topic, List<Header> headers) {
    return Span.NONE;
  }

  /// Called on the handler's thread before each attempt. The span ends on the same thread, so it
  /// may hold a scope.
  ///
  /// @param records one record, or those of a batch
  default Span handling(String group, List<StoredRecord<byte[], byte[]>> records) {
    return Span.NONE;
  }
}
