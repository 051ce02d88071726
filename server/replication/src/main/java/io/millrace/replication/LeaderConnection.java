package io.millrace.replication;

import io.millrace.host.Deadline;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import java.io.Closeable;
import java.io.IOException;

/// A connection to a leader, for one fetch at a time. Any task may close it, which aborts a waiting
/// fetch.
public interface LeaderConnection extends Closeable {
  /// Sends a fetch that names topics by id, and waits for the response. The caller owns the buffers
  /// of the response.
  ///
  /// Throws `IOException` if the connection broke or `deadline` passed. The connection cannot be
  /// used any more then.
  FetchResponse fetch(FetchRequest request, Deadline deadline)
      throws IOException, InterruptedException;
}
