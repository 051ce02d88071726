package io.millrace.security.sasl;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The server side of OAUTHBEARER (RFC 7628).
public final class OAuthBearerServer implements ServerExchange {
  public static final String MECHANISM = "OAUTHBEARER";

  private static final Pattern HEADER = Pattern.compile("n,(?:a=([^,]*))?,");
  private static final Pattern TOKEN = Pattern.compile("(?s)auth=(?i:Bearer) +(.+)");

  private final Verifier verifier;
  private Optional<Verified> verified = Optional.empty();

  /// Checks tokens.
  @FunctionalInterface
  public interface Verifier {
    /// Throws [LoginException] if the token is invalid.
    Verified verify(String token) throws LoginException;
  }

  /// The user and the expiry of a verified token.
  public record Verified(String user, long endMs) {}

  public OAuthBearerServer(Verifier verifier) {
    this.verifier = verifier;
  }

  @Override
  public byte[] respond(byte[] message) throws LoginException {
    // The header, then pairs of names and values, each ended by the separator.
    List<String> parts = List.of(new String(message, StandardCharsets.UTF_8).split("\u0001", -1));
    Matcher header = HEADER.matcher(parts.getFirst());
    Optional<String> token =
        parts.subList(0, parts.size() - 1).stream()
            .map(TOKEN::matcher)
            .filter(Matcher::matches)
            .map(pair -> pair.group(1))
            .findFirst();
    if (!header.matches() || token.isEmpty()) {
      throw new LoginException("a malformed OAUTHBEARER message");
    }
    Verified found = verifier.verify(token.get());
    String other = header.group(1);
    if (other != null && !other.isEmpty() && !other.equals(found.user())) {
      throw new LoginException("user " + found.user() + " asks to act as another user");
    }
    verified = Optional.of(found);
    return new byte[0];
  }

  @Override
  public Optional<String> user() {
    return verified.map(Verified::user);
  }

  @Override
  public Optional<Long> expiryMs() {
    return verified.map(Verified::endMs);
  }
}
