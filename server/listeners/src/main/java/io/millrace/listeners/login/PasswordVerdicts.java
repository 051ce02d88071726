package io.millrace.listeners.login;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.metadata.ScramCredentials;
import io.millrace.security.sasl.Scram;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The latest results of password checks, right and wrong. A fleet with an old password then costs
/// one derivation, and users whose password is known do not wait behind others.
final class PasswordVerdicts {
  private static final int MAX_ENTRIES = 1000;

  /// Known only to this process, so that the entries tell nothing without it.
  private final byte[] secret;

  private final ReentrantLock lock = new ReentrantLock();

  /// Separate, so that wrong passwords cannot push out right ones.
  @GuardedBy("lock")
  private final SequencedSet<String> right = new LinkedHashSet<>();

  @GuardedBy("lock")
  private final SequencedSet<String> wrong = new LinkedHashSet<>();

  /// The stored passwords for which the entries hold.
  @GuardedBy("lock")
  private @Nullable ScramCredentials stored;

  PasswordVerdicts(byte[] secret) {
    this.secret = secret.clone();
  }

  String keyOf(String user, String password) {
    return HexFormat.of()
        .formatHex(
            Scram.SHA_256.hmac(
                secret, (user.length() + " " + user + password).getBytes(StandardCharsets.UTF_8)));
  }

  /// Empty if the password has not been checked against these credentials.
  Optional<Boolean> find(ScramCredentials now, String key) {
    lock.lock();
    try {
      use(now);
      return right.contains(key)
          ? Optional.of(true)
          : wrong.contains(key) ? Optional.of(false) : Optional.empty();
    } finally {
      lock.unlock();
    }
  }

  void add(ScramCredentials checked, String key, boolean isRight) {
    lock.lock();
    try {
      use(checked);
      SequencedSet<String> keys = isRight ? right : wrong;
      keys.add(key);
      if (keys.size() > MAX_ENTRIES) {
        keys.removeFirst();
      }
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  @SuppressWarnings("ReferenceEquality") // a change makes a new object
  private void use(ScramCredentials credentials) {
    if (credentials != stored) {
      stored = credentials;
      right.clear();
      wrong.clear();
    }
  }
}
