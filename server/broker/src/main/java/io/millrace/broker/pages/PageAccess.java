package io.millrace.broker.pages;

import io.millrace.broker.access.Authorizer;
import io.millrace.broker.access.Operation;
import io.millrace.broker.access.Permissions;
import io.millrace.broker.config.PrincipalMappingRules;
import io.millrace.broker.login.NodeCredentials;
import io.millrace.broker.login.Principal;
import io.millrace.broker.login.Users;
import io.millrace.host.Host;
import io.millrace.http.HttpReply;
import io.millrace.http.HttpRequest;
import io.millrace.metadata.CommittedMetadata;
import java.time.Duration;
import java.util.Optional;

/// Controls access to the metrics page. With ACLs on, a user needs DESCRIBE on the cluster. Users
/// authenticate with a certificate, or with a name and password.
public final class PageAccess {

  private final Host host;
  private final Optional<Authorizer> authorizer;
  private final PrincipalMappingRules names;
  private final Users users;
  private final NodeCredentials nodes;
  private final Duration failureDelay;

  /// @param failureDelay how long the response to a wrong password is delayed
  public PageAccess(
      Host host,
      Optional<Authorizer> authorizer,
      CommittedMetadata metadata,
      NodeCredentials nodes,
      PrincipalMappingRules names,
      Duration failureDelay) {
    this.host = host;
    this.authorizer = authorizer;
    this.names = names;
    this.nodes = nodes;
    this.users = Users.ofCluster(metadata, host);
    this.failureDelay = failureDelay;
  }

  /// The status for a request: `OK`, `UNAUTHORIZED` or `FORBIDDEN`.
  int check(HttpRequest request) throws InterruptedException {
    if (authorizer.isEmpty()) {
      return HttpReply.OK;
    }
    String given = request.headers().getOrDefault("authorization", "");
    Optional<Principal> user = given.isEmpty() ? certified(request) : login(given);
    if (user.isEmpty()) {
      host.clock().sleep(failureDelay);
      return HttpReply.UNAUTHORIZED;
    }
    Permissions rights = authorizer.get().of(user.get(), request.sender().host());
    if (rights.allowsOnCluster(Operation.DESCRIBE)) {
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

  /// Returns the user whose name and password the header holds; empty if they are wrong.
  private Optional<Principal> login(String header) {
    return BasicCredentials.of(header)
        .filter(given -> users.verifyPassword(given.user(), given.password()))
        .map(given -> nodes.principal(given.user(), given.password()));
  }
}
