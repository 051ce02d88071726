package io.millrace.console;

import io.millrace.http.Authenticator;
import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.http.HttpRequest;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The users that have signed in at this node, by the secret in their cookie. A session ends after
/// twelve hours, after two without a request, and when its user's password changes.
final class Sessions {
  private static final Duration LIFETIME = Duration.ofHours(12);
  private static final Duration IDLE_LIMIT = Duration.ofHours(2);

  /// At either limit, the session that was used least recently ends.
  private static final int MAX_SESSIONS = 10_000;

  private static final int MAX_PER_USER = 50;

  private final class Session implements Authenticator.Identity {
    final Authenticator.Identity signedIn;
    final long begunNanos = nanos.getAsLong();
    volatile long usedNanos = begunNanos;
    volatile boolean isEnded;

    Session(Authenticator.Identity signedIn) {
      this.signedIn = signedIn;
    }

    @Override
    public Optional<String> user() {
      return signedIn.user();
    }

    @Override
    public boolean isValid() {
      long now = nanos.getAsLong();
      return !isEnded
          && now - begunNanos < LIFETIME.toNanos()
          && now - usedNanos < IDLE_LIMIT.toNanos()
          && signedIn.isValid();
    }

    @Override
    public Authenticator.Tunnel tunnel(String address) {
      return signedIn.tunnel(address);
    }
  }

  private final LongSupplier nanos;
  private final Map<String, Session> sessions = new ConcurrentHashMap<>();

  Sessions(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /// Returns the user of the request's cookie; empty if it has none. Throws [HttpError] if its
  /// session has ended, so that the visitor does not go on as somebody else without noticing.
  Optional<Authenticator.Identity> find(HttpRequest request) {
    Optional<String> secret = secret(request);
    if (secret.isEmpty()) {
      return Optional.empty();
    }
    Session session = sessions.get(secret.get());
    if (session == null || !session.isValid()) {
      throw new HttpError(HttpReply.UNAUTHORIZED, "The session has ended. Sign in again.");
    }
    session.usedNanos = nanos.getAsLong();
    return Optional.of(session);
  }

  /// Begins a session in place of the request's, and returns the `Set-Cookie` header.
  String open(HttpRequest request, Authenticator.Identity user) {
    var _ = close(request);
    sessions.values().removeIf(session -> !session.isValid());
    makeRoom(session -> session.user().equals(user.user()), MAX_PER_USER);
    makeRoom(_ -> true, MAX_SESSIONS);
    byte[] random = new byte[32];
    new SecureRandom().nextBytes(random);
    String secret = Base64.getUrlEncoder().withoutPadding().encodeToString(random);
    sessions.put(secret, new Session(user));
    return cookie(request, secret);
  }

  private void makeRoom(Predicate<Session> among, int limit) {
    List<Session> some = sessions.values().stream().filter(among).toList();
    if (some.size() >= limit) {
      Session oldest =
          Collections.min(
              some,
              Comparator.comparingLong(session -> session.usedNanos - some.getFirst().begunNanos));
      oldest.isEnded = true;
      sessions.values().remove(oldest);
    }
  }

  /// Ends the request's session, and returns the `Set-Cookie` header that removes its cookie.
  String close(HttpRequest request) {
    secret(request).map(sessions::remove).ifPresent(session -> session.isEnded = true);
    return cookie(request, "") + "; Max-Age=0";
  }

  /// Makes an error remove the cookie of a session that has ended.
  HttpError end(HttpRequest request, HttpError error) {
    boolean hasEnded =
        secret(request)
            .filter(
                secret ->
                    !Optional.ofNullable(sessions.get(secret)).map(Session::isValid).orElse(false))
            .isPresent();
    return hasEnded ? error.with("Set-Cookie", close(request)) : error;
  }

  /// The cookie names no path. A browser then uses the directory of the request, `api`, wherever a
  /// proxy has put that.
  private static String cookie(HttpRequest request, String secret) {
    boolean isEncrypted =
        request.sender().entrance().isEncrypted()
            || request.header("x-forwarded-proto").equals("https");
    return name(request)
        + "="
        + secret
        + "; HttpOnly; SameSite=Strict"
        + (isEncrypted ? "; Secure" : "");
  }

  /// Browsers share cookies among the ports of a host, where several nodes may run.
  private static String name(HttpRequest request) {
    Matcher port = Pattern.compile(":(\\d{1,5})$").matcher(request.header("host"));
    return "millrace-session" + (port.find() ? "-" + port.group(1) : "");
  }

  private static Optional<String> secret(HttpRequest request) {
    String prefix = name(request) + "=";
    return Stream.of(request.header("cookie").split(";", -1))
        .map(String::strip)
        .filter(each -> each.startsWith(prefix))
        .map(each -> each.substring(prefix.length()))
        .findFirst();
  }
}
