package io.millrace.broker.request;

import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/// What one request takes of the quotas of its client. The defaults are those of a client without
/// quotas.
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

  /// Lets the request wait if its client is far beyond a quota. Returns the reply if the request is
  /// not to be handled.
  ///
  /// @param mayWait false if other clients would have to wait with it
  default Optional<Reply> admit(ApiMessage request, int sizeInBytes, boolean mayWait)
      throws IOException, InterruptedException {
    return Optional.empty();
  }

  /// The most bytes of records for a fetch, unless its first batch is larger.
  default int maxFetchBytes() {
    return Integer.MAX_VALUE;
  }

  /// Charges the response to a fetch. Returns false if it has to go without its records.
  default boolean takeFetched(long bytes) {
    return true;
  }

  /// Has the response tell the client to wait, and lets the next request wait.
  default void throttle(Duration time) {}

  /// Ends the measurement. Returns the reply with its throttle time.
  default Reply finish(Reply reply) {
    return reply;
  }
}
