package io.millrace.listeners.login;

import io.millrace.config.SaslSettings;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Net;
import io.millrace.metadata.config.Config;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.security.kerberos.Gssapi;
import io.millrace.security.sasl.LoginException;
import io.millrace.security.sasl.ServerExchange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The authentication state of a connection: its principal, and the SASL exchange in progress. Used
/// by the connection's reading task; other tasks may call [#isOpen] and [#isRevoked].
public final class AuthenticationSession {
  private static final AuthenticationSession NODE = new AuthenticationSession(null, Principal.NODE);

  /// Null for connections within this process.
  private final @Nullable ListenerAuthenticator logins;

  private final RecentAllows allows = new RecentAllows();

  private @Nullable Attempt attempt;

  /// Whether the messages of the current exchange come without headers.
  private boolean isBare;

  private String mechanism = "";
  private volatile Principal principal;

  /// The address of the user that a node acts as.
  private volatile @Nullable String assumedAddress;

  private Duration lifetime = Duration.ZERO;
  private Deadline end = Deadline.NEVER;
  private boolean isByToken;
  private volatile boolean isOpen;

  /// The credential in the metadata that the client has authenticated with, if any.
  private volatile Grants.@Nullable Grant grant;

  private AuthenticationSession(@Nullable ListenerAuthenticator logins, Principal principal) {
    this.logins = logins;
    this.principal = principal;
    this.isOpen = logins == null || (settings().isEmpty() && !logins.isEncrypted());
  }

  /// Returns the authentication state for a new connection.
  static AuthenticationSession at(ListenerAuthenticator logins) {
    return new AuthenticationSession(logins, Principal.ANONYMOUS);
  }

  /// For a connection within this process, whose user has authenticated over HTTP.
  public static AuthenticationSession of(Principal user) {
    return new AuthenticationSession(null, user);
  }

  /// For the requests of this node to itself.
  public static AuthenticationSession ofNode() {
    return NODE;
  }

  private Optional<SaslSettings> settings() {
    return logins == null ? Optional.empty() : logins.settings();
  }

  /// Records that the connection is established, with the certificate that the client presented.
  public void identify(Optional<java.security.Principal> certificate) {
    // With SASL the certificate only admits the connection, and names no user.
    if (logins != null && certificate.isPresent() && settings().isEmpty()) {
      principal = Principal.user(logins.user(certificate.get()));
    }
    isOpen = settings().isEmpty();
  }

  /// Whether the client may send requests of any API.
  public boolean isOpen() {
    return isOpen;
  }

  /// Whether the user or the delegation token of the client was deleted.
  public boolean isRevoked() {
    Grants.Grant current = grant;
    return current != null && !current.holds();
  }

  public Principal principal() {
    return principal;
  }

  public RecentAllows recentAllows() {
    return allows;
  }

  /// Makes the connection that of a user from now on. Returns false if it is one already.
  public boolean assume(Principal user, String address) {
    if (logins == null || assumedAddress != null) {
      return false;
    }
    principal = user;
    assumedAddress = address;
    return true;
  }

  /// Returns the address that ACLs apply to: that of the assumed user, or else the peer's.
  public Net.Endpoint addressOr(Net.Endpoint peer) {
    String assumed = assumedAddress;
    return assumed == null ? peer : new Net.Endpoint(assumed, peer.port());
  }

  /// Whether the client authenticated with a delegation token, on behalf of its owner.
  public boolean isByToken() {
    return isByToken;
  }

  /// Whether a request of this API is allowed in the current state.
  public boolean allows(ApiKey api) {
    return switch (api) {
      case API_VERSIONS, SASL_HANDSHAKE, SASL_AUTHENTICATE -> true;
      default ->
          isOpen
              && attempt == null
              && !isRevoked()
              && (logins == null || !logins.clock().isPast(end));
    };
  }

  /// The maximum request size in the current state; never more than `usual`.
  public int maxRequestBytes(int usual) {
    return isOpen || settings().isEmpty()
        ? usual
        : Math.min(usual, settings().get().maxRequestBytes());
  }

  /// Whether the client has chosen PLAIN or SCRAM.
  public boolean usesPassword() {
    return SaslSettings.hasPasswords(mechanism);
  }

  /// The enabled SASL mechanisms.
  public List<String> mechanisms() {
    return settings().map(SaslSettings::mechanisms).orElse(List.of());
  }

  /// Starts an authentication or reauthentication. Returns `NONE` if the client may continue.
  ///
  /// @param withHeaders whether SASL messages come as requests (KIP-152). Without headers there is
  ///   no reauthentication, because other requests would be indistinguishable from them
  public ErrorCode begin(String wanted, boolean withHeaders) {
    if (logins == null || mechanisms().isEmpty() || assumedAddress != null) {
      return ErrorCode.ILLEGAL_SASL_STATE;
    }
    if (isOpen && !(withHeaders && wanted.equals(mechanism))) {
      return ErrorCode.ILLEGAL_SASL_STATE; // reauthentication with another mechanism (KIP-368)
    }
    attempt = logins.begin(wanted).orElse(null);
    mechanism = wanted;
    isBare = !withHeaders;
    return attempt == null ? ErrorCode.UNSUPPORTED_SASL_MECHANISM : ErrorCode.NONE;
  }

  /// Whether the client's next frame is a SASL message without a request header.
  public boolean awaitsBareMessage() {
    return isBare && attempt != null;
  }

  /// Whether a client without headers expects no response to the message that it has just sent.
  public boolean hasEndedSilently() {
    return attempt == null && mechanism.equals(Gssapi.MECHANISM);
  }

  /// Responds to a SASL message. Throws [LoginException] if authentication fails.
  public byte[] answer(byte[] message) throws LoginException {
    Attempt begun = attempt;
    if (begun == null || logins == null) {
      throw new LoginException("no authentication is in progress");
    }
    ServerExchange current = begun.exchange();
    byte[] answer = current.respond(message);
    if (current.user().isPresent()) {
      Principal user = begun.principal().get();
      if (isOpen && !user.name().equals(principal.name())) {
        throw new LoginException(principal + " reauthenticated as " + user);
      }
      principal = user;
      isByToken = current.usesDelegationToken();
      grant = logins.grant(mechanism, current).orElse(null);
      attempt = null;
      lifetime = lifetime(current, logins.clock());
      end = lifetime.isZero() ? Deadline.NEVER : logins.clock().deadlineIn(lifetime);
      isOpen = true;
    }
    return answer;
  }

  private Duration lifetime(ServerExchange finished, Clock clock) {
    Duration longest =
        settings().orElseThrow().maxSessions().getOrDefault(mechanism, Duration.ZERO);
    if (finished.expiryMs().isEmpty()) {
      return longest;
    }
    Duration left =
        Duration.ofMillis(
            Math.clamp(finished.expiryMs().get() - clock.wallMs(), 1, Config.FOREVER.toMillis()));
    return longest.isZero() || left.compareTo(longest) < 0 ? left : longest;
  }

  /// The time after which the client must reauthenticate; zero if never, and before it has
  /// authenticated.
  public Duration lifetime() {
    return attempt == null ? lifetime : Duration.ZERO;
  }

  /// How long the response to a failed authentication is delayed.
  public Duration failureDelay() {
    return settings().orElseThrow().failureDelay();
  }
}
