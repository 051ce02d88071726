package io.millrace.listeners.pages;

import io.millrace.config.PrincipalMappingRules;
import io.millrace.http.Authenticator;
import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.http.HttpRequest;
import io.millrace.http.SingleSignOn;
import io.millrace.listeners.login.Principal;
import io.millrace.listeners.login.TokenUser;
import io.millrace.listeners.tunnel.Tunnels;
import io.millrace.metadata.config.BrokerKeys;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// Authenticates HTTP requests as users of the cluster.
public final class WebUsers {

  /// The rules of the node.
  ///
  /// @param admitsLocal whether anonymous requests are admitted at loopback addresses
  /// @param names maps a certificate to a user
  public record Rules(
      boolean admitsLocal, boolean admitsAll, boolean requiresTls, PrincipalMappingRules names) {}

  private final Rules rules;
  private final WebPasswords passwords;
  private final Tunnels tunnels;

  private final WebTokens tokens;
  final Optional<SingleSignOn> signOn;

  public WebUsers(
      Rules rules,
      WebPasswords passwords,
      WebTokens tokens,
      Optional<SingleSignOn> signOn,
      Tunnels tunnels) {
    this.tokens = tokens;
    this.signOn = signOn;
    this.rules = rules;
    this.passwords = passwords;
    this.tunnels = tunnels;
  }

  /// A user as it has authenticated.
  ///
  /// @param holds tests whether its password or token is still valid
  record User(WebUsers all, Principal principal, BooleanSupplier holds)
      implements Authenticator.Identity {
    @Override
    public Optional<String> user() {
      return principal.equals(Principal.ANONYMOUS)
          ? Optional.empty()
          : Optional.of(principal.name());
    }

    @Override
    public boolean isValid() {
      return holds.getAsBoolean();
    }

    @Override
    public Set<String> groups() {
      return principal.groups();
    }

    @Override
    public Authenticator.Tunnel tunnel(String address) {
      return all.tunnels.of(principal, address);
    }
  }

  User identify(HttpRequest request) throws InterruptedException {
    if (WebTokens.hasToken(request)) {
      requireTls(request, "Tokens");
      TokenUser user = tokens.verify(request);
      return new User(this, user.principal(), () -> tokens.isValid(user));
    }
    String header = request.header("authorization");
    if (!header.isEmpty()) {
      BasicCredentials given =
          BasicCredentials.of(header)
              .orElseThrow(
                  () ->
                      unauthorized(
                          "The Authorization header must be Basic, with the name and password of a user, or Bearer."));
      return signIn(request, given.user(), given.password());
    }
    Optional<java.security.Principal> certificate = request.sender().certificate();
    if (certificate.isPresent()) {
      return new User(
          this, Principal.user(rules.names.user(certificate.get().getName())), () -> true);
    }
    boolean isLocal = rules.admitsLocal && request.sender().entrance().isLocal();
    if (rules.admitsAll || (isLocal && request.namesLocalHost())) {
      return new User(this, Principal.ANONYMOUS, () -> true);
    }
    String wayOut =
        "Authenticate as a user of the cluster, or set "
            + BrokerKeys.HTTP_ANONYMOUS_ACCESS
            + "=all.";
    throw isLocal
        ? new HttpError(
            HttpReply.FORBIDDEN,
            "Without authentication, this address must be called localhost. " + wayOut)
        : unauthorized("This address admits no anonymous requests. " + wayOut);
  }

  private void requireTls(HttpRequest request, String secrets) {
    HttpRequest.Entrance entrance = request.sender().entrance();
    if (rules.requiresTls && !entrance.isEncrypted() && !entrance.isLocal()) {
      throw new HttpError(
          HttpReply.FORBIDDEN,
          "%s need TLS. Use an https address of %s, or set %s=false behind a proxy that ends TLS."
              .formatted(
                  secrets, BrokerKeys.HTTP_LISTENERS, BrokerKeys.HTTP_PASSWORDS_REQUIRE_TLS));
    }
  }

  User signIn(HttpRequest request, String name, String password) throws InterruptedException {
    requireTls(request, "Passwords");
    return passwords
        .checkAsListener(request.sender().host(), name, password)
        .map(proof -> new User(this, Principal.user(name), () -> passwords.isValid(proof)))
        .orElseThrow(() -> unauthorized("The user name or the password is wrong."));
  }

  private static HttpError unauthorized(String message) {
    return new HttpError(HttpReply.UNAUTHORIZED, message)
        .with("WWW-Authenticate", BasicCredentials.CHALLENGE);
  }
}
