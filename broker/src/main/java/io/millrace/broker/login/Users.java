package io.millrace.broker.login;

import io.millrace.host.Clock;
import io.millrace.host.Host;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.record.UserScramCredentialRecord;
import io.millrace.security.sasl.Scram;
import io.millrace.security.sasl.ScramAccount;
import io.millrace.security.sasl.ScramCredential;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The users of a listener: those in its settings, and those of the cluster.
public final class Users {
  private final Map<String, String> passwords;
  private final CommittedMetadata metadata;
  private final byte[] salt;
  private final Optional<TokenSecrets> tokens;
  private final Clock clock;

  /// Of the users in the settings. To make one takes some milliseconds on purpose.
  private final Map<Known, ScramCredential> made = new ConcurrentHashMap<>();

  private record Known(Scram scram, String user) {}

  /// @param passwords from the settings, by user
  /// @param tokens the secrets of delegation tokens, if there are any
  Users(
      Map<String, String> passwords,
      CommittedMetadata metadata,
      byte[] salt,
      Optional<TokenSecrets> tokens,
      Clock clock) {
    this.passwords = passwords;
    this.metadata = metadata;
    this.salt = salt;
    this.tokens = tokens;
    this.clock = clock;
  }

  /// The users of the cluster alone.
  public static Users ofCluster(CommittedMetadata metadata, Host host) {
    return new Users(
        Map.of(), metadata, ListenerLogins.random(host.entropy()), Optional.empty(), host.clock());
  }

  /// What a client can log in to: as a user, or with a delegation token.
  Optional<ScramAccount> account(Scram scram, String name, boolean isToken) {
    return isToken
        ? tokens.flatMap(secrets -> token(scram, name, secrets))
        : find(scram, name).map(credential -> new ScramAccount(name, credential, Optional.empty()));
  }

  /// The secret of the token is the password of its owner for a while.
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
                    ScramCredential.of(
                        scram,
                        scram.saltedPassword(secrets.password(id), salt, Scram.MIN_ITERATIONS),
                        salt,
                        Scram.MIN_ITERATIONS),
                    Optional.of(token.expirationTimestamp())));
  }

  /// What is kept of the password of a user.
  Optional<ScramCredential> find(Scram scram, String user) {
    @Nullable String password = passwords.get(user);
    if (password != null) {
      return Optional.of(
          made.computeIfAbsent(
              new Known(scram, user),
              _ ->
                  ScramCredential.of(
                      scram,
                      scram.saltedPassword(password, salt, Scram.MIN_ITERATIONS),
                      salt,
                      Scram.MIN_ITERATIONS)));
    }
    return metadata.committed().passwords().find(user, scram.id()).map(Users::credential);
  }

  private static ScramCredential credential(UserScramCredentialRecord record) {
    return new ScramCredential(
        bytes(record.salt()),
        bytes(record.storedKey()),
        bytes(record.serverKey()),
        record.iterations());
  }

  private static byte[] bytes(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return bytes;
  }

  /// Whether a user has this password.
  public boolean isRight(String user, String given) {
    @Nullable String password = passwords.get(user);
    if (password != null) {
      return MessageDigest.isEqual(
          password.getBytes(StandardCharsets.UTF_8), given.getBytes(StandardCharsets.UTF_8));
    }
    // A user may have a password for each mechanism, and tools change them one by one.
    boolean isKnown = false;
    for (Scram scram : Scram.values()) {
      Optional<ScramCredential> known = find(scram, user);
      if (known.isPresent() && known.get().isOf(scram, given)) {
        return true;
      }
      isKnown |= known.isPresent();
    }
    if (!isKnown) {
      // As much work as for a user that there is: the time tells nobody who has an account.
      Scram.SHA_512.saltedPassword(given, salt, Scram.MIN_ITERATIONS);
    }
    return false;
  }
}
