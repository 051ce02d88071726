package io.millrace.mirror.remote;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/// The brokers of a cluster. Each request is sent once. Methods throw `IOException` with a message
/// for the operator.
public interface Brokers {
  Duration TIMEOUT = Duration.ofSeconds(10);

  /// Returns the cluster's metadata, which may be old.
  ClusterView view() throws IOException, InterruptedException;

  /// Asks the cluster for its metadata.
  @CanIgnoreReturnValue
  ClusterView refresh() throws IOException, InterruptedException;

  /// The newest version of an API that a broker supports, up to `newest`; -1 if it lacks the API.
  int version(int broker, ApiKey api, int newest) throws IOException, InterruptedException;

  ApiMessage send(int broker, ApiKey api, short version, ApiMessage request)
      throws IOException, InterruptedException;

  /// Sends a request that is the same in all versions.
  default <A extends ApiMessage> A call(
      int broker, ApiKey api, int newest, ApiMessage request, Class<A> response)
      throws IOException, InterruptedException {
    int version = version(broker, api, newest);
    if (version < 0) {
      throw new IOException("broker %d of %s does not support %s".formatted(broker, this, api));
    }
    return response.cast(send(broker, api, (short) version, request));
  }

  /// Sends a request that any broker can answer. Empty if the cluster lacks the API.
  default <A extends ApiMessage> Optional<A> tryCall(
      ApiKey api, int newest, ApiMessage request, Class<A> response)
      throws IOException, InterruptedException {
    int broker = view().responder();
    return version(broker, api, newest) < 0
        ? Optional.empty()
        : Optional.of(call(broker, api, newest, request, response));
  }

  /// Throws if a response has an error for `subject`.
  default void check(short errorCode, Object subject) throws IOException {
    if (errorCode != ErrorCode.NONE.code()) {
      throw new IOException(
          "%s answers %s for %s".formatted(this, ErrorCode.forCode(errorCode), subject));
    }
  }
}
