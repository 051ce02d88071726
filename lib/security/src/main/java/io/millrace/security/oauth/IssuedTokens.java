package io.millrace.security.oauth;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Host;
import io.millrace.security.sasl.LoginException;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/// Keeps a token of the grant `client_credentials`, and renews it after half of its lifetime. While
/// the issuer is unreachable, the token serves until it expires.
final class IssuedTokens {
  private static final System.Logger LOG = System.getLogger(IssuedTokens.class.getName());

  /// How long a token is used if its issuer does not say when it expires.
  private static final Duration ASSUMED_LIFETIME = Duration.ofSeconds(30);

  private static final Duration RETRY_PAUSE = Duration.ofSeconds(10);

  private final TokenEndpoint endpoint;
  private final Map<String, String> form;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private String token = "";

  /// Wall-clock times, because tokens also expire while a machine sleeps.
  @GuardedBy("lock")
  private long renewalMs;

  @GuardedBy("lock")
  private long expiryMs;

  IssuedTokens(TokenEndpoint endpoint, String scope, String audience) {
    this.endpoint = endpoint;
    this.form = Map.of("grant_type", "client_credentials", "scope", scope, "audience", audience);
  }

  String current(Host host) throws IOException {
    lock.lock();
    try {
      if (host.clock().wallMs() >= renewalMs) {
        renew(host);
      }
      return token;
    } catch (IOException e) {
      long nowMs = host.clock().wallMs();
      if (e instanceof LoginException || nowMs >= expiryMs) {
        throw e;
      }
      LOG.log(System.Logger.Level.WARNING, "The last token stays in use: " + e.getMessage());
      renewalMs = Math.min(expiryMs, nowMs + RETRY_PAUSE.toMillis());
      return token;
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void renew(Host host) throws IOException {
    long askedMs = host.clock().wallMs();
    Map<String, String> response = endpoint.request(host, form);
    String issued = response.getOrDefault("access_token", response.getOrDefault("id_token", ""));
    if (issued.isEmpty()) {
      throw new IOException("the response of " + endpoint + " has no access_token");
    }
    String seconds = response.getOrDefault("expires_in", "");
    long lifetimeMs =
        seconds.matches("[0-9]{1,12}")
            ? 1000 * Long.parseLong(seconds)
            : ASSUMED_LIFETIME.toMillis();
    token = issued;
    renewalMs = askedMs + lifetimeMs / 2;
    expiryMs = askedMs + lifetimeMs;
  }
}
