package io.millrace.http;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Refuses a request. The response is `{"error_code", "message"}`, as Confluent's clients expect.
public final class HttpError extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final int code;
  private final TreeMap<String, String> headers = new TreeMap<>();
  private @Nullable Limit limit;
  private @Nullable String body;

  /// @param code an HTTP status, or one followed by two more digits
  public HttpError(int code, String message) {
    super(message, null, false, false);
    this.code = code;
  }

  /// An error that goes away by itself.
  public static HttpError temporary(int code, String message) {
    return new HttpError(code, message).with("Retry-After", "1");
  }

  /// Adds a header to the response, and returns this error.
  @CanIgnoreReturnValue
  public HttpError with(String header, String value) {
    headers.put(header, value);
    return this;
  }

  /// Names the limit that refuses the request, for the metrics, and returns this error.
  @CanIgnoreReturnValue
  public HttpError at(Limit reached) {
    limit = reached;
    return this;
  }

  /// Gives the response the JSON of another protocol, and returns this error.
  @CanIgnoreReturnValue
  public HttpError withBody(String json) {
    body = json;
    return this;
  }

  Optional<Limit> limit() {
    return Optional.ofNullable(limit);
  }

  public int code() {
    return code;
  }

  public int status() {
    return code < 1000 ? code : code / 100;
  }

  public HttpReply reply() {
    String message =
        new String(JsonStringEncoder.getInstance().quoteAsString(String.valueOf(getMessage())));
    String json =
        body != null ? body : "{\"error_code\":" + code + ",\"message\":\"" + message + "\"}";
    HttpReply reply = HttpReply.of(status(), HttpReply.JSON, json);
    headers.forEach(reply::with);
    return reply;
  }
}
