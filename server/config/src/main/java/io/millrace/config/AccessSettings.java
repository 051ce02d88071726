package io.millrace.config;

import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.InvalidConfigException;
import java.util.List;
import java.util.Optional;

/// Validates the authorization settings.
final class AccessSettings {
  /// Kafka's authorizer classes, which all behave the same.
  private static final List<String> AUTHORIZERS =
      List.of(
          "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
          "kafka.security.authorizer.AclAuthorizer",
          "kafka.security.auth.SimpleAclAuthorizer");

  private AccessSettings() {}

  static void check(ServerProperties properties) {
    String authorizer = properties.config().get(BrokerKeys.AUTHORIZER_CLASS_NAME).strip();
    if (!authorizer.isEmpty() && !AUTHORIZERS.contains(authorizer)) {
      throw properties.invalidValue(
          BrokerKeys.AUTHORIZER_CLASS_NAME,
          "is not a supported authorizer; use " + AUTHORIZERS.getFirst());
    }
    for (String user : properties.config().get(BrokerKeys.SUPER_USERS).split(";", -1)) {
      if (!authorizer.isEmpty() && !user.isBlank() && !user.strip().matches("[^:]+:.+")) {
        throw properties.invalidValue(
            BrokerKeys.SUPER_USERS,
            "must be users as User:admin;User:other, or groups as Group:ops");
      }
    }
    Optional<String> administrator = properties.config().find(BrokerKeys.INITIAL_ADMINISTRATOR);
    if (administrator.isPresent() && !administrator.get().matches("(?s)[^:]+:.+")) {
      throw new InvalidConfigException(
          BrokerKeys.INITIAL_ADMINISTRATOR + " must be a name and a password, as name:password");
    }
  }
}
