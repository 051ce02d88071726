package io.millrace.listeners.login;

import io.millrace.config.ConfiguredUsers;
import io.millrace.config.NetworkConfig;
import io.millrace.config.SaslSettings;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The users and passwords that nodes authenticate to each other with. The name alone grants no
/// permissions: another listener, an OAuth issuer or a certificate authority may issue it to a
/// client.
public final class NodeCredentials {
  static final NodeCredentials NONE = new NodeCredentials();

  private final Map<String, List<String>> passwords = new TreeMap<>();

  private NodeCredentials() {}

  public static NodeCredentials of(NetworkConfig.Nodes nodes) {
    NodeCredentials credentials = new NodeCredentials();
    nodes.brokers().sasl().ifPresent(credentials::add);
    nodes.controllers().sasl().ifPresent(credentials::add);
    return credentials;
  }

  /// The password that this node sends and the one that it expects can differ during a change.
  private void add(SaslSettings logins) {
    ConfiguredUsers users = logins.users();
    logins
        .ownUser()
        .ifPresent(
            user ->
                Stream.of(users.ofNodes(), users.listed())
                    .filter(known -> known.containsKey(user))
                    .map(known -> known.get(user))
                    .distinct()
                    .forEach(passwords.computeIfAbsent(user, _ -> new ArrayList<>())::add));
  }

  /// The principal of a client that has authenticated with this password.
  public Principal principal(String user, String password) {
    return principal(user, sameAs(password));
  }

  /// @param wasProven tells whether a password is the one that the client has proven
  Principal principal(String user, Predicate<String> wasProven) {
    return passwords.getOrDefault(user, List.of()).stream().anyMatch(wasProven)
        ? Principal.ofNodes(user)
        : Principal.user(user);
  }

  static Predicate<String> sameAs(String password) {
    return other ->
        MessageDigest.isEqual(
            other.getBytes(StandardCharsets.UTF_8), password.getBytes(StandardCharsets.UTF_8));
  }
}
