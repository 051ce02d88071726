package io.millrace.listeners.pages;

import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.http.HttpRequest;
import io.millrace.listeners.access.Permissions;
import java.io.IOException;
import java.util.Optional;

/// HTTP pages for a user that the node has authenticated. Requests from other sites are refused
/// before they get here.
public interface UserPage {
  /// Answers a request as its user.
  ///
  /// @param rights empty if ACLs are off
  HttpReply answer(HttpRequest request, Optional<Permissions> rights)
      throws IOException, InterruptedException;

  /// Returns a refusal, as for a wrong password, in the format of this page's protocol.
  default HttpError refusal(HttpError error) {
    return error;
  }
}
