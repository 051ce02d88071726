package io.millrace.quorum;

import io.millrace.host.Deadline;
import io.millrace.metadata.log.Quorum.Voter;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.function.UnaryOperator;

/// Calls voters at the addresses that `now` returns. These are the configured addresses, which may
/// be older than the quorum's entry for an individual voter, so the stored address is tried next.
record MovedVoters(QuorumTransport transport, UnaryOperator<Voter> now) implements QuorumTransport {
  @Override
  public ByteBuffer call(Voter to, ByteBuffer message, Deadline deadline)
      throws IOException, InterruptedException {
    Voter moved = now.apply(to);
    try {
      return transport.call(moved, message.duplicate(), deadline);
    } catch (ConnectException | UnknownHostException e) {
      if (moved.equals(to)) {
        throw e;
      }
      return transport.call(to, message, deadline);
    }
  }
}
