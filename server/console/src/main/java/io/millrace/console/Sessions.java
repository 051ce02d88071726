package io.millrace.console;

import io.millrace.http.Authenticator;
import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.http.HttpRequest;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// The users that have signed in at this node, by the secret in their cookie. A session ends after
/// twelve hours, after two without a request, when its user's password changes, and when its
/// provider no longer vouches for it.
final class Sessions {
  private static final Duration LIFETIME = Duration.ofHours(12);
  private static final Duration IDLE_LIMIT = Duration.ofHours(2);

  /// At either limit, the session that was used least recently ends.
  private static final int MAX_SESSIONS = 10_000;

  private static final int MAX_PER_USER = 50;

  private final class Session {
    final Authenticator.Identity signedIn;
    final long begunNanos = nanos.getAsLong();
    volatile long usedNanos = begunNanos;
    volatile boolean isEnded;

    Session(Authenticator.Identity signedIn) {
      this.signedIn = signedIn;
    }

    Optional<String> user() {
      return signedIn.user();
    }

    boolean isValid() {
      long now = nanos.getAsLong();
      return !isEnded
          && now - begunNanos < LIFETIME.toNanos()
          && now - usedNanos < IDLE_LIMIT.toNanos()
          && signedIn.isValid();
    }
  }

  /// The user of a session, with the groups that it had when a request began.
  private record Visit(Session session, Authenticator.Identity person)
      implements Authenticator.Identity {
    @Override
    public Optional<String> user() {
      return person.user();
    }

    @Override
    public Set<String> groups() {
      return person.groups();
    }

    @Override
    public boolean isValid() {
      return session.isValid();
    }

    @Override
    public Visit current() {
      return new Visit(session, person.current());
    }

    @Override
    public Authenticator.Tunnel tunnel(String address) {
      return person.tunnel(address);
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
    Optional<String> secret = Cookie.SESSION.find(request);
    if (secret.isEmpty()) {
      return Optional.empty();
    }
    Session session = sessions.get(secret.get());
    // The provider's reason for an end comes first.
    Visit visit = session == null ? null : new Visit(session, session.signedIn.current());
    if (visit == null || !visit.isValid()) {
      throw new HttpError(HttpReply.UNAUTHORIZED, "The session has ended. Sign in again.");
    }
    visit.session.usedNanos = nanos.getAsLong();
    return Optional.of(visit);
  }

  /// Begins a session in place of the request's, and returns the `Set-Cookie` header.
  String open(HttpRequest request, Authenticator.Identity user) {
    var _ = close(request);
    sessions.values().removeIf(session -> !session.isValid());
    makeRoom(session -> session.user().equals(user.user()), MAX_PER_USER);
    makeRoom(_ -> true, MAX_SESSIONS);
    String secret = Cookie.newSecret();
    sessions.put(secret, new Session(user));
    return Cookie.SESSION.header(request, secret);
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
    Cookie.SESSION.find(request).map(sessions::remove).ifPresent(session -> session.isEnded = true);
    return Cookie.SESSION.header(request, "") + "; Max-Age=0";
  }

  /// Makes an error remove the cookie of a session that has ended.
  HttpError end(HttpRequest request, HttpError error) {
    boolean hasEnded =
        Cookie.SESSION
            .find(request)
            .filter(
                secret ->
                    !Optional.ofNullable(sessions.get(secret)).map(Session::isValid).orElse(false))
            .isPresent();
    return hasEnded ? error.with("Set-Cookie", close(request)) : error;
  }
}
