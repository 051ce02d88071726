package io.millrace.http;

import io.millrace.host.Host;
import io.millrace.host.Http;
import io.millrace.security.tls.Tls;
import io.millrace.security.tls.TlsSettings;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends a request to an external server at a `https` or `http` URL.
///
/// @param tls for `https`
public record WebCall(Host host, URI uri, TlsSettings tls) {
  private static final Logger LOG = LoggerFactory.getLogger(WebCall.class);
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final int MAX_BYTES = 1 << 20;
  private static final List<Integer> REDIRECTS = List.of(301, 302, 303, 307, 308);

  private static final int MAX_REDIRECTS = 5;

  /// A call that trusts the JDK's default certificate authorities.
  public WebCall(Host host, URI uri) {
    this(host, uri, TlsSettings.client());
  }

  /// Returns the response body, following redirects. Throws `IOException` with a message for the
  /// operator.
  ///
  /// @param headers sent to every redirect target, so they must not contain secrets
  public String get(Map<String, String> headers) throws IOException {
    WebCall call = this;
    for (int redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
      Http.Response response = call.send("GET", headers, new byte[0]);
      if (!REDIRECTS.contains(response.status()) || response.location().isEmpty()) {
        return body(response);
      }
      call = new WebCall(host, call.target(response.location().get()), tls);
    }
    throw new IOException("the server redirects more than " + MAX_REDIRECTS + " times");
  }

  /// Resolves a redirect. Rejects one from `https` to `http`, where the response could be forged.
  private URI target(String location) throws IOException {
    URI target;
    try {
      target = uri.resolve(location);
    } catch (IllegalArgumentException e) {
      throw new IOException("the server redirects to '" + location + "', which is not a URL", e);
    }
    boolean isSafe =
        "https".equals(target.getScheme()) || uri.getScheme().equals(target.getScheme());
    if (!isSafe || target.getHost() == null) {
      throw new IOException(
          "the server redirects from %s to '%s', which is not followed"
              .formatted(uri.getScheme(), location));
    }
    return target;
  }

  /// Returns the response body. Throws `IOException` with a message for the operator.
  public String post(Map<String, String> headers, byte[] body) throws IOException {
    return body(send("POST", headers, body));
  }

  /// Returns a response of any status. It follows no redirect, so the headers may have secrets.
  public Http.Response send(String method, Map<String, String> headers, byte[] body)
      throws IOException {
    Optional<Http.Security> security =
        uri.getScheme().equals("https")
            ? Optional.of(new Tls(host.disk(), host.clock(), tls, LOG::warn).forHttp())
            : Optional.empty();
    try {
      return host.http()
          .send(
              new Http.Request(
                  method, uri, headers, ByteBuffer.wrap(body), security, LIMIT, MAX_BYTES));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the request was cancelled");
    }
  }

  private static String body(Http.Response response) throws IOException {
    if (response.status() / 100 != 2) {
      throw new IOException("the server responded with status " + response.status());
    }
    return response.text();
  }
}
