package io.millrace.quorum;

import io.millrace.host.Deadline;
import io.millrace.metadata.log.Quorum;
import java.io.IOException;
import java.nio.ByteBuffer;

/// The port that carries quorum messages to the other voters.
@FunctionalInterface
public interface QuorumTransport {
  /// Sends `message` to the voter `to`, where [RatisMetadataLog#answer] handles it, and returns the
  /// response.
  ///
  /// Blocks. Several tasks may call it concurrently for the same voter, for example to replicate
  /// the log and to hold an election. A vote should not queue behind a message that hangs. Messages
  /// may be lost, duplicated and reordered. Throws `IOException` if there is no response by
  /// `deadline`, and promptly if the voter is unreachable.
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
