package io.millrace.listeners.request;

import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/// One request's usage of its client's quotas. The default methods are for a client without quotas.
public interface Usage {
  Usage UNLIMITED = new Usage() {};

  /// Begins to measure the requests of a listener.
  @FunctionalInterface
  interface Source {
    /// Called before the request is decoded.
    ///
    /// @param isFirst whether it is the first request of its connection
    Usage begin(ApiKey api, short version, String clientId, Caller caller, boolean isFirst);
  }

  /// Delays the request if its client is far over a quota. Returns a reply if the request must not
  /// be handled.
  ///
  /// @param mayWait false if the delay would also block other clients
  default Optional<Reply> admit(ApiMessage request, int sizeInBytes, boolean mayWait)
      throws IOException, InterruptedException {
    return Optional.empty();
  }

  /// The maximum bytes of records for a fetch, unless its first batch is larger.
  default int maxFetchBytes() {
    return Integer.MAX_VALUE;
  }

  /// Charges the response to a fetch. Returns false if it must be sent without its records.
  default boolean takeFetched(long bytes) {
    return true;
  }

  /// Sets the throttle time of the response, and delays the next request.
  default void throttle(Duration time) {}

  /// Ends the measurement. Returns the reply with its throttle time.
  default Reply finish(Reply reply) {
    return reply;
  }
}
