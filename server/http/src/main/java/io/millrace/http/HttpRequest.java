package io.millrace.http;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.security.Principal;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// An HTTP request.
///
/// @param headers keyed by lowercase name
public record HttpRequest(
    String method, Target target, Map<String, String> headers, Body body, Sender sender) {
  /// The client's address and certificate, and the listener that it connected to.
  ///
  /// @param certificate the subject of the client certificate, if one was presented
  public record Sender(String host, Optional<Principal> certificate, Entrance entrance) {}

  /// The listener that a request has arrived at.
  ///
  /// @param isLocal whether only this machine can connect
  public record Entrance(boolean isLocal, boolean isEncrypted) {}

  /// The body. Nothing of it is read until a page asks, so that a sender without permission takes
  /// no memory. Both methods throw [HttpError] at the limits of the server.
  public interface Body {
    /// Reads all of it.
    byte[] bytes() throws IOException, InterruptedException;

    /// Returns it as it arrives. At most the size limit of a body may be read between two calls of
    /// [InputStream#mark], by which the reader says that it has dropped what it had read.
    InputStream stream() throws IOException, InterruptedException;
  }

  /// The value of a header; empty if there is none.
  public String header(String name) {
    return headers.getOrDefault(name, "");
  }

  /// The content type in lowercase, without parameters.
  public String contentType() {
    return header("content-type").split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
  }

  /// Reads the body as UTF-8.
  public String text() throws IOException, InterruptedException {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(body.bytes())).toString();
    } catch (CharacterCodingException e) {
      throw new HttpError(HttpReply.BAD_REQUEST, "The request body is not UTF-8.");
    }
  }

  public boolean isReadOnly() {
    return method.equals("GET") || method.equals("HEAD");
  }

  /// Whether a browser has sent this for a page of another site. Other ports of the same host are
  /// other sites.
  public boolean isCrossSite() {
    String site = header("sec-fetch-site");
    if (!site.isEmpty()) {
      return !site.equals("same-origin") && !site.equals("none");
    }
    // Browsers send that header only over TLS and to localhost.
    return headers.containsKey("origin") && !header("origin").endsWith("://" + header("host"));
  }

  /// Throws [HttpError] if [#isCrossSite]: a browser would add its user's credentials, or reach an
  /// address that admits anonymous requests.
  public void refuseCrossSite() {
    if (isCrossSite()) {
      throw new HttpError(
          HttpReply.FORBIDDEN, "Requests from the pages of other sites are refused.");
    }
  }

  /// Whether the request names this machine as its host. A site that uses DNS rebinding to reach a
  /// local port sends its own name.
  public boolean namesLocalHost() {
    return headers
        .getOrDefault("host", "localhost")
        .matches("(?i)(localhost|127(\\.\\d{1,3}){3}|\\[::1])(:\\d{1,5})?");
  }
}
