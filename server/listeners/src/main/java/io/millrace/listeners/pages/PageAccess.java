package io.millrace.listeners.pages;

import io.millrace.config.PrincipalMappingRules;
import io.millrace.host.Host;
import io.millrace.http.HttpReply;
import io.millrace.http.HttpRequest;
import io.millrace.listeners.access.Authorizer;
import io.millrace.listeners.access.Operation;
import io.millrace.listeners.access.Permissions;
import io.millrace.listeners.login.NodeCredentials;
import io.millrace.listeners.login.Principal;
import java.time.Duration;
import java.util.Optional;

/// Controls access to the metrics page. With ACLs on, a user needs DESCRIBE on the cluster. Users
/// authenticate with a certificate, a token, or a name and password. Unlike on other routes, they
/// need no TLS, and every stored user is accepted: a controller has no listener for clients.
public final class PageAccess {

  private final Host host;
  private final Optional<Authorizer> authorizer;
  private final PrincipalMappingRules names;
  private final WebPasswords passwords;
  private final WebTokens tokens;
  private final NodeCredentials nodes;
  private final Duration failureDelay;

  /// @param failureDelay how long the response to a wrong password is delayed
  public PageAccess(
      Host host,
      Optional<Authorizer> authorizer,
      WebPasswords passwords,
      WebTokens tokens,
      NodeCredentials nodes,
      PrincipalMappingRules names,
      Duration failureDelay) {
    this.host = host;
    this.authorizer = authorizer;
    this.names = names;
    this.nodes = nodes;
    this.passwords = passwords;
    this.tokens = tokens;
    this.failureDelay = failureDelay;
  }

  /// The status for a request: `OK`, `UNAUTHORIZED` or `FORBIDDEN`. Throws `HttpError` after too
  /// many wrong passwords.
  int check(HttpRequest request) throws InterruptedException {
    if (authorizer.isEmpty()) {
      return HttpReply.OK;
    }
    String given = request.headers().getOrDefault("authorization", "");
    Optional<Principal> user = given.isEmpty() ? certified(request) : login(request, given);
    if (user.isEmpty()) {
      host.clock().sleep(failureDelay);
      return HttpReply.UNAUTHORIZED;
    }
    Permissions rights = authorizer.get().of(user.get(), request.sender().host());
    if (!authorizer.get().mustWaitWithoutLeader(user.get())
        && rights.allowsOnCluster(Operation.DESCRIBE)) {
      return HttpReply.OK;
    }
    return user.get().equals(Principal.ANONYMOUS) ? HttpReply.UNAUTHORIZED : HttpReply.FORBIDDEN;
  }

  private Optional<Principal> certified(HttpRequest request) {
    return Optional.of(
        request
            .sender()
            .certificate()
            .map(certificate -> Principal.user(names.user(certificate.getName())))
            .orElse(Principal.ANONYMOUS));
  }

  /// Returns the user whose token, or name and password, the header holds; empty for a wrong
  /// password.
  private Optional<Principal> login(HttpRequest request, String header)
      throws InterruptedException {
    if (WebTokens.hasToken(request)) {
      return Optional.of(tokens.verify(request).principal());
    }
    BasicCredentials given = BasicCredentials.of(header).orElse(null);
    return given == null
        ? Optional.empty()
        : passwords
            .check(request.sender().host(), given.user(), given.password())
            .map(_ -> nodes.principal(given.user(), given.password()));
  }
}
