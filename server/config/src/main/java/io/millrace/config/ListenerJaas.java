package io.millrace.config;

import io.millrace.config.identity.StrimziOptions;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.InvalidConfigException;
import io.millrace.security.kerberos.Gssapi;
import io.millrace.security.sasl.JaasFile;
import io.millrace.security.sasl.JaasLine;
import io.millrace.security.sasl.Scram;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The JAAS configuration of a listener. A mechanism uses the line with its own prefix. Failing
/// that, it uses the line without a mechanism in its name, and the section `<listener>.KafkaServer`
/// or `KafkaServer` of the JAAS file.
///
/// The first and the last work as in Kafka. Kafka ignores the line without a mechanism; here all
/// users in it can authenticate.
final class ListenerJaas {
  private static final Logger LOG = LoggerFactory.getLogger(ListenerJaas.class);

  private static final String SECTION = "KafkaServer";
  private static final String KAFKA = "org.apache.kafka.common.security.";

  private final String listener;
  private final boolean hasScram;

  /// In the order of the mechanisms' names, and for each in the order of precedence.
  private final List<Entry> entries = new ArrayList<>();

  /// The login modules that Kafka uses.
  private enum Module {
    PLAIN(KAFKA + "plain.PlainLoginModule"),
    SCRAM(KAFKA + "scram.ScramLoginModule"),
    OAUTHBEARER(KAFKA + "oauthbearer.OAuthBearerLoginModule"),
    GSSAPI(Gssapi.LOGIN_MODULE);

    private final String className;

    Module(String className) {
      this.className = className;
    }

    static Module of(String mechanism) {
      return Scram.forMechanism(mechanism).isPresent() ? SCRAM : valueOf(mechanism);
    }

    boolean isOf(JaasLine line) {
      return className.equals(line.className()) || className.endsWith("." + line.className());
    }
  }

  /// A login module that applies to a mechanism.
  ///
  /// @param origin where it was configured
  /// @param isGeneral whether it is the line without a mechanism
  record Entry(String mechanism, JaasLine line, String origin, boolean isGeneral) {
    /// Whether its `user_NAME` options apply.
    private boolean listsUsers() {
      return isGeneral || (Module.PLAIN.isOf(line) && Module.of(mechanism) == Module.PLAIN);
    }

    private boolean hasPasswords() {
      return SaslSettings.hasPasswords(mechanism);
    }

    boolean isKerberos() {
      return mechanism.equals(Gssapi.MECHANISM);
    }
  }

  /// @param mechanisms must all be supported
  ListenerJaas(ServerProperties properties, String listener, List<String> mechanisms) {
    this.listener = listener;
    this.hasScram = mechanisms.stream().anyMatch(name -> Scram.forMechanism(name).isPresent());
    String setting = BrokerKeys.SASL_JAAS_CONFIG.name();
    for (String mechanism : new TreeSet<>(mechanisms)) {
      Optional<String> own = properties.nameOfMechanism(listener, mechanism, setting);
      if (own.isPresent() && !properties.value(own.get()).isBlank()) {
        entries.add(new Entry(mechanism, parse(properties, own.get()), own.get(), false));
        continue;
      }
      String general = properties.nameOfListener(listener, setting).orElse(setting);
      boolean hasGeneral = !properties.value(general).isBlank();
      if (hasGeneral) {
        JaasLine line = parse(properties, general);
        if (Module.of(mechanism).isOf(line)) {
          entries.add(new Entry(mechanism, line, general, true));
        }
      }
      properties.jaasFile().ifPresent(file -> addSection(file, mechanism, hasGeneral));
    }
  }

  private static JaasLine parse(ServerProperties properties, String name) {
    try {
      JaasLine line = JaasLine.parse(properties.value(name));
      check(line);
      return line;
    } catch (IllegalArgumentException e) {
      throw properties.errorAt(name, name + ": " + e.getMessage());
    }
  }

  /// Any other module would check passwords in its own way.
  private static void check(JaasLine line) {
    if (List.of(Module.values()).stream().noneMatch(module -> module.isOf(line))) {
      boolean isClass = line.className().endsWith("Module");
      throw new IllegalArgumentException(
          "the login module %sis none of Kafka's PlainLoginModule, ScramLoginModule, OAuthBearerLoginModule and Krb5LoginModule"
              .formatted(isClass ? line.className() + " " : ""));
    }
  }

  private void addSection(JaasFile file, String mechanism, boolean isOptional) {
    String special = listener.toLowerCase(Locale.ROOT) + "." + SECTION;
    String section = file.section(special).isEmpty() ? SECTION : special;
    if (file.section(section).isEmpty() && !isOptional) {
      throw new InvalidConfigException(
          "the JAAS file of %s has no section %s or %s for listener %s"
              .formatted(JaasFile.PROPERTY, special, SECTION, listener));
    }
    String origin = "section " + section + " of the JAAS file";
    for (JaasLine line : file.section(section)) {

      try {
        check(line);
      } catch (IllegalArgumentException e) {
        throw new InvalidConfigException(origin + ": " + e.getMessage());
      }
      if (Module.of(mechanism).isOf(line)) {
        entries.add(new Entry(mechanism, line, origin, false));
      }
    }
  }

  /// The users with their passwords. If a name appears twice, the first wins, as in Kafka.
  ConfiguredUsers users() {
    TreeMap<String, String> listed = new TreeMap<>();
    TreeMap<String, String> nodes = new TreeMap<>();
    for (Entry entry : entries.stream().filter(Entry::hasPasswords).toList()) {
      JaasLine line = entry.line();
      if (entry.listsUsers()) {
        (entry.isGeneral() ? line.users() : line.listedUsers()).forEach(listed::putIfAbsent);
      }
      if (!line.isDelegationToken()) {
        line.username().ifPresent(name -> nodes.putIfAbsent(name, line.password()));
      }
    }
    // SCRAM would accept an empty password, which anyone can guess.
    listed.values().removeIf(String::isEmpty);
    nodes.values().removeIf(String::isEmpty);
    boolean hasList =
        entries.stream()
            .anyMatch(entry -> entry.hasPasswords() && !entry.line().listedUsers().isEmpty());
    return new ConfiguredUsers(listed, nodes, hasScram || !hasList);
  }

  /// The entry that this node authenticates with to other nodes: that of `mechanism`, or else the
  /// first that names a user. Without such a user, it is the entry of Kerberos.
  Optional<Entry> own(Optional<String> mechanism) {
    return entries.stream()
        .filter(entry -> entry.hasPasswords() && entry.line().username().isPresent())
        .filter(entry -> mechanism.orElse(entry.mechanism()).equals(entry.mechanism()))
        .findFirst()
        .or(() -> of(mechanism.orElse(Gssapi.MECHANISM)).filter(Entry::isKerberos));
  }

  /// The first entry of a mechanism.
  Optional<Entry> of(String mechanism) {
    return entries.stream().filter(entry -> entry.mechanism().equals(mechanism)).findFirst();
  }

  /// Logs the options that have no effect.
  void warnOfIdleOptions() {
    SortedSet<String> lines = new TreeSet<>();
    for (Entry entry : entries) {
      List<String> idle =
          entry.line().options().keySet().stream().filter(name -> !hasEffect(entry, name)).toList();
      if (!idle.isEmpty()) {
        lines.add(entry.origin() + ": " + String.join(", ", idle));
      }
    }
    lines.forEach(line -> LOG.warn("Options without effect at listener {}, in {}", listener, line));
  }

  private static boolean hasEffect(Entry entry, String option) {
    if (!entry.hasPasswords()) {
      return entry.isKerberos() || option.startsWith("ssl.") || StrimziOptions.hasEffect(option);
    }
    return option.startsWith(JaasLine.USER_PREFIX)
        ? entry.listsUsers()
        : List.of("username", "password", "tokenauth").contains(option);
  }
}
