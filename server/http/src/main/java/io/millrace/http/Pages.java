package io.millrace.http;

import java.io.IOException;

/// The pages of a [WebServer].
@FunctionalInterface
public interface Pages {

  /// Handles a request. Runs on the connection's task, and may block. Throwing [HttpError] sends
  /// that error.
  HttpReply answer(HttpRequest request) throws IOException, InterruptedException;
}
