package io.millrace.http;

import io.millrace.host.Net;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.Principal;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// A parsed HTTP request.
///
/// @param path the decoded path, without the query
/// @param query the decoded query parameters
/// @param headers keyed by lowercase name
/// @param body empty if the request has none
public record HttpRequest(
    String method,
    String version,
    String path,
    Map<String, String> query,
    Map<String, String> headers,
    ByteBuffer body,
    Sender sender) {
  /// The address and the certificate of a request's sender.
  ///
  /// @param certificate the subject of the client certificate, if one was presented
  public record Sender(String host, Optional<Principal> certificate) {
    static final Sender UNKNOWN = new Sender("", Optional.empty());
  }

  static final int MAX_HEADER_BYTES = 16 << 10;

  /// Comfortably above the maximum record size of most clusters.
  static final int MAX_BODY_BYTES = 16 << 20;

  private static final String END = "\r\n\r\n";

  /// A request that is not HTTP, or too large.
  static final HttpRequest MALFORMED =
      new HttpRequest("", "", "", Map.of(), Map.of(), ByteBuffer.allocate(0), Sender.UNKNOWN);

  /// Reads a request. Returns empty if the client closes the connection before the request is
  /// complete.
  static Optional<HttpRequest> read(Net.Connection socket) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(MAX_HEADER_BYTES);
    StringBuilder text = new StringBuilder();
    while (bytes.hasRemaining()) {
      int from = bytes.position();
      if (socket.read(bytes) < 0) {
        return Optional.empty();
      }
      text.append(
          new String(bytes.array(), from, bytes.position() - from, StandardCharsets.ISO_8859_1));
      int end = text.indexOf(END, Math.max(0, from - END.length()));
      if (end >= 0) {
        ByteBuffer rest = bytes.flip().position(end + END.length());
        return withBody(parse(text.substring(0, end)), rest, socket);
      }
    }
    return Optional.of(MALFORMED);
  }

  private static HttpRequest parse(String head) {
    String[] lines = head.split("\r\n", -1);
    String[] first = lines[0].split(" ", -1);
    if (first.length != 3 || !first[1].startsWith("/") || !first[2].startsWith("HTTP/1.")) {
      return MALFORMED;
    }
    Map<String, String> headers = new TreeMap<>();
    for (int i = 1; i < lines.length; i++) {
      int colon = lines[i].indexOf(':');
      if (colon > 0) {
        headers.put(
            lines[i].substring(0, colon).toLowerCase(Locale.ROOT),
            lines[i].substring(colon + 1).strip());
      }
    }
    int mark = first[1].indexOf('?');
    try {
      return new HttpRequest(
          first[0],
          first[2],
          URLDecoder.decode(
              (mark < 0 ? first[1] : first[1].substring(0, mark)).replace("+", "%2B"),
              StandardCharsets.UTF_8),
          mark < 0 ? Map.of() : parameters(first[1].substring(mark + 1)),
          headers,
          ByteBuffer.allocate(0),
          Sender.UNKNOWN);
    } catch (IllegalArgumentException e) {
      return MALFORMED; // an invalid percent escape
    }
  }

  private static Map<String, String> parameters(String query) {
    Map<String, String> parameters = new TreeMap<>();
    for (String pair : query.split("&", -1)) {
      int equals = pair.indexOf('=');
      parameters.put(
          URLDecoder.decode(equals < 0 ? pair : pair.substring(0, equals), StandardCharsets.UTF_8),
          equals < 0 ? "" : URLDecoder.decode(pair.substring(equals + 1), StandardCharsets.UTF_8));
    }
    return parameters;
  }

  private static Optional<HttpRequest> withBody(
      HttpRequest request, ByteBuffer begun, Net.Connection socket) throws IOException {
    String length = request.headers.getOrDefault("content-length", "0");
    if (!length.matches("\\d{1,9}") || Integer.parseInt(length) > MAX_BODY_BYTES) {
      return Optional.of(MALFORMED);
    }
    ByteBuffer body = ByteBuffer.allocate(Integer.parseInt(length));
    body.put(begun.limit(Math.min(begun.limit(), begun.position() + body.remaining())));
    while (body.hasRemaining()) {
      if (socket.read(body) < 0) {
        return Optional.empty();
      }
    }
    return Optional.of(
        new HttpRequest(
            request.method,
            request.version,
            request.path,
            request.query,
            request.headers,
            body.flip(),
            new Sender(socket.remote().host(), socket.certifiedName())));
  }

  /// Whether this is not HTTP, or too large.
  boolean isMalformed() {
    return method.isEmpty();
  }

  /// Whether the request method is read-only.
  public boolean isReadOnly() {
    return method.equals("GET") || isHead();
  }

  boolean isHead() {
    return method.equals("HEAD");
  }

  /// Whether the client supports chunked encoding, which lets it distinguish the end of a body from
  /// a broken connection.
  boolean acceptsChunked() {
    return !version.equals("HTTP/1.0");
  }
}
