package io.millrace.http;

import io.millrace.host.Net;
import java.util.Optional;
import java.util.Set;

/// Finds out as which user of the cluster an HTTP request acts. Both methods throw [HttpError] if
/// it may not act at all.
public interface Authenticator {
  /// Returns the user of the `Authorization` header or of the client certificate, or else the
  /// anonymous user if the listener admits that one.
  Identity identify(HttpRequest request) throws InterruptedException;

  /// Returns the user with this name and password.
  Identity signIn(HttpRequest request, String user, String password) throws InterruptedException;

  /// Empty if no provider is configured.
  default Optional<SingleSignOn> singleSignOn() {
    return Optional.empty();
  }

  /// An authenticated user. Equal identities have the same permissions.
  interface Identity {
    /// The user's name; empty for the anonymous user.
    Optional<String> user();

    /// The groups from its token. The same user may have others in another request.
    Set<String> groups();

    /// Whether the password or the token that the user has authenticated with still holds.
    boolean isValid();

    /// Returns the user as its provider describes it now, which may take a request. Throws
    /// [HttpError] if the provider no longer vouches for it.
    default Identity current() {
      return this;
    }

    /// Returns a way into the cluster for a client that acts as this user.
    ///
    /// @param address the user's own, for ACLs that name a host
    Tunnel tunnel(String address);
  }

  /// A network in which connections to brokers need no TLS and no authentication.
  record Tunnel(Net net, Net.Endpoint bootstrap) {}
}
