package io.millrace.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.millrace.http.Authenticator;
import io.millrace.http.HttpError;
import io.millrace.http.HttpRequest;
import io.millrace.http.Target;
import java.io.InputStream;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class SessionsTest {
  private final AtomicLong nanos = new AtomicLong();
  private final AtomicBoolean hasSamePassword = new AtomicBoolean(true);
  private final Sessions sessions = new Sessions(nanos::get);

  @Test
  void aSessionEndsAfterTwoIdleHours() {
    HttpRequest ann = signIn("ann");
    pass(Duration.ofMinutes(119));
    assertThat(user(ann)).contains("ann");
    pass(Duration.ofHours(2));
    assertEnded(ann);
  }

  @Test
  void theCookieLeavesItsPathToTheBrowser() {
    assertThat(sessions.open(request(""), identity("ann"))).doesNotContainIgnoringCase("path");
  }

  @Test
  void aSessionInUseEndsAfterTwelveHours() {
    HttpRequest ann = signIn("ann");
    for (int hour = 1; hour < 12; hour++) {
      pass(Duration.ofHours(1));
      assertThat(user(ann)).contains("ann");
    }
    pass(Duration.ofHours(1));
    assertEnded(ann);
  }

  @Test
  void aPasswordChangeEndsTheSession() {
    HttpRequest ann = signIn("ann");
    hasSamePassword.set(false);
    assertEnded(ann);
  }

  @Test
  void aUserAtTheLimitLosesOnlyItsOwnOldestSession() {
    HttpRequest bob = signIn("bob");
    HttpRequest first = signIn("ann");
    HttpRequest second = signIn("ann");
    for (int i = 2; i <= 50; i++) {
      var _ = signIn("ann");
    }
    assertEnded(first);
    assertThat(user(second)).contains("ann");
    assertThat(user(bob)).contains("bob");
  }

  @Test
  void theCookieIsSecureOverTls() {
    assertThat(sessions.open(request(""), identity("ann")))
        .endsWith("; HttpOnly; SameSite=Strict; Secure");
  }

  /// Returns a request with the cookie of a new session.
  private HttpRequest signIn(String user) {
    pass(Duration.ofSeconds(1));
    return request(sessions.open(request(""), identity(user)).split(";", 2)[0]);
  }

  private void pass(Duration time) {
    nanos.addAndGet(time.toNanos());
  }

  private Optional<String> user(HttpRequest request) {
    return sessions.find(request).flatMap(Authenticator.Identity::user);
  }

  private void assertEnded(HttpRequest request) {
    assertThatExceptionOfType(HttpError.class)
        .isThrownBy(() -> sessions.find(request))
        .extracting(HttpError::status)
        .isEqualTo(401);
  }

  private Authenticator.Identity identity(String name) {
    return new Authenticator.Identity() {
      @Override
      public Optional<String> user() {
        return Optional.of(name);
      }

      @Override
      public Set<String> groups() {
        return Set.of();
      }

      @Override
      public boolean isValid() {
        return hasSamePassword.get();
      }

      @Override
      public Authenticator.Tunnel tunnel(String address) {
        throw new UnsupportedOperationException();
      }
    };
  }

  private static HttpRequest request(String cookie) {
    HttpRequest.Body empty =
        new HttpRequest.Body() {
          @Override
          public byte[] bytes() {
            return new byte[0];
          }

          @Override
          public InputStream stream() {
            return InputStream.nullInputStream();
          }
        };
    return new HttpRequest(
        "GET",
        Target.parse("/api/topics"),
        Map.of("host", "broker:9404", "cookie", cookie),
        empty,
        new HttpRequest.Sender(
            "192.0.2.1", Optional.empty(), new HttpRequest.Entrance(false, true)));
  }
}
