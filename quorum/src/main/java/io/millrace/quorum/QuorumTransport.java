package io.millrace.quorum;

import io.millrace.host.Deadline;
import io.millrace.metadata.log.Quorum;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Carries messages of the quorum to the other voters: a port.
@FunctionalInterface
public interface QuorumTransport {
  /// Sends `message` to the voter `to`, where [RatisMetadataLog#answer] answers it, and returns the
  /// answer.
  ///
  /// Blocks. Several tasks may call it at once for the same voter, for example to copy the log and
  /// to hold an election. A vote should not wait behind a message that hangs. Messages may be lost,
  /// repeated and reordered. Throws `IOException` if there is no answer by `deadline`, and soon if
  /// the voter cannot be reached.
  ByteBuffer call(Quorum.Voter to, ByteBuffer message, Deadline deadline)
      throws IOException, InterruptedException;

  /// The voter that was called belongs to another cluster.
  final class OtherClusterException extends IOException {
    private static final long serialVersionUID = 1L;

    public OtherClusterException(String message) {
      super(message);
    }
  }
}
