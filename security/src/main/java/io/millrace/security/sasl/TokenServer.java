package io.millrace.security.sasl;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Lets a client log in with a token (RFC 7628).
public final class TokenServer implements ServerExchange {
  public static final String MECHANISM = "OAUTHBEARER";

  private static final Pattern FIRST =
      Pattern.compile(
          "(?s)n,(?:a=([^,]*))?,\u0001(?:[A-Za-z]+=[^\u0001]*\u0001)*?auth=Bearer +([^\u0001]+)\u0001.*");

  private final Verifier verifier;
  private Optional<Verified> verified = Optional.empty();

  /// Checks tokens.
  @FunctionalInterface
  public interface Verifier {
    /// Throws [LoginException] if the token is not good.
    Verified verify(String token) throws LoginException;
  }

  /// The user and the expiry of a verified token.
  public record Verified(String user, long endMs) {}

  public TokenServer(Verifier verifier) {
    this.verifier = verifier;
  }

  @Override
  public byte[] answer(byte[] message) throws LoginException {
    Matcher first = FIRST.matcher(new String(message, StandardCharsets.UTF_8));
    if (!first.matches()) {
      throw new LoginException("a malformed OAUTHBEARER message");
    }
    Verified found = verifier.verify(first.group(2));
    String other = first.group(1);
    if (other != null && !other.isEmpty() && !other.equals(found.user())) {
      throw new LoginException("user " + found.user() + " asks to act as another one");
    }
    verified = Optional.of(found);
    return new byte[0];
  }

  @Override
  public Optional<String> user() {
    return verified.map(Verified::user);
  }

  @Override
  public Optional<Long> endMs() {
    return verified.map(Verified::endMs);
  }
}
