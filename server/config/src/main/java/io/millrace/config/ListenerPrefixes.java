package io.millrace.config;

import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.SecurityScope;
import io.millrace.metadata.config.SettingName;
import io.millrace.security.tls.TlsSettings.ClientCertificates;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks the prefixes of security settings against the listeners of a node. A restriction for a
/// listener that exists nowhere is rejected: it was probably meant for one that now lacks it. Other
/// settings that apply to no listener are logged, because nodes often share one file.
final class ListenerPrefixes {
  private static final Logger LOG = LoggerFactory.getLogger(ListenerPrefixes.class);

  private static final String CLIENT_AUTH = BrokerKeys.SSL_CLIENT_AUTH.name();

  private final ServerProperties properties;
  private final Map<String, ListenerSecurity> own = new TreeMap<>();

  /// The names of listeners that other nodes may have.
  private final List<String> elsewhere = new ArrayList<>(List.of("HTTPS"));

  private ListenerPrefixes(ServerProperties properties, boolean isBroker, NetworkConfig network) {
    this.properties = properties;
    List<String> controllers = ListenerParser.controllerNames(properties);
    own.put(controllers.getFirst(), network.nodes().controllers());
    Stream.of(network.web(), network.listeners(), network.controller().stream().toList())
        .flatMap(List::stream)
        .forEach(listener -> own.put(listener.name(), listener.security()));
    elsewhere.addAll(controllers);
    elsewhere.add(network.interBroker());
    for (String pair :
        properties.config().get(BrokerKeys.LISTENER_SECURITY_PROTOCOL_MAP).split(",", -1)) {
      String name = pair.split(":", -1)[0].strip().toUpperCase(Locale.ROOT);
      // Most maps list all protocols, and a protocol is easily written instead of the listener
      // name.
      if (!isBroker || Stream.of(Protocol.values()).noneMatch(each -> each.name().equals(name))) {
        elsewhere.add(name);
      }
    }
  }

  static void check(ServerProperties properties, NodeConfig node, NetworkConfig network) {
    new ListenerPrefixes(properties, node.isBroker(), network).check();
  }

  private void check() {
    List<String> idle = new ArrayList<>();
    for (String name : properties.ofListeners().keySet()) {
      SettingName split = SettingName.of(name);
      if (SecurityScope.of(split.setting()).isPresent() && !applies(name, split)) {
        idle.add(name);
      }
    }
    boolean isRequired = properties.config().get(BrokerKeys.SSL_CLIENT_AUTH).equals("required");
    if (isRequired && own.values().stream().noneMatch(ListenerPrefixes::requiresCertificates)) {
      LOG.warn(
          "{}=required applies to no listener of this node: without a listener's prefix it is only"
              + " for those with SSL",
          CLIENT_AUTH);
    }
    if (!idle.isEmpty()) {
      LOG.warn(
          "Without effect, since this node has no such listener, or the listener no such protocol or"
              + " mechanism: {}",
          String.join(", ", idle));
    }
  }

  private static boolean requiresCertificates(ListenerSecurity security) {
    return security.tls().filter(tls -> tls.clients() == ClientCertificates.REQUIRED).isPresent();
  }

  private boolean applies(String name, SettingName split) {
    String listener = split.listener().orElseThrow();
    String value = properties.value(name).strip();
    ListenerSecurity security = own.get(listener);
    if (security == null) {
      if (!elsewhere.contains(listener) && restricts(split.setting(), value)) {
        throw properties.errorAt(
            name,
            "%s has no effect: there is no listener %s, only %s. Correct the name, or remove the setting"
                .formatted(name, listener, String.join(", ", own.keySet())));
      }
      return false;
    }
    if (split.setting().equals(CLIENT_AUTH)
        && value.equals("required")
        && security.tls().isEmpty()) {
      throw properties.errorAt(
          name,
          "%s: certificates cannot be required, since listener %s has the protocol %s"
              .formatted(name, listener, security.protocol()));
    }
    if (split.setting().startsWith("ssl.")) {
      return security.tls().isPresent();
    }
    List<String> mechanisms = security.sasl().map(SaslSettings::mechanisms).orElse(List.of());
    SecurityScope scope = SecurityScope.of(split.setting()).orElseThrow();
    Optional<String> needed =
        scope == SecurityScope.OAUTHBEARER || scope == SecurityScope.GSSAPI
            ? Optional.of(scope.name())
            : split.mechanism();
    return needed.map(mechanisms::contains).orElse(!mechanisms.isEmpty());
  }

  /// Whether a listener might admit more clients without the setting. Keys and users only add
  /// access.
  private static boolean restricts(String setting, String value) {
    boolean adds =
        setting.startsWith("ssl.key")
            || setting.startsWith("sasl.mechanism.")
            || setting.equals(BrokerKeys.SSL_TRUSTSTORE_PASSWORD.name())
            || setting.equals(BrokerKeys.SSL_TRUSTSTORE_TYPE.name())
            || setting.equals(BrokerKeys.SASL_JAAS_CONFIG.name());
    return !adds && !value.isEmpty() && !(setting.equals(CLIENT_AUTH) && value.equals("none"));
  }
}
