package io.millrace.http;

import java.io.IOException;

/// The pages of a [WebServer].
@FunctionalInterface
public interface Pages {
  /// No pages.
  Pages NONE = (_, reply) -> reply.text(HttpReply.NOT_FOUND, "There is no such page.\n");

  /// Handles a request. Runs on the connection's task, and may block.
  void answer(HttpRequest request, HttpReply reply) throws IOException, InterruptedException;
}
