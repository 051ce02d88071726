package io.millrace.metadata.config;

import java.util.List;
import java.util.Optional;

/// The narrowest scope at which a security setting can be set. A narrower prefix is refused,
/// because the setting would have no effect with it.
public enum SecurityScope {
  /// The whole node: no prefix.
  NODE,
  /// `listener.name.<listener>.`
  LISTENER,
  /// `listener.name.<listener>.oauthbearer.`
  OAUTHBEARER,
  /// `listener.name.<listener>.gssapi.`
  GSSAPI,
  /// `listener.name.<listener>.<mechanism>.`
  MECHANISM;

  /// The mechanisms that a prefix may name.
  private static final List<String> MECHANISMS =
      List.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER", "GSSAPI");

  /// The scope of a setting, named without a prefix. Empty if it is not about security, or has no
  /// effect anyway.
  public static Optional<SecurityScope> of(String setting) {
    if (Tables.BROKER.find(setting).filter(ConfigDefinition::hasEffect).isEmpty()) {
      return Optional.empty();
    }
    return switch (setting) {
      case "sasl.jaas.config", "connections.max.reauth.ms" -> Optional.of(MECHANISM);
      case "connection.failed.authentication.delay.ms" -> Optional.of(LISTENER);
      case "access.audit.topic",
          "allow.everyone.if.no.acl.found",
          "authorizer.class.name",
          "initial.administrator",
          "inter.broker.listener.name",
          "listener.security.protocol.map",
          "security.inter.broker.protocol",
          "super.users" ->
          Optional.of(NODE);
      default -> byBeginning(setting);
    };
  }

  private static Optional<SecurityScope> byBeginning(String setting) {
    if (setting.startsWith("sasl.oauthbearer.")) {
      return Optional.of(OAUTHBEARER);
    }
    if (setting.startsWith("sasl.kerberos.")) {
      return Optional.of(GSSAPI);
    }
    if (setting.startsWith("ssl.") || setting.startsWith("sasl.")) {
      return Optional.of(LISTENER);
    }
    return setting.startsWith("delegation.token.") || setting.startsWith("console.sso.")
        ? Optional.of(NODE)
        : Optional.empty();
  }

  /// Returns why the setting would have no effect under this name, as the end of a sentence.
  Optional<String> validationError(SettingName name) {
    if (this == NODE && name.listener().isPresent()) {
      return Optional.of("applies to the whole node: write " + name.setting());
    }
    if (name.mechanism().isEmpty()) {
      return Optional.empty();
    }
    String mechanism = name.mechanism().get();
    if (!MECHANISMS.contains(mechanism)) {
      return Optional.of(
          "has the prefix of listener %s and mechanism %s, which is none of %s"
              .formatted(name.listener().orElseThrow(), mechanism, String.join(", ", MECHANISMS)));
    }
    if (this == LISTENER) {
      return Optional.of("applies to a whole listener: leave the mechanism out of its name");
    }
    return this != MECHANISM && !mechanism.equals(name())
        ? Optional.of("is for " + this + ", not for " + mechanism)
        : Optional.empty();
  }
}
