package io.millrace.security.oauth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.host.Host;
import io.millrace.host.Http;
import io.millrace.security.sasl.LoginException;
import io.millrace.security.tls.Tls;
import io.millrace.security.tls.TlsSettings;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The token endpoint of an issuer (RFC 6749), as one of its clients calls it.
///
/// @param user the client's id and secret with a colon between them; empty for a client without a
///   secret
public record TokenEndpoint(URI uri, TlsSettings tls, String user) {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_BYTES = 1 << 20;
  private static final int MAX_REASON_CHARS = 300;
  private static final List<Integer> REFUSALS = List.of(400, 401, 403);

  /// Sends a form, and returns the fields of the response.
  ///
  /// @throws LoginException if the issuer refuses the client or the grant. Other failures may be
  ///   temporary
  public Map<String, String> request(Host host, Map<String, String> form) throws IOException {
    Http.Response response = send(host, encode(form));
    Map<String, String> fields = FlatJson.read(response.text());
    if (response.status() / 100 == 2) {
      return fields;
    }
    String reason =
        (fields.getOrDefault("error", "") + " " + fields.getOrDefault("error_description", ""))
            .replaceAll("[^ -~]+", " ");
    String message =
        "no token from %s: status %d %s"
            .formatted(
                this,
                response.status(),
                reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS)))
            .strip();
    throw REFUSALS.contains(response.status())
        ? new LoginException(message)
        : new IOException(message);
  }

  private Http.Response send(Host host, String form) throws IOException {
    Map<String, String> headers = new TreeMap<>();
    headers.put("Content-Type", "application/x-www-form-urlencoded");
    headers.put("Accept", "application/json");
    if (!user.isEmpty()) {
      headers.put(
          "Authorization", "Basic " + Base64.getEncoder().encodeToString(user.getBytes(UTF_8)));
    }
    try {
      // The stores are read once for this call, so there is no reload to warn about.
      Optional<Http.Security> security =
          uri.getScheme().equals("https")
              ? Optional.of(new Tls(host.disk(), host.clock(), tls, warning -> {}).forHttp())
              : Optional.empty();
      return host.http()
          .send(
              new Http.Request(
                  "POST",
                  uri,
                  headers,
                  ByteBuffer.wrap(form.getBytes(UTF_8)),
                  security,
                  TIMEOUT,
                  MAX_BYTES));
    } catch (IOException e) {
      throw new IOException("no token from " + this + ": " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for " + this);
    }
  }

  /// Encodes a form or a query, without its empty fields.
  public static String encode(Map<String, String> form) {
    return new TreeMap<>(form)
        .entrySet().stream()
            .filter(each -> !each.getValue().isEmpty())
            .map(each -> each.getKey() + "=" + URLEncoder.encode(each.getValue(), UTF_8))
            .collect(Collectors.joining("&"));
  }

  /// Omits secrets.
  @Override
  public String toString() {
    return uri.getScheme()
        + "://"
        + uri.getHost()
        + (uri.getPort() < 0 ? "" : ":" + uri.getPort())
        + uri.getRawPath();
  }
}
