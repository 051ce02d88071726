package io.millrace.http;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A response, with either its `bytes` or a `stream` that writes them.
public final class HttpReply {
  public static final int OK = 200;
  public static final int NO_CONTENT = 204;
  public static final int NOT_MODIFIED = 304;
  public static final int BAD_REQUEST = 400;
  public static final int UNAUTHORIZED = 401;
  public static final int FORBIDDEN = 403;
  public static final int NOT_FOUND = 404;
  public static final int METHOD_NOT_ALLOWED = 405;
  public static final int CONFLICT = 409;
  public static final int TOO_LARGE = 413;
  public static final int UNSUPPORTED_TYPE = 415;
  public static final int UNPROCESSABLE = 422;
  public static final int TOO_MANY_REQUESTS = 429;
  public static final int SERVER_ERROR = 500;
  public static final int UNAVAILABLE = 503;

  public static final String JSON = "application/json";

  /// Writes a body of unknown length. If it throws, the response stays unterminated, which clients
  /// treat as a failure.
  @FunctionalInterface
  public interface Content {
    void writeTo(OutputStream out) throws IOException, InterruptedException;
  }

  private final int status;
  private final String contentType;
  private final byte[] bytes;
  private final @Nullable Content stream;
  private final Map<String, String> headers = new TreeMap<>();
  private boolean isLongLived;

  private HttpReply(int status, String contentType, byte[] bytes, @Nullable Content stream) {
    this.status = status;
    this.contentType = contentType;
    this.bytes = bytes;
    this.stream = stream;
  }

  public static HttpReply of(int status, String contentType, byte[] bytes) {
    return new HttpReply(status, contentType, bytes, null);
  }

  public static HttpReply of(int status, String contentType, String text) {
    return of(status, contentType, text.getBytes(StandardCharsets.UTF_8));
  }

  public static HttpReply text(int status, String text) {
    return of(status, "text/plain; charset=utf-8", text);
  }

  /// A successful response that is written in chunks, so that a long one needs little memory.
  public static HttpReply stream(String contentType, Content content) {
    return new HttpReply(OK, contentType, new byte[0], content);
  }

  /// Like [#stream], for a response that may last until its client leaves. Only half of the
  /// connections may have one, so that other requests still get through.
  public static HttpReply longLived(String contentType, Content content) {
    HttpReply reply = stream(contentType, content);
    reply.isLongLived = true;
    return reply;
  }

  /// Sets a header, and returns this reply.
  @CanIgnoreReturnValue
  public HttpReply with(String header, String value) {
    headers.put(header, value);
    return this;
  }

  public int status() {
    return status;
  }

  /// The body; empty for a stream.
  public byte[] bytes() {
    return bytes;
  }

  String contentType() {
    return contentType;
  }

  @Nullable Content content() {
    return stream;
  }

  Map<String, String> headers() {
    return headers;
  }

  boolean isLongLived() {
    return isLongLived;
  }
}
