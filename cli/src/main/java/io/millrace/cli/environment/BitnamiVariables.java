package io.millrace.cli.environment;

import io.millrace.config.ServerProperties;
import io.millrace.metadata.config.InvalidConfigException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The variables of Bitnami's image: `KAFKA_CFG_*` for settings, and its own for users and
/// certificates.
final class BitnamiVariables {
  private static final Logger LOG = LoggerFactory.getLogger(BitnamiVariables.class);
  private static final String PREFIX = "KAFKA_CFG_";
  private static final String MECHANISMS = "sasl.enabled.mechanisms";
  private static final Pattern OWN =
      Pattern.compile(
          "(CLIENT_(USERS|PASSWORDS|LISTENER_NAME|SASL_MECHANISM)|(INTER_BROKER|CONTROLLER|ZOOKEEPER)_(USER|PASSWORD)|CERTIFICATE_PASSWORD|TLS_.*|ZOOKEEPER_PROTOCOL)(_FILE)?");

  private final TreeMap<String, String> configured = new TreeMap<>();
  private final TreeMap<String, String> own = new TreeMap<>();
  private final ImageFiles files;
  private final ServerProperties.Builder settings;

  /// Takes its variables out of `variables`, whose names lack the `KAFKA_`.
  BitnamiVariables(
      Map<String, String> variables, ImageFiles files, ServerProperties.Builder settings) {
    this.files = files;
    this.settings = settings;
    for (String name : List.copyOf(variables.keySet())) {
      if (name.startsWith("CFG_")) {
        configured.put(name.substring("CFG_".length()), variables.remove(name));
      } else if (OWN.matcher(name).matches()) {
        own.put(name, variables.remove(name));
      }
    }
  }

  void warnOfReplaced(Path file) {
    if (!configured.isEmpty()) {
      LOG.warn("{} is used in place of {}", file, OwnVariables.names(PREFIX, configured.keySet()));
    }
  }

  void apply() {
    if (configured.isEmpty() && own.isEmpty()) {
      return;
    }
    VariableNames.putAll(PREFIX, configured, settings);
    Map<String, String> protocols = ListenerProtocols.of(settings);
    if (protocols.values().stream().anyMatch(protocol -> protocol.endsWith("SSL"))) {
      addCertificates(protocols.keySet());
    }
    List<String> withSasl =
        protocols.keySet().stream()
            .filter(name -> protocols.getOrDefault(name, "").startsWith("SASL"))
            .toList();
    if (!withSasl.isEmpty()) {
      putIfUnset(MECHANISMS, "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512", "the image's default");
      withSasl.forEach(listener -> addUsers(listener, withSasl));
    } else if (variable("CLIENT_USERS").isPresent()) {
      LOG.warn("KAFKA_CLIENT_USERS has no effect: no listener uses SASL_PLAINTEXT or SASL_SSL");
    }
  }

  /// The value of a variable, or the content of the file that its twin with `_FILE` names.
  private Optional<String> variable(String name) {
    String file = own.get(name + "_FILE");
    return Optional.ofNullable(
            file == null
                ? own.get(name)
                : ImageFiles.read(files.path(file), "KAFKA_" + name + "_FILE").strip())
        .filter(value -> !value.isEmpty());
  }

  private void putIfUnset(String setting, String value, String origin) {
    if (settings.value(setting).isEmpty()) {
      settings.put(setting, value, origin);
    }
  }

  private void addCertificates(Set<String> listeners) {
    boolean isPem = variable("TLS_TYPE").orElse("JKS").equalsIgnoreCase("PEM");
    String origin = "KAFKA_TLS_TYPE";
    if (isPem) {
      certificate("kafka.keystore.key")
          .ifPresent(file -> putIfUnset("ssl.keystore.key", ImageFiles.read(file, origin), origin));
      certificate("kafka.keystore.pem")
          .ifPresent(
              file ->
                  putIfUnset(
                      "ssl.keystore.certificate.chain", ImageFiles.read(file, origin), origin));
    } else {
      certificate("kafka.keystore.jks")
          .ifPresent(file -> putIfUnset("ssl.keystore.location", file.toString(), origin));
    }
    Optional.ofNullable(own.get("TLS_TRUSTSTORE_FILE"))
        .map(files::path)
        .or(() -> certificate(isPem ? "kafka.truststore.pem" : "kafka.truststore.jks"))
        .ifPresent(file -> putIfUnset("ssl.truststore.location", file.toString(), origin));
    for (String secret : isPem ? List.of("key") : List.of("key", "keystore", "truststore")) {
      variable("CERTIFICATE_PASSWORD")
          .ifPresent(
              password ->
                  putIfUnset(
                      "ssl." + secret + ".password", password, "KAFKA_CERTIFICATE_PASSWORD"));
    }
    putIfUnset(
        "ssl.client.auth", variable("TLS_CLIENT_AUTH").orElse("required"), "KAFKA_TLS_CLIENT_AUTH");
    for (String listener : listeners) {
      String name = "TLS_" + listener + "_CLIENT_AUTH";
      variable(name)
          .ifPresent(
              value -> putIfUnset(prefix(listener) + "ssl.client.auth", value, "KAFKA_" + name));
    }
  }

  private Optional<Path> certificate(String name) {
    return files.find(
        "/opt/bitnami/kafka/config/certs/" + name, "/bitnami/kafka/config/certs/" + name);
  }

  private static String prefix(String listener) {
    return "listener.name." + listener.toLowerCase(Locale.ROOT) + ".";
  }

  /// Bitnami's default passwords are public, so only users that are given exist.
  private void addUsers(String listener, List<String> withSasl) {
    List<String> controllers = ListenerProtocols.list(settings, "controller.listener.names");
    boolean isController = controllers.contains(listener);
    boolean isInterBroker =
        listener.equals(
            settings
                .value("inter.broker.listener.name")
                .or(() -> settings.value("security.inter.broker.protocol"))
                .orElse(""));
    boolean isForClients =
        !isController
            && (!isInterBroker
                || listener.equals(variable("CLIENT_LISTENER_NAME").orElse(""))
                || withSasl.stream().filter(name -> !controllers.contains(name)).count() == 1);
    StringBuilder options = new StringBuilder();
    String mechanism = ListenerProtocols.list(settings, MECHANISMS).stream().findFirst().orElse("");
    if (isController || isInterBroker) {
      String role = isController ? "CONTROLLER" : "INTER_BROKER";
      mechanism =
          settings
              .value(
                  isController
                      ? "sasl.mechanism.controller.protocol"
                      : "sasl.mechanism.inter.broker.protocol")
              .orElse(mechanism);
      String user = variable(role + "_USER").orElse(isController ? "controller_user" : "user");
      variable(role + "_PASSWORD")
          .ifPresent(
              password ->
                  options.append(option("username", user)).append(option("password", password)));
    }
    if (isForClients) {
      clients().forEach((user, password) -> options.append(option("user_" + user, password)));
    }
    if (!options.isEmpty()) {
      String module =
          mechanism.startsWith("SCRAM") ? "scram.ScramLoginModule" : "plain.PlainLoginModule";
      putIfUnset(
          prefix(listener) + "sasl.jaas.config",
          "org.apache.kafka.common.security." + module + " required" + options + ";",
          "the variables for users");
    }
  }

  private Map<String, String> clients() {
    if (variable("CLIENT_USERS").isEmpty() && variable("CLIENT_PASSWORDS").isEmpty()) {
      return Map.of();
    }
    List<String> users = List.of(variable("CLIENT_USERS").orElse("user").split("[,; ]+"));
    List<String> passwords =
        variable("CLIENT_PASSWORDS").map(text -> List.of(text.split("[,; ]+"))).orElse(List.of());
    if (users.size() != passwords.size()) {
      throw new InvalidConfigException(
          "KAFKA_CLIENT_USERS names %d users, but KAFKA_CLIENT_PASSWORDS has %d passwords: give one for each"
              .formatted(users.size(), passwords.size()));
    }
    Map<String, String> all = new TreeMap<>();
    for (int i = 0; i < users.size(); i++) {
      all.put(users.get(i), passwords.get(i));
    }
    return all;
  }

  private static String option(String name, String value) {
    return " " + name + "=\"" + value.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
  }
}
