package io.millrace.cluster.peer;

import io.millrace.host.Deadline;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import java.io.IOException;

/// Sends requests to other brokers, at the inter-broker listener.
public interface PeerConnections {
  /// Sends a request to a broker and waits for its response.
  ///
  /// Throws `IOException` if the broker is not known, cannot be reached, or does not respond by
  /// `deadline`.
  ApiMessage send(int brokerId, ApiKey api, short version, ApiMessage request, Deadline deadline)
      throws IOException, InterruptedException;
}
