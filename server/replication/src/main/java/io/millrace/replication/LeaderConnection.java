package io.millrace.replication;

import io.millrace.host.Deadline;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import java.io.Closeable;
import java.io.IOException;

/// A connection to a leader. One task sends at a time, and one receives. Any task may close it,
/// which aborts both.
///
/// Its methods throw `IOException` if the connection broke or a deadline passed. The connection
/// cannot be used any more then.
public interface LeaderConnection extends Closeable {
  /// Sends a fetch that names topics by id.
  void send(FetchRequest request, Deadline deadline) throws IOException, InterruptedException;

  /// Waits for the next response. Its buffers are valid until the next call.
  FetchResponse receive(Deadline deadline) throws IOException, InterruptedException;

  /// Whether a part of the next response has arrived.
  default boolean hasInput() {
    return false;
  }

  /// Whether [#receive] would return without waiting.
  default boolean hasResponse() {
    return false;
  }

  /// Whether a new connection has to replace this one, because its authentication ends soon.
  default boolean isExpiring() {
    return false;
  }
}
