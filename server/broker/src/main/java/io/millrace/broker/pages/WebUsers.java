package io.millrace.broker.pages;

import io.millrace.broker.config.PrincipalMappingRules;
import io.millrace.broker.login.Principal;
import io.millrace.broker.request.Notices;
import io.millrace.broker.tunnel.Tunnels;
import io.millrace.host.Host;
import io.millrace.http.Authenticator;
import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.http.HttpRequest;
import io.millrace.http.RateLimit;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.config.BrokerKeys;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Authenticates HTTP requests as users of the cluster.
///
/// Checking a password takes milliseconds on purpose, so a correct one is remembered until it
/// changes, and wrong ones are limited for each address.
public final class WebUsers {
  private static final int MAX_REMEMBERED = 10_000;
  private static final int FAILURES_PER_USER = 10;
  private static final int FAILURES_PER_ADDRESS = 100;
  private static final Duration FAILURE_PERIOD = Duration.ofMinutes(1);
  private static final Logger LOG = LoggerFactory.getLogger(WebUsers.class);

  /// The rules of the node.
  ///
  /// @param admitsLocal whether anonymous requests are admitted at loopback addresses
  /// @param names maps a certificate to a user
  public record Rules(
      boolean admitsLocal, boolean admitsAll, boolean requiresTls, PrincipalMappingRules names) {}

  private final Rules rules;
  private final CommittedMetadata metadata;
  private final BiPredicate<String, String> passwords;
  private final Tunnels tunnels;
  private final String salt;
  private final RateLimit userFailures;
  private final RateLimit addressFailures;
  private final Notices notices;

  /// By a salted hash of the name and the password.
  private final Map<String, User> remembered = new ConcurrentHashMap<>();

  /// Passwords are checked one at a time, so that wrong ones cannot take every processor.
  private final ReentrantLock checking = new ReentrantLock(true);

  /// @param passwords tests a user's name and password
  public WebUsers(
      Host host,
      Rules rules,
      CommittedMetadata metadata,
      BiPredicate<String, String> passwords,
      Tunnels tunnels) {
    this.rules = rules;
    this.metadata = metadata;
    this.passwords = passwords;
    this.tunnels = tunnels;
    this.salt = host.entropy().nextLong() + "" + host.entropy().nextLong();
    this.userFailures = new RateLimit(host.clock(), FAILURES_PER_USER, FAILURE_PERIOD);
    this.addressFailures = new RateLimit(host.clock(), FAILURES_PER_ADDRESS, FAILURE_PERIOD);
    this.notices = new Notices(host.clock(), LOG);
  }

  /// A user as it has authenticated.
  ///
  /// @param credentials what was stored for it then; null if it has used no password
  record User(
      WebUsers all, Principal principal, @Nullable Map<Byte, UserScramCredentialRecord> credentials)
      implements Authenticator.Identity {
    @Override
    public Optional<String> user() {
      return principal.equals(Principal.ANONYMOUS)
          ? Optional.empty()
          : Optional.of(principal.name());
    }

    @Override
    public boolean isValid() {
      return credentials == null || credentials.equals(all.credentialsOf(principal.name()));
    }

    @Override
    public Authenticator.Tunnel tunnel(String address) {
      return all.tunnels.of(principal, address);
    }
  }

  private Map<Byte, UserScramCredentialRecord> credentialsOf(String user) {
    return metadata.committed().passwords().of(user);
  }

  User identify(HttpRequest request) throws InterruptedException {
    String header = request.header("authorization");
    if (!header.isEmpty()) {
      BasicCredentials given =
          BasicCredentials.of(header)
              .orElseThrow(
                  () ->
                      unauthorized(
                          "The Authorization header must be Basic, with the name and password of a user."));
      return signIn(request, given.user(), given.password());
    }
    Optional<java.security.Principal> certificate = request.sender().certificate();
    if (certificate.isPresent()) {
      return new User(this, Principal.user(rules.names.user(certificate.get().getName())), null);
    }
    boolean isLocal = rules.admitsLocal && request.sender().entrance().isLocal();
    if (rules.admitsAll || (isLocal && request.namesLocalHost())) {
      return new User(this, Principal.ANONYMOUS, null);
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

  User signIn(HttpRequest request, String name, String password) throws InterruptedException {
    HttpRequest.Entrance entrance = request.sender().entrance();
    if (rules.requiresTls && !entrance.isEncrypted() && !entrance.isLocal()) {
      throw new HttpError(
          HttpReply.FORBIDDEN,
          "Passwords need TLS. Use an https address of %s, or set %s=false behind a proxy that ends TLS."
              .formatted(BrokerKeys.HTTP_LISTENERS, BrokerKeys.HTTP_PASSWORDS_REQUIRE_TLS));
    }
    String key = hash(name.length() + ":" + name + password);
    User known = remembered.get(key);
    if (known != null && known.isValid()) {
      return known;
    }
    checking.lockInterruptibly();
    try {
      known = remembered.get(key);
      if (known == null || !known.isValid()) {
        known = check(request.sender().host(), name, password);
        if (remembered.size() >= MAX_REMEMBERED) {
          remembered.clear();
        }
        remembered.put(key, known);
      }
      return known;
    } finally {
      checking.unlock();
    }
  }

  private User check(String address, String name, String password) {
    String attempt = address + " " + hash(name);
    if (!userFailures.tryAcquire(attempt) || !addressFailures.tryAcquire(address)) {
      throw new HttpError(
              HttpReply.TOO_MANY_REQUESTS,
              "Too many wrong passwords came from " + address + ". Try again in a minute.")
          .with("Retry-After", String.valueOf(FAILURE_PERIOD.toSeconds()));
    }
    // Read before the check, so that a change in between invalidates the result.
    User user = new User(this, Principal.user(name), credentialsOf(name));
    if (name.isEmpty() || password.isEmpty() || !passwords.test(name, password)) {
      notices.log(address, "Refused a wrong user name or password over HTTP from " + address);
      throw unauthorized("The user name or the password is wrong.");
    }
    userFailures.release(attempt);
    addressFailures.release(address);
    return user;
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

  private static HttpError unauthorized(String message) {
    return new HttpError(HttpReply.UNAUTHORIZED, message)
        .with("WWW-Authenticate", BasicCredentials.CHALLENGE);
  }
}
