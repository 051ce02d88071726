package io.millrace.host;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/// Sends HTTP requests to servers outside the cluster, such as an OAuth issuer or a schema
/// registry.
@FunctionalInterface
public interface Http {
  /// For a host that has no access to external servers.
  Http NONE =
      request -> {
        throw new ConnectException("this host cannot reach " + request.uri().getHost());
      };

  /// Sends one request and reads the whole response. Redirects are not followed.
  ///
  /// @throws java.net.SocketTimeoutException if the response is not complete within the timeout
  Response send(Request request) throws IOException, InterruptedException;

  /// A request, which has no body if `body` is empty.
  ///
  /// @param tls for `https`; empty to trust the certificate authorities of the JDK
  /// @param timeout for the connection, the request and the response together
  /// @param maxResponseBytes a larger response body fails the request
  record Request(
      String method,
      URI uri,
      Map<String, String> headers,
      ByteBuffer body,
      Optional<Security> tls,
      Duration timeout,
      int maxResponseBytes) {}

  /// The certificates, protocol versions and cipher suites of an `https` request.
  record Security(SSLContext context, SSLParameters parameters) {}

  /// A response of any status.
  ///
  /// @param location the `Location` header
  record Response(int status, Optional<String> location, ByteBuffer body) {
    public String text() {
      return StandardCharsets.UTF_8.decode(body.duplicate()).toString();
    }
  }
}
