package io.millrace.http;

import java.util.List;

/// Is told what a [WebServer] does. Its methods are called by many tasks, and must not block.
///
/// A `path` is the segments that a client has sent, so it may be anything.
public interface WebWatcher {
  WebWatcher NONE = new WebWatcher() {};

  /// The number of open connections has changed.
  default void noteConnections(int count) {}

  /// A connection that waited for its client was closed to make room for a new one.
  default void noteEviction() {}

  default void noteRefusal(Limit limit) {}

  /// The number of long-lived responses has changed by this much.
  default void noteStreams(int change) {}

  /// A response is about to be sent.
  default void noteResponse(List<String> path, int status) {}

  /// The same for a request that has no path, because it cannot be parsed.
  default void noteMalformed() {}

  /// A response that is not long-lived is sent, this long after the head of its request arrived.
  default void noteDuration(List<String> path, long nanos) {}
}
