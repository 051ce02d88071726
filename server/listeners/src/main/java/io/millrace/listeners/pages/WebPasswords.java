package io.millrace.listeners.pages;

import io.millrace.host.Host;
import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.http.Limit;
import io.millrace.http.RateLimit;
import io.millrace.listeners.login.Users;
import io.millrace.listeners.metrics.WebMetrics;
import io.millrace.listeners.request.Notices;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.record.UserScramCredentialRecord;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks the passwords of all HTTP routes of a node.
///
/// Checking a password takes milliseconds on purpose, so a correct one is remembered until it
/// changes, and wrong ones are limited for each address.
public final class WebPasswords {
  private static final int MAX_REMEMBERED = 10_000;
  private static final int FAILURES_PER_USER = 10;
  private static final int FAILURES_PER_ADDRESS = 100;
  private static final Duration FAILURE_PERIOD = Duration.ofMinutes(1);
  private static final Logger LOG = LoggerFactory.getLogger(WebPasswords.class);

  /// A correct password.
  ///
  /// @param credentials what was stored for the user when it was checked
  /// @param isOfListener whether a listener accepts it. A listener with users of its own may not
  ///   accept a stored user
  record Proof(
      String user, Map<Byte, UserScramCredentialRecord> credentials, boolean isOfListener) {}

  private final CommittedMetadata metadata;
  private final BiPredicate<String, String> listeners;
  private final Users stored;
  private final String salt;
  private final RateLimit userFailures;
  private final RateLimit addressFailures;
  private final Notices notices;
  private final WebMetrics metrics;

  /// By a salted hash of the address, the name and the password. Without the address, a guess from
  /// elsewhere would be confirmed beyond the limit.
  private final Map<String, Proof> remembered = new ConcurrentHashMap<>();

  /// Passwords are checked one at a time, so that wrong ones cannot take every processor.
  private final ReentrantLock checking = new ReentrantLock(true);

  /// @param listeners tests whether a listener accepts a user's name and password
  public WebPasswords(
      Host host,
      CommittedMetadata metadata,
      BiPredicate<String, String> listeners,
      WebMetrics metrics) {
    this.metrics = metrics;
    this.metadata = metadata;
    this.listeners = listeners;
    this.stored = Users.ofCluster(metadata, host);
    this.salt = host.entropy().nextLong() + "" + host.entropy().nextLong();
    this.userFailures = new RateLimit(host.clock(), FAILURES_PER_USER, FAILURE_PERIOD);
    this.addressFailures = new RateLimit(host.clock(), FAILURES_PER_ADDRESS, FAILURE_PERIOD);
    this.notices = new Notices(host.clock(), LOG);
  }

  /// Whether the user's password has not changed since.
  boolean isValid(Proof proof) {
    return proof.credentials.equals(metadata.committed().passwords().of(proof.user));
  }

  /// Returns nothing for a wrong password. Throws [HttpError] after too many of them.
  Optional<Proof> check(String address, String name, String password) throws InterruptedException {
    String key = hash(address + " " + name.length() + ":" + name + password);
    Optional<Proof> proof = remembered(key);
    if (proof.isPresent()) {
      return proof;
    }
    checking.lockInterruptibly();
    try {
      proof = remembered(key).or(() -> verify(address, name, password));
      if (proof.isPresent()) {
        if (remembered.size() >= MAX_REMEMBERED) {
          remembered.clear();
        }
        remembered.put(key, proof.get());
      }
      return proof;
    } finally {
      checking.unlock();
    }
  }

  /// Like [#check], but a password that no listener accepts is wrong too.
  Optional<Proof> checkAsListener(String address, String name, String password)
      throws InterruptedException {
    Optional<Proof> proof = check(address, name, password);
    if (proof.isPresent() && !proof.get().isOfListener) {
      metrics.noteFailedAuthentication(WebMetrics.Method.PASSWORD);
      return Optional.empty();
    }
    return proof;
  }

  private Optional<Proof> remembered(String key) {
    return Optional.ofNullable(remembered.get(key)).filter(this::isValid);
  }

  private Optional<Proof> verify(String address, String name, String password) {
    String attempt = address + " " + hash(name);
    if (!userFailures.tryAcquire(attempt) || !addressFailures.tryAcquire(address)) {
      throw new HttpError(
              HttpReply.TOO_MANY_REQUESTS,
              "Too many wrong passwords came from " + address + ". Try again in a minute.")
          .with("Retry-After", String.valueOf(FAILURE_PERIOD.toSeconds()))
          .at(Limit.WRONG_PASSWORDS);
    }
    // Read before the check, so that a change in between invalidates the result.
    Map<Byte, UserScramCredentialRecord> credentials = metadata.committed().passwords().of(name);
    boolean isGiven = !name.isEmpty() && !password.isEmpty();
    boolean isOfListener = isGiven && listeners.test(name, password);
    if (!isOfListener && !(isGiven && stored.verifyPassword(name, password))) {
      metrics.noteFailedAuthentication(WebMetrics.Method.PASSWORD);
      notices.log(address, "Refused a wrong user name or password over HTTP from " + address);
      return Optional.empty();
    }
    userFailures.release(attempt);
    addressFailures.release(address);
    return Optional.of(new Proof(name, credentials, isOfListener));
  }

  private String hash(String secret) {
    try {
      return Base64.getEncoder()
          .encodeToString(
              MessageDigest.getInstance("SHA-256")
                  .digest((salt + secret).getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
