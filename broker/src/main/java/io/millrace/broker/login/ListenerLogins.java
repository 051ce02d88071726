package io.millrace.broker.login;

import io.millrace.broker.config.ListenerSecurity;
import io.millrace.broker.config.LoginSettings;
import io.millrace.host.Clock;
import io.millrace.host.Entropy;
import io.millrace.host.Host;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.security.sasl.PlainServer;
import io.millrace.security.sasl.Scram;
import io.millrace.security.sasl.ScramServer;
import io.millrace.security.sasl.ServerExchange;
import io.millrace.security.sasl.TokenServer;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// How the clients of a listener say who they are.
public final class ListenerLogins {
  private final ListenerSecurity security;
  private final Clock clock;
  private final Entropy entropy;
  private final Users users;
  private final byte[] secret;
  private final Optional<Tokens> tokens;

  /// @param metadata has the users of the cluster
  /// @param secrets of delegation tokens, if there are any
  public ListenerLogins(
      Host host,
      ListenerSecurity security,
      CommittedMetadata metadata,
      Optional<TokenSecrets> secrets) {
    this.security = security;
    this.clock = host.clock();
    this.entropy = host.entropy();
    this.secret = random(entropy);
    this.tokens =
        security
            .logins()
            .flatMap(LoginSettings::tokens)
            .map(settings -> new Tokens(host, settings));
    this.users =
        new Users(
            security.logins().map(LoginSettings::users).orElse(Collections.emptySortedMap()),
            metadata,
            random(entropy),
            secrets,
            host.clock());
  }

  static byte[] random(Entropy entropy) {
    return ByteBuffer.allocate(2 * Long.BYTES)
        .putLong(entropy.nextLong())
        .putLong(entropy.nextLong())
        .array();
  }

  /// The login of a new connection.
  public LoginSession open() {
    return LoginSession.at(this);
  }

  Optional<LoginSettings> settings() {
    return security.logins();
  }

  boolean isEncrypted() {
    return security.protocol().isEncrypted();
  }

  String user(java.security.Principal certificate) {
    return security.names().user(certificate.getName());
  }

  Clock clock() {
    return clock;
  }

  /// Begins a login; empty if the listener does not have the mechanism.
  Optional<ServerExchange> begin(String mechanism) {
    if (!settings().map(LoginSettings::mechanisms).orElse(List.of()).contains(mechanism)) {
      return Optional.empty();
    }
    if (tokens.isPresent() && mechanism.equals(TokenServer.MECHANISM)) {
      return Optional.of(new TokenServer(tokens.get()::verify));
    }
    Optional<Scram> scram = Scram.forMechanism(mechanism);
    return Optional.of(
        scram.isEmpty()
            ? new PlainServer(users::isRight)
            : new ScramServer(
                scram.get(),
                (name, isToken) -> users.account(scram.get(), name, isToken),
                secret,
                Long.toHexString(entropy.nextLong()) + Long.toHexString(entropy.nextLong())));
  }
}
