package io.millrace.listeners.request;

import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.util.Optional;

/// Handles the requests of one API, in all its versions.
///
/// All connections share a handler. It keeps no state of its own.
public interface ApiHandler<Q extends ApiMessage> {
  /// The API that this handler serves. ApiVersions announces the APIs of all handlers.
  ApiKey api();

  /// Handles a request. Runs on the connection's reading task, so that the requests of a connection
  /// take effect in order. Waiting belongs in a [Reply.Later], so that the next request is read
  /// meanwhile.
  ///
  /// Buffers inside `request` are valid only until this method returns.
  ///
  /// An exception is a bug or a failing disk: the client gets [#failure].
  Reply handle(Q request, RequestContext context) throws IOException, InterruptedException;

  /// The response to a request that could not be decoded or handled, carrying only `error`. Empty
  /// if the API's response has no field for an error: then the connection is closed.
  default Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.empty();
  }

  /// The response, in version 0, to a request whose version is unknown here. Empty for every API
  /// except ApiVersions, by which clients learn the versions: the connection is closed instead.
  default Optional<ApiMessage> unknownVersion() {
    return Optional.empty();
  }

  /// Whether a request that takes much of the heap waits until no other such request is handled. A
  /// request that must not wait for clients has to keep its size off the heap.
  default boolean waitsForOtherLargeRequests() {
    return true;
  }
}
