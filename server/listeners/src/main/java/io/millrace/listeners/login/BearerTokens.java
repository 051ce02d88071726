package io.millrace.listeners.login;

import io.millrace.config.OAuthSettings;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.security.sasl.LoginException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// Verifies the access tokens of HTTP requests. A client sends the same one again and again, so the
/// result is remembered for a moment.
public final class BearerTokens {
  private static final long REMEMBERED_MS = 10_000;

  /// The bound for the tokens and their groups together.
  private static final int MAX_REMEMBERED_CHARS = 2 << 20;

  private record Remembered(TokenUser user, Deadline until) {}

  private final Clock clock;
  private final List<OAuthVerifier> verifiers;
  private final Map<String, Remembered> remembered = new ConcurrentHashMap<>();
  private final AtomicLong chars = new AtomicLong();

  /// @param settings those of HTTP
  public BearerTokens(Clock clock, List<OAuthSettings> settings, IdentitySources sources) {
    this.clock = clock;
    this.verifiers = settings.stream().map(sources::verifier).toList();
  }

  public boolean isEnabled() {
    return !verifiers.isEmpty();
  }

  public boolean isValid(TokenUser user) {
    return clock.wallMs() < user.endMs();
  }

  public TokenUser verify(String token) throws LoginException {
    Remembered known = remembered.get(token);
    if (known == null || clock.isPast(known.until)) {
      known =
          new Remembered(
              addressee(token).verify(token, false),
              clock.deadlineIn(Duration.ofMillis(REMEMBERED_MS)));
      if (chars.addAndGet(
              token.length()
                  + known.user.principal().groups().stream().mapToLong(String::length).sum())
          > MAX_REMEMBERED_CHARS) {
        remembered.clear();
        chars.set(0);
      }
      remembered.put(token, known);
    }
    if (!isValid(known.user)) {
      throw new LoginException("a token that has expired");
    }
    return known.user;
  }

  /// Only one verifier decides. A second might accept a token without the groups that the first
  /// could not read.
  private OAuthVerifier addressee(String token) {
    return verifiers.stream()
        .filter(each -> verifiers.size() == 1 || each.isAddressee(token))
        .findFirst()
        .orElse(verifiers.getFirst());
  }
}
