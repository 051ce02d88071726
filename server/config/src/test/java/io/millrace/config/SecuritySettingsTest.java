package io.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.config.identity.KerberosSettings;
import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.ConfigDefinition;
import io.millrace.metadata.config.InvalidConfigException;
import io.millrace.security.tls.StoreSource;
import io.millrace.security.tls.TlsSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/// Every security setting in the table under every prefix. It reaches exactly the listeners and
/// mechanisms that its name says, or it is refused, or it is one that protects nothing. A new
/// setting fails here until it has a probe or is named as harmless.
///
/// The probes read what the listeners are made of. `ListenerSecurityTest` shows that running
/// listeners obey that.
@Tag("slow")
class SecuritySettingsTest {
  private static final Pattern SECURITY =
      Pattern.compile(
          "ssl\\..*|sasl\\..*|.*security\\..*|.*principal.*|.*(policy|callback)\\.class.*|authorizer.*|super\\.users"
              + "|allow\\.everyone.*|delegation\\..*|.*reauth.*|.*authentication.*|initial\\.administrator|access\\..*");

  private static final Pattern HARMLESS =
      Pattern.compile(
          "sasl\\.kerberos\\.(kinit|min|ticket).*|sasl\\.login\\.(connect|read|refresh|retry)\\..*"
              + "|sasl\\.oauthbearer\\.(assertion\\..*|client\\..*|scope.*|token\\..*|jwt\\.retriever\\.class)"
              + "|delegation\\.token\\.expiry\\.check\\.interval\\.ms");

  private static final List<String> MECHANISMS =
      List.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER");

  private static final String MODULES = "org.apache.kafka.common.security.";

  /// Two listeners with every feature enabled.
  private static final Map<String, String> BASE =
      Map.ofEntries(
          Map.entry("listeners", "A://127.0.0.1:1,B://127.0.0.1:2"),
          Map.entry("listener.security.protocol.map", "A:SASL_SSL,B:SASL_SSL"),
          Map.entry("sasl.enabled.mechanisms", String.join(",", MECHANISMS)),
          Map.entry("sasl.oauthbearer.jwks.endpoint.url", "file:/keys"),
          Map.entry("sasl.oauthbearer.expected.issuer", "issuer"),
          Map.entry("sasl.oauthbearer.expected.audience", "audience"),
          Map.entry("sasl.oauthbearer.groups.claim.name", "groups"),
          Map.entry("ssl.keystore.key", "key"),
          Map.entry("ssl.truststore.certificates", "authority"));

  /// How to observe a setting's effect.
  ///
  /// @param with other settings that it needs; an empty value removes one from [#BASE]
  /// @param reader reads the setting's effect on a listener, for one of its mechanisms
  private record Probe(String value, Map<String, String> with, Reader reader) {}

  private interface Reader {
    Object read(ListenerSecurity listener, String mechanism);
  }

  /// A prefix, and the listeners and mechanisms that it selects.
  private record Prefix(String text, List<String> listeners, List<String> mechanisms) {}

  private static final Map<String, Probe> OF_LISTENERS = new TreeMap<>();

  /// Values for the settings of the whole node, which its parts read by their keys.
  private static final Map<String, String> OF_NODE =
      Map.of(
          "access.audit.topic", "audit",
          "allow.everyone.if.no.acl.found", "true",
          "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
          "delegation.token.expiry.time.ms", "7",
          "delegation.token.max.lifetime.ms", "7",
          "delegation.token.secret.key", "secret",
          "initial.administrator", "a:b",
          "listener.security.protocol.map", "A:SSL,B:SSL",
          "security.inter.broker.protocol", "SASL_SSL",
          "super.users", "User:a");

  static {
    tls("ssl.cipher.suites", "TLS_AES_256_GCM_SHA384", TlsSettings::ciphers);
    tls("ssl.enabled.protocols", "TLSv1.3", TlsSettings::protocols);
    tls("ssl.endpoint.identification.algorithm", "", TlsSettings::checksHost);
    tls("ssl.key.password", "other", tls -> tls.own().flatMap(StoreSource::keyPassword));
    tls("ssl.keystore.certificate.chain", "other", tls -> tls.own().flatMap(StoreSource::text));
    tls("ssl.keystore.key", "other", tls -> tls.own().flatMap(StoreSource::text));
    tls("ssl.keystore.password", "other", tls -> tls.own().flatMap(StoreSource::password));
    tls("ssl.keystore.type", "PKCS12", tls -> tls.own().map(StoreSource::type));
    tls("ssl.truststore.certificates", "other", tls -> tls.trusted().flatMap(StoreSource::text));
    tls("ssl.truststore.password", "other", tls -> tls.trusted().flatMap(StoreSource::password));
    tls("ssl.truststore.type", "PKCS12", tls -> tls.trusted().map(StoreSource::type));
    add(
        "ssl.keystore.location",
        "/other",
        Map.of("ssl.keystore.key", "", "ssl.keystore.location", "/file"),
        (at, _) -> at.tls().flatMap(TlsSettings::own));
    add(
        "ssl.truststore.location",
        "/other",
        Map.of("ssl.truststore.certificates", ""),
        (at, _) -> at.tls().flatMap(TlsSettings::trusted));
    Map<String, String> withoutSasl = Map.of("listener.security.protocol.map", "A:SSL,B:SSL");
    add("ssl.client.auth", "required", withoutSasl, (at, _) -> at.tls().map(TlsSettings::clients));
    add("ssl.principal.mapping.rules", "RULE:a/b/", withoutSasl, (at, _) -> at.names().find("a"));
    add(
        "ssl.allow.dn.changes",
        "true",
        Map.of(),
        (at, _) -> at.stores().map(ListenerStores::allowsOtherName));
    add(
        "ssl.allow.san.changes",
        "true",
        Map.of(),
        (at, _) -> at.stores().map(ListenerStores::allowsFewerHosts));

    sasl("connection.failed.authentication.delay.ms", "7", SaslSettings::failureDelay);
    sasl("sasl.enabled.mechanisms", "PLAIN", SaslSettings::mechanisms);
    sasl("sasl.server.max.receive.size", "7", SaslSettings::maxRequestBytes);
    add(
        "connections.max.reauth.ms",
        "7",
        Map.of(),
        (at, mechanism) -> at.sasl().map(all -> all.maxSessions().get(mechanism)));
    Map<String, String> withUser =
        Map.of(
            "sasl.jaas.config", MODULES + "scram.ScramLoginModule required username=a password=b;");
    Reader ownMechanism =
        (at, _) -> at.sasl().flatMap(SaslSettings::own).map(own -> own.mechanism());
    add("sasl.mechanism.inter.broker.protocol", "SCRAM-SHA-512", withUser, ownMechanism);
    TreeMap<String, String> ofController = new TreeMap<>(withUser);
    ofController.put("controller.listener.names", "A");
    add("sasl.mechanism.controller.protocol", "SCRAM-SHA-512", ofController, ownMechanism);

    tokens("clock.skew.seconds", "7", OAuthSettings::skewSeconds);
    tokens("expected.audience", "other", OAuthSettings::audiences);
    tokens("expected.issuer", "other", OAuthSettings::issuer);
    tokens("jwks.endpoint.refresh.ms", "7", tokens -> tokens.keys().refresh());
    tokens("jwks.endpoint.retry.backoff.max.ms", "7", tokens -> tokens.keys().maxBackoff());
    tokens("jwks.endpoint.retry.backoff.ms", "7", tokens -> tokens.keys().backoff());
    tokens("jwks.endpoint.url", "file:/other", tokens -> tokens.keys().uri());
    tokens("sub.claim.name", "other", OAuthSettings::claims);
    for (String setting :
        List.of("user.prefix", "group.prefix", "groups.claim.name", "userinfo.endpoint.url")) {
      tokens(setting, "https://other", OAuthSettings::claims);
    }

    kerberos("service.name", "other", sasl -> sasl.own().toString());
    kerberos("user.prefix", "other", sasl -> sasl.kerberos().flatMap(KerberosSettings::userPrefix));
    kerberos(
        "principal.to.local.rules",
        "RULE:[1:$0]",
        sasl -> sasl.kerberos().flatMap(each -> each.service().rules().find("a@R", "R")));
  }

  private static void kerberos(String setting, String value, Function<SaslSettings, Object> field) {
    add(
        "sasl.kerberos." + setting,
        value,
        Map.of(
            "sasl.enabled.mechanisms",
            "GSSAPI",
            "sasl.jaas.config",
            "Krb5LoginModule required useKeyTab=true principal=\"kafka/a@R\";"),
        (at, _) -> at.sasl().map(field));
  }

  private static void add(String setting, String value, Map<String, String> with, Reader reader) {
    OF_LISTENERS.put(setting, new Probe(value, with, reader));
  }

  private static void tls(String setting, String value, Function<TlsSettings, Object> field) {
    add(setting, value, Map.of(), (at, _) -> at.tls().map(field));
  }

  private static void sasl(String setting, String value, Function<SaslSettings, Object> field) {
    add(setting, value, Map.of(), (at, _) -> at.sasl().map(field));
  }

  private static void tokens(String setting, String value, Function<OAuthSettings, Object> field) {
    add(
        "sasl.oauthbearer." + setting,
        value,
        Map.of(),
        (at, _) -> at.sasl().flatMap(SaslSettings::tokens).map(field));
  }

  /// Prefixes with an empty list of listeners name nothing that exists.
  private static List<Prefix> prefixes() {
    List<Prefix> all = new ArrayList<>();
    all.add(new Prefix("", List.of("A", "B"), MECHANISMS));
    all.add(new Prefix("listener.name.a.", List.of("A"), MECHANISMS));
    all.add(new Prefix("listener.name.A.", List.of("A"), MECHANISMS));
    for (String mechanism : MECHANISMS) {
      String lower = mechanism.toLowerCase(Locale.ROOT);
      all.add(new Prefix("listener.name.a." + lower + ".", List.of("A"), List.of(mechanism)));
      all.add(new Prefix("listener.name.A." + mechanism + ".", List.of("A"), List.of(mechanism)));
      all.add(new Prefix(lower + ".", List.of(), List.of()));
    }
    for (String wrong :
        List.of(
            "listener.name.a.scram.",
            "listener.name.a.scram.sha.256.",
            "listener.name.",
            "listener.a.",
            "listeners.name.a.")) {
      all.add(new Prefix(wrong, List.of(), List.of()));
    }
    return all;
  }

  /// Empty if the settings are refused.
  private static Optional<BrokerConfig> config(
      Map<String, String> with, String name, String value) {
    ServerProperties.Builder builder = ServerProperties.builder();
    BASE.forEach((each, text) -> builder.put(each, text, "base"));
    with.forEach((each, text) -> builder.put(each, text, "base"));
    try {
      return Optional.of(
          BrokerConfig.of(
              builder.put(name, value, "test").build(),
              new Machine(() -> "host", _ -> false, 1 << 28)));
    } catch (InvalidConfigException e) {
      return Optional.empty();
    }
  }

  private static BrokerConfig base(Map<String, String> with) {
    return config(with, "node.id", "1").orElseThrow();
  }

  private static ListenerSecurity listener(BrokerConfig config, String name) {
    return Stream.concat(
            config.network().listeners().stream(), config.network().controller().stream())
        .filter(listener -> listener.name().equals(name))
        .findFirst()
        .orElseThrow()
        .security();
  }

  @TestFactory
  Stream<DynamicTest> everySettingHasItsEffectOrIsRefused() {
    return BrokerConfigs.table().keys().stream()
        .filter(key -> SECURITY.matcher(key.name()).matches())
        .map(key -> DynamicTest.dynamicTest(key.name(), () -> check(key)));
  }

  private static void check(ConfigDefinition key) {
    String setting = key.name();
    for (Prefix prefix : prefixes()) {
      if (OF_LISTENERS.containsKey(setting)) {
        checkOfListeners(setting, OF_LISTENERS.get(setting), prefix);
      } else if (OF_NODE.containsKey(setting)) {
        checkOfNode(setting, OF_NODE.get(setting), prefix);
      } else if (setting.equals("sasl.jaas.config")) {
        checkJaas(prefix);
      } else if (setting.startsWith("sasl.oauthbearer.allow.unverified.")) {
        checkUnverified(setting, prefix);
      } else if (!prefix.listeners().isEmpty()) {
        checkWithoutEffect(key, prefix);
      }
    }
  }

  /// Whether Kafka honours the setting under a prefix that names something.
  private static boolean isValid(String setting, Prefix prefix) {
    return !prefix.listeners().isEmpty()
        && (prefix.mechanisms().size() > 1
            || setting.equals("connections.max.reauth.ms")
            || setting.equals("sasl.jaas.config")
            || (setting.startsWith("sasl.oauthbearer.")
                && prefix.mechanisms().contains("OAUTHBEARER")));
  }

  private static void checkOfListeners(String setting, Probe probe, Prefix prefix) {
    String name = prefix.text() + setting;
    Optional<BrokerConfig> changed = config(probe.with(), name, probe.value());
    assertThat(changed.isPresent()).as("%s is accepted", name).isEqualTo(isValid(setting, prefix));
    if (changed.isEmpty()) {
      return;
    }
    BrokerConfig base = base(probe.with());
    for (String listener : List.of("A", "B")) {
      for (String mechanism : MECHANISMS) {
        boolean isMeant =
            prefix.listeners().contains(listener)
                && (prefix.mechanisms().contains(mechanism)
                    || setting.startsWith("sasl.oauthbearer."))
                && (listener.equals("A") || !setting.contains(".controller."));
        Object before = probe.reader().read(listener(base, listener), mechanism);
        Object after = probe.reader().read(listener(changed.get(), listener), mechanism);
        assertThat(!after.equals(before))
            .as("%s changes %s of %s", name, mechanism, listener)
            .isEqualTo(isMeant);
      }
    }
  }

  private static void checkOfNode(String setting, String value, Prefix prefix) {
    assertThat(
            config(Map.of(), prefix.text() + setting, value)
                .flatMap(config -> config.settings().findText(setting)))
        .as(prefix.text() + setting)
        .isEqualTo(Optional.of(value).filter(_ -> prefix.text().isEmpty()));
  }

  private static void checkJaas(Prefix prefix) {
    boolean isForTokens = prefix.mechanisms().equals(List.of("OAUTHBEARER"));
    String line =
        isForTokens
            ? "oauthbearer.OAuthBearerLoginModule required ssl.truststore.location=\"/other\";"
            : (prefix.mechanisms().contains("PLAIN") ? "plain.Plain" : "scram.Scram")
                + "LoginModule required username=a password=b;";
    Reader reader =
        (at, _) -> at.sasl().map(all -> isForTokens ? all.tokens() : all.users().passwords(true));
    checkOfListeners(
        "sasl.jaas.config",
        new Probe(MODULES + line, Map.of(), reader),
        prefix.mechanisms().isEmpty()
            ? prefix
            : new Prefix(prefix.text(), prefix.listeners(), MECHANISMS));
  }

  /// Its effect is that a listener starts without the expected value.
  private static void checkUnverified(String setting, Prefix prefix) {
    String expected = setting.replace("allow.unverified", "expected");
    Map<String, String> with = Map.of("listener.name.a." + expected, "");
    assertThat(config(with, "node.id", "1")).isEmpty();
    assertThat(config(with, prefix.text() + setting, "true").isPresent())
        .as(prefix.text() + setting)
        .isEqualTo(isValid(setting, prefix));
  }

  private static void checkWithoutEffect(ConfigDefinition key, Prefix prefix) {
    assertThat(key.hasEffect()).as("%s has no probe", key.name()).isFalse();
    String value =
        Stream.of("com.example.Other", "7", "true", "ES256")
            .filter(key::allows)
            .findFirst()
            .orElseThrow();
    assertThat(config(Map.of(), prefix.text() + key.name(), value).isPresent())
        .as("%s%s is accepted", prefix.text(), key.name())
        .isEqualTo(HARMLESS.matcher(key.name()).matches());
  }
}
