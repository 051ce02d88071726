package io.millrace.security.sasl;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/// A login module with its options: the value of `sasl.jaas.config`, or an entry of a [JaasFile].
/// For example `org...PlainLoginModule required username="a" password="b" user_alice="c";`.
///
/// @param className the login module as it was written
public record JaasLine(String className, SortedMap<String, String> options) {
  /// The prefix of the options that define a PLAIN user.
  public static final String USER_PREFIX = "user_";

  public JaasLine {
    options = Collections.unmodifiableSortedMap(options);
  }

  /// Parses a value of `sasl.jaas.config`.
  ///
  /// @throws IllegalArgumentException with the position of the error, never quoting the text
  public static JaasLine parse(String text) {
    return new JaasParser(text, UnaryOperator.identity()).line();
  }

  /// The name of the login module without its package.
  public String module() {
    return className.substring(className.lastIndexOf('.') + 1);
  }

  /// The user that authenticates with this line, or the id of a delegation token.
  public Optional<String> username() {
    return Optional.ofNullable(options.get("username"));
  }

  public String password() {
    return options.getOrDefault("password", "");
  }

  /// Whether the name and the password are those of a delegation token (KIP-48).
  public boolean isDelegationToken() {
    return Boolean.parseBoolean(options.get("tokenauth"));
  }

  /// The credentials for a mechanism such as `SCRAM-SHA-512`. Empty if the line names no user.
  public Optional<Credentials> credentials(String mechanism) {
    return username()
        .map(
            user ->
                Scram.forMechanism(mechanism)
                    .map(
                        scram ->
                            isDelegationToken()
                                ? Credentials.delegationToken(scram, user, password())
                                : Credentials.scram(scram, user, password()))
                    .orElseGet(() -> Credentials.plain(user, password())));
  }

  /// The passwords of the options `user_NAME`, by name.
  public SortedMap<String, String> listedUsers() {
    TreeMap<String, String> users = new TreeMap<>();
    options.forEach(
        (name, value) -> {
          if (name.startsWith(USER_PREFIX)) {
            users.put(name.substring(USER_PREFIX.length()), value);
          }
        });
    return users;
  }

  /// The [#listedUsers], and the user that authenticates with this line.
  public SortedMap<String, String> users() {
    SortedMap<String, String> users = listedUsers();
    if (!isDelegationToken()) {
      username().ifPresent(name -> users.putIfAbsent(name, password()));
    }
    return users;
  }

  /// Omits secrets.
  @Override
  public String toString() {
    return module();
  }
}
