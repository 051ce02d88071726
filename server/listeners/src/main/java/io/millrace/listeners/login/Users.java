package io.millrace.listeners.login;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Lane;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.ScramCredentials;
import io.millrace.security.sasl.Scram;
import io.millrace.security.sasl.ScramAccount;
import io.millrace.security.sasl.ScramCredential;
import io.millrace.security.sasl.ScramSalt;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// The users of a listener: those that are stored in the metadata, and those in its JAAS
/// configuration. A stored credential replaces the password in the configuration, for all
/// mechanisms.
public final class Users {
  private final Configured configured;
  private final CommittedMetadata metadata;
  private final SyntheticSalts salts;
  private final Optional<TokenSecrets> tokens;
  private final Clock clock;

  /// For the derivation of keys, which anybody can cause.
  private final Lane derivations;

  private final PasswordVerdicts verdicts;

  /// Caches the credentials of the configured users. Deriving one deliberately takes some
  /// milliseconds.
  private final Map<Known, ScramCredential> made = new ConcurrentHashMap<>();

  private record Known(Scram scram, String user) {}

  /// The users in the JAAS configuration.
  ///
  /// @param passwords by user
  /// @param nodeUser keeps its password whatever is stored, because other nodes authenticate with
  ///   it
  /// @param admitsStored whether stored users that are not among these can authenticate
  record Configured(
      Map<String, String> passwords, Optional<String> nodeUser, boolean admitsStored) {
    /// Omits secrets.
    @Override
    public String toString() {
      return passwords.size() + " users";
    }
  }

  /// @param secret see [SyntheticSalts]
  /// @param tokens the secrets of delegation tokens, if there are any
  Users(
      Configured configured,
      CommittedMetadata metadata,
      byte[] secret,
      Optional<TokenSecrets> tokens,
      Host host) {
    this.configured = configured;
    this.metadata = metadata;
    this.salts = new SyntheticSalts(metadata, secret);
    this.tokens = tokens;
    this.clock = host.clock();
    this.verdicts = new PasswordVerdicts(ListenerAuthenticator.random(host.entropy()));
    this.derivations = host.tasks().newLane(Math.max(1, host.tasks().processors() / 2));
  }

  /// Only the stored users.
  public static Users ofCluster(CommittedMetadata metadata, Host host) {
    return new Users(
        new Configured(Map.of(), Optional.empty(), true),
        metadata,
        ListenerAuthenticator.random(host.entropy()),
        Optional.empty(),
        host);
  }

  /// The salt of a name without a stored credential.
  ScramSalt salt(Scram scram, String name) {
    return salts.of(scram, name);
  }

  /// What a client can authenticate as: a user, or the owner of a delegation token.
  Optional<ScramAccount> account(Scram scram, String name, boolean isToken) {
    if (isToken) {
      return tokens.flatMap(secrets -> derivations.run(() -> token(scram, name, secrets)));
    }
    return configuredPassword(name)
        .map(password -> credential(scram, name, password))
        .or(() -> stored(scram, name))
        .map(credential -> new ScramAccount(name, credential, Optional.empty()));
  }

  /// The token's secret acts as a temporary password of its owner.
  private Optional<ScramAccount> token(Scram scram, String id, TokenSecrets secrets) {
    return metadata
        .committed()
        .tokens()
        .find(id)
        .filter(token -> token.expirationTimestamp() >= clock.wallMs())
        .map(
            token ->
                new ScramAccount(
                    Principal.nameOf(token.owner()),
                    salt(scram, id).credential(scram, secrets.password(id)),
                    Optional.of(token.expirationTimestamp())));
  }

  /// The password of a user in the configuration, unless a stored credential replaces it.
  Optional<String> configuredPassword(String user) {
    boolean counts =
        configured.nodeUser().filter(user::equals).isPresent()
            || metadata.committed().passwords().of(user).isEmpty();
    return counts ? Optional.ofNullable(configured.passwords().get(user)) : Optional.empty();
  }

  private ScramCredential credential(Scram scram, String user, String password) {
    ScramSalt salt = salt(scram, user);
    Known key = new Known(scram, user);
    ScramCredential credential = made.get(key);
    if (credential == null || !Arrays.equals(credential.salt(), salt.bytes())) {
      credential = salt.credential(scram, password);
      made.put(key, credential);
    }
    return credential;
  }

  private Optional<ScramCredential> stored(Scram scram, String user) {
    return configured.admitsStored() || configured.passwords().containsKey(user)
        ? metadata.committed().passwords().find(user, scram.id()).map(StoredCredentials::of)
        : Optional.empty();
  }

  /// Whether a user has this password. A failure takes equally long whether or not the user exists.
  public boolean verifyPassword(String user, String given) {
    return verifyPassword(user, given, Deadline.NEVER).orElseThrow();
  }

  /// The same for a client that gives up after some time. Empty if other checks have delayed this
  /// one beyond the deadline.
  Optional<Boolean> verifyPassword(String user, String given, Deadline deadline) {
    Optional<String> password = configuredPassword(user);
    if (password.isPresent() && MessageDigest.isEqual(bytes(given), bytes(password.get()))) {
      return Optional.of(true);
    }
    String key = verdicts.keyOf(user, given);
    return verdicts
        .find(metadata.committed().passwords(), key)
        .or(() -> derivations.run(() -> derive(user, given, key, deadline)));
  }

  private Optional<Boolean> derive(String user, String given, String key, Deadline deadline) {
    ScramCredentials passwords = metadata.committed().passwords();
    Optional<Boolean> known = verdicts.find(passwords, key);
    if (known.isPresent() || clock.isPast(deadline)) {
      return known;
    }
    boolean isRight = verifyStored(user, given, configuredPassword(user).isPresent());
    verdicts.add(passwords, key, isRight);
    return Optional.of(isRight);
  }

  private boolean verifyStored(String user, String given, boolean isConfigured) {
    // A user may have a password for each mechanism, and tools change them one by one.
    for (Scram scram : Scram.values()) {
      if (!isConfigured
          && stored(scram, user).filter(known -> known.matches(scram, given)).isPresent()) {
        return true;
      }
    }
    for (Scram scram : Scram.values()) {
      if (isConfigured || stored(scram, user).isEmpty()) {
        var _ = salt(scram, user).credential(scram, given);
      }
    }
    return false;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
