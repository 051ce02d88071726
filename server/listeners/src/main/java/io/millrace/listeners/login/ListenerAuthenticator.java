package io.millrace.listeners.login;

import io.millrace.config.ConfiguredUsers;
import io.millrace.config.ListenerSecurity;
import io.millrace.config.SaslSettings;
import io.millrace.config.identity.KerberosSettings;
import io.millrace.host.Clock;
import io.millrace.host.Entropy;
import io.millrace.host.Host;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.record.DelegationTokenRecord;
import io.millrace.security.kerberos.Gssapi;
import io.millrace.security.kerberos.GssapiServer;
import io.millrace.security.sasl.LoginException;
import io.millrace.security.sasl.OAuthBearerServer;
import io.millrace.security.sasl.PlainServer;
import io.millrace.security.sasl.Scram;
import io.millrace.security.sasl.ScramAccount;
import io.millrace.security.sasl.ScramServer;
import io.millrace.security.sasl.ServerExchange;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Authenticates the clients of a listener.
public final class ListenerAuthenticator {
  private static final Logger LOG = LoggerFactory.getLogger(ListenerAuthenticator.class);

  /// Clients give up after 10 s. A check that has waited for this long is dropped, so that the
  /// queue never fills with those of clients that have left.
  private static final Duration MAX_CHECK_WAIT = Duration.ofSeconds(3);

  private final ListenerSecurity security;
  private final Clock clock;
  private final Entropy entropy;
  private final Users.Configured configured;
  private final Users users;
  private final Grants grants;
  private final Optional<OAuthVerifier> tokens;
  private final IdentitySources sources;
  private final CommittedMetadata metadata;

  /// The user that nodes authenticate as at this listener, if they use it.
  private final Optional<String> userOfNodes;

  /// The kind of peer that connects to a listener.
  public enum Role {
    CLIENTS,
    /// Other nodes would connect, but this node is alone.
    FUTURE_NODES,
    /// Other nodes, and perhaps clients.
    NODES
  }

  /// For a listener of clients, on a node that shares nothing with others.
  public ListenerAuthenticator(
      Host host,
      ListenerSecurity security,
      CommittedMetadata metadata,
      Optional<TokenSecrets> secrets) {
    this(
        host,
        security,
        Role.CLIENTS,
        metadata,
        secrets,
        random(host.entropy()),
        new IdentitySources(host, NodeCredentials.NONE, new ExternalNames(metadata)));
  }

  /// @param metadata has the users of the cluster
  /// @param secrets the secrets of delegation tokens, if they are enabled
  /// @param saltSecret is the same on all nodes, and unknown to clients that have not authenticated
  public ListenerAuthenticator(
      Host host,
      ListenerSecurity security,
      Role role,
      CommittedMetadata metadata,
      Optional<TokenSecrets> secrets,
      byte[] saltSecret,
      IdentitySources sources) {
    this.sources = sources;
    this.metadata = metadata;
    this.security = security;
    this.clock = host.clock();
    this.entropy = host.entropy();
    Optional<SaslSettings> settings = security.sasl();
    this.tokens = settings.flatMap(SaslSettings::tokens).map(sources::verifier);
    this.userOfNodes = settings.flatMap(SaslSettings::ownUser).filter(_ -> role != Role.CLIENTS);
    ConfiguredUsers given = settings.map(SaslSettings::users).orElse(ConfiguredUsers.NONE);
    this.configured =
        new Users.Configured(
            given.passwords(role != Role.CLIENTS),
            userOfNodes.filter(_ -> role == Role.NODES),
            given.admitsStored());
    this.users = new Users(configured, metadata, saltSecret, secrets, host);
    this.grants = new Grants(metadata, clock);
  }

  static byte[] random(Entropy entropy) {
    return ByteBuffer.allocate(2 * Long.BYTES)
        .putLong(entropy.nextLong())
        .putLong(entropy.nextLong())
        .array();
  }

  /// Ends the sessions of deleted credentials, and logs which password applies if a user has two.
  @SuppressWarnings("ReferenceEquality") // unchanged parts of an image are the same objects
  public void onImage(String listener, ImageDelta delta) {
    if (delta.before().passwords() == delta.after().passwords()
        && delta.before().tokens() == delta.after().tokens()) {
      return;
    }
    grants.update(delta.after());
    for (String user : configured.passwords().keySet()) {
      if (delta.before().passwords().of(user).isEmpty()
          && !delta.after().passwords().of(user).isEmpty()) {
        LOG.info(
            "User {} is stored and in the JAAS configuration of listener {}. There only {}",
            user,
            listener,
            configured.nodeUser().filter(user::equals).isPresent()
                ? "the password in the configuration applies, since the nodes authenticate with it"
                : "the stored password applies");
      }
    }
  }

  /// Returns the authentication state for a new connection.
  public AuthenticationSession open() {
    return AuthenticationSession.at(this);
  }

  /// Whether clients authenticate with passwords here.
  public boolean takesPasswords() {
    return settings().filter(SaslSettings::takesPasswords).isPresent();
  }

  /// The stored users, and those in the JAAS configuration.
  public Users users() {
    return users;
  }

  Optional<SaslSettings> settings() {
    return security.sasl();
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

  /// Starts an authentication; empty if the listener does not have the mechanism.
  Optional<Attempt> begin(String mechanism) {
    if (!settings().map(SaslSettings::mechanisms).orElse(List.of()).contains(mechanism)) {
      return Optional.empty();
    }
    if (mechanism.equals(OAuthBearerServer.MECHANISM)) {
      return tokens.map(ListenerAuthenticator::beginToken);
    } else if (mechanism.equals(Gssapi.MECHANISM)) {
      return settings().flatMap(SaslSettings::kerberos).map(this::beginKerberos);
    }
    return Optional.of(
        Scram.forMechanism(mechanism).map(this::beginScram).orElseGet(this::beginPlain));
  }

  private static Attempt beginToken(OAuthVerifier verifier) {
    AtomicReference<Principal> principal = new AtomicReference<>();
    return new Attempt(
        new OAuthBearerServer(
            token -> {
              TokenUser user = verifier.verify(token, true);
              principal.set(user.principal());
              return new OAuthBearerServer.Verified(user.principal().name(), user.endMs());
            }),
        () -> Objects.requireNonNull(principal.get()));
  }

  private Attempt beginKerberos(KerberosSettings kerberos) {
    ServerExchange exchange = new GssapiServer(kerberos.service());
    return new Attempt(
        exchange,
        () -> Principal.user(sources.names.ofKerberos(exchange.user().orElseThrow(), kerberos)));
  }

  private Attempt beginPlain() {
    AtomicReference<Predicate<String>> proof = new AtomicReference<>(_ -> false);
    return attempt(
        new PlainServer(
            (name, password) -> {
              proof.set(NodeCredentials.sameAs(password));
              return users
                  .verifyPassword(name, password, clock.deadlineIn(MAX_CHECK_WAIT))
                  .orElseThrow(
                      () ->
                          LoginException.temporary(
                              "other password checks have delayed this one for "
                                  + MAX_CHECK_WAIT.toSeconds()
                                  + " s"));
            }),
        proof);
  }

  private Attempt beginScram(Scram scram) {
    AtomicReference<Predicate<String>> proof = new AtomicReference<>(_ -> false);
    return attempt(
        new ScramServer(
            scram,
            (name, isToken) -> {
              Optional<ScramAccount> account = users.account(scram, name, isToken);
              account.ifPresent(
                  found -> proof.set(password -> found.credential().matches(scram, password)));
              return account;
            },
            name -> users.salt(scram, name),
            Long.toHexString(entropy.nextLong()) + Long.toHexString(entropy.nextLong())),
        proof);
  }

  /// @param proof refers to the credential that was checked, since the stored one may change
  private Attempt attempt(ServerExchange exchange, AtomicReference<Predicate<String>> proof) {
    return new Attempt(
        exchange,
        () -> {
          String user = exchange.user().orElseThrow();
          if (exchange.usesDelegationToken()) {
            DelegationTokenRecord token =
                exchange
                    .tokenId()
                    .flatMap(metadata.committed().tokens()::find)
                    .orElseThrow(() -> new LoginException("the delegation token has ended"));
            return Principal.user(user, token.groups().stream().map(each -> each.name()).toList());
          }
          return userOfNodes.filter(user::equals).isPresent()
              ? Principal.ofNodes(user)
              : sources.nodes.principal(user, Objects.requireNonNull(proof.get()));
        });
  }

  /// Returns the credential in the metadata that a finished authentication used, if any.
  Optional<Grants.Grant> grant(String mechanism, ServerExchange finished) {
    if (finished.tokenId().isPresent()) {
      return finished.tokenId().map(grants::ofToken);
    }
    String user = finished.user().orElseThrow();
    return !SaslSettings.hasPasswords(mechanism) || users.configuredPassword(user).isPresent()
        ? Optional.empty()
        : Optional.of(grants.ofUser(user, Scram.forMechanism(mechanism)));
  }
}
