package io.millrace.cluster.peer;

import io.millrace.host.Deadline;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;

/// A channel to the active controller, which may be this node.
public interface ControllerChannel {
  /// Sends a request to the active controller and waits for its response.
  ///
  /// While no controller is known or it does not respond, retries until `deadline`. So a request
  /// may be executed twice, and a response may still say `NOT_CONTROLLER` during a leader change.
  ///
  /// Throws [ControllerUnavailableException] once `deadline` has passed.
  ApiMessage send(ApiKey api, short version, ApiMessage request, Deadline deadline)
      throws ControllerUnavailableException, InterruptedException;
}
