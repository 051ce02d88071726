package io.millrace.config.identity;

import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.InvalidConfigException;
import io.millrace.security.kerberos.GssapiServer;
import io.millrace.security.kerberos.KerberosLogin;
import io.millrace.security.kerberos.NameRules;
import io.millrace.security.sasl.Credentials;
import io.millrace.security.sasl.JaasLine;
import java.util.Map;
import java.util.Optional;

/// How a listener accepts Kerberos tickets.
///
/// @param userPrefix empty if the operator has not chosen one
public record KerberosSettings(GssapiServer.Service service, Optional<String> userPrefix) {
  /// Reads the settings and the `Krb5LoginModule` that was configured at `origin`.
  public static KerberosSettings of(Config config, JaasLine line, String origin) {
    String principal = line.options().getOrDefault("principal", "");
    if (!Boolean.parseBoolean(line.options().get("useKeyTab"))
        || !principal.matches("[^/@]+/[^/@]+(@[^/@]+)?")) {
      throw new InvalidConfigException(
          origin
              + ": the Krb5LoginModule needs useKeyTab=true, keyTab, and a principal such as kafka/host@REALM");
    }
    try {
      return new KerberosSettings(
          new GssapiServer.Service(
              principal,
              Optional.ofNullable(line.options().get("keyTab"))
                  .map(path -> path.replaceFirst("(?i)^file:", "")),
              new NameRules(config.get(BrokerKeys.SASL_KERBEROS_PRINCIPAL_TO_LOCAL_RULES))),
          config.find(BrokerKeys.SASL_KERBEROS_USER_PREFIX));
    } catch (IllegalArgumentException e) {
      throw new InvalidConfigException(
          BrokerKeys.SASL_KERBEROS_PRINCIPAL_TO_LOCAL_RULES + ": " + e.getMessage());
    }
  }

  /// The credentials with which a node authenticates to others.
  public static Credentials login(Config config, JaasLine line) {
    Map<String, String> options = line.options();
    String ofModule =
        options.getOrDefault(
            "serviceName", options.getOrDefault("principal", "").split("[/@]", 2)[0]);
    return new KerberosLogin(
        config.find(BrokerKeys.SASL_KERBEROS_SERVICE_NAME).orElse(ofModule), options);
  }
}
