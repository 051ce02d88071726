package io.millrace.metadata.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.server.config.DynamicBrokerConfig;
import org.apache.kafka.server.metrics.ClientMetricsConfigs;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares our settings tables with those of the Kafka version whose protocol we speak: names,
/// types, defaults, and which of a list of sample values are accepted.
class ConfigDriftTest {
  /// Defaults that differ on purpose: a broker starts without any settings, on the loopback
  /// interface only, a broker that died is noticed soon, dead letters are copies, and a new replica
  /// of a tiered partition copies only its tail.
  private static final Map<String, String> OWN_DEFAULTS =
      Map.ofEntries(
          Map.entry("broker.heartbeat.interval.ms", "400"),
          Map.entry("broker.session.timeout.ms", "2000"),
          Map.entry("controller.quorum.election.timeout.ms", "600"),
          Map.entry("node.id", "1"),
          Map.entry("process.roles", "broker,controller"),
          Map.entry("controller.listener.names", "CONTROLLER"),
          Map.entry("socket.listen.backlog.size", "1024"),
          Map.entry("listeners", "PLAINTEXT://127.0.0.1:9092"),
          Map.entry("log.dir", "millrace-data"),
          Map.entry("errors.deadletterqueue.copy.record.enable", "true"),
          Map.entry("follower.fetch.last.tiered.offset.enable", "true"));

  /// Kafka allows a record at most 25 deliveries, and by default 10.
  private static final List<String> WIDER =
      List.of("group.share.delivery.count.limit", "group.share.max.delivery.count.limit");

  private static final List<String> SAMPLES =
      List.of(
          "",
          " ",
          "-131073",
          "-131072",
          "-3",
          "-2",
          "-1",
          "0",
          " 1",
          "2",
          "3",
          "4",
          "9",
          "10",
          "17",
          "18",
          "20",
          "22",
          "23",
          "99",
          "100",
          "1000",
          "2000",
          "10000",
          "30000",
          "524287",
          "524288",
          "1048575",
          "1048576",
          "8388608",
          "2147483639",
          "2147483640",
          "2147483647",
          "2147483648",
          "9223372036854775807",
          "9223372036854775808",
          "0.5",
          "1.5",
          "abc",
          "true",
          "TRUE",
          "yes",
          "producer",
          "gzip",
          "GZIP",
          "zstd",
          "none",
          "delete",
          "compact",
          "compact,delete",
          "compact, delete",
          "delete,delete",
          "a,b",
          "a,,b",
          "a,a",
          ",",
          "CreateTime",
          "*",
          "0:1",
          "0:1,2:3",
          "0:1,*",
          "latest",
          "earliest",
          "by_duration:PT1S",
          "by_duration:-PT1S",
          "by_duration:x",
          "read_committed",
          "requested",
          "broker",
          "broker,controller",
          "PLAINTEXT",
          "SASL_SSL",
          "classic",
          "consumer,classic",
          "disabled",
          "Upgrade",
          "RS256",
          "es256");

  @Test
  void topicSettingsAreThoseOfKafka() {
    compare(TopicConfigs.table(), new TreeMap<>(LogConfig.configKeys()));
  }

  @Test
  @Tag("slow")
  void brokerSettingsAreThoseOfKafka() {
    compare(
        BrokerConfigs.table(), new TreeMap<>(kafka.server.KafkaConfig.configDef().configKeys()));
  }

  @Test
  void groupSettingsAreThoseOfKafka() {
    compare(OtherConfigs.group(), new TreeMap<>(GroupConfig.CONFIG_DEF.configKeys()));
  }

  @Test
  void clientMetricsSettingsAreThoseOfKafka() {
    compareNames(
        OtherConfigs.clientMetrics(), new TreeMap<>(ClientMetricsConfigs.configDef().configKeys()));
  }

  @Test
  void theSameBrokerSettingsMayChangeWhileRunning() throws ReflectiveOperationException {
    Set<String> perBroker = new TreeSet<>();
    Set<String> dynamic = new TreeSet<>();
    for (ConfigDefinition key : BrokerConfigs.table().keys()) {
      if (key.updateMode() != UpdateMode.READ_ONLY && !key.isOwn()) {
        dynamic.add(key.name());
      }
      if (key.updateMode() == UpdateMode.PER_BROKER && !key.isDynamicOnly()) {
        perBroker.add(key.name());
      }
    }
    assertThat(dynamic).isEqualTo(new TreeSet<>(DynamicBrokerConfig.ALL_DYNAMIC_CONFIGS));
    assertThat(perBroker)
        .hasToString(
            new TreeSet<>((Set<?>) constant(DynamicBrokerConfig.class, "PER_BROKER_CONFIGS"))
                .toString());
  }

  private static void compare(ConfigTable table, Map<String, ConfigDef.ConfigKey> kafka) {
    compareNames(table, kafka);
    List<String> differences = new ArrayList<>();
    kafka.forEach(
        (name, key) -> {
          if (name.startsWith("controller.quorum.")
              || name.equals("max.connections.per.ip.overrides")) {
            return; // Addresses: Kafka checks them where they are used.
          }
          for (String sample : SAMPLES) {
            String theirs = accepted(name, key, sample);
            String ours = accepted(table.get(name), sample);
            boolean isWider = WIDER.contains(name) && ours.isEmpty();
            if (theirs.isEmpty() != ours.isEmpty()
                && !isWider
                && !(sample.equals(",") && isThrottle(name))) {
              differences.add(
                  name + "='" + sample + "': Kafka [" + theirs + "], Millrace [" + ours + "]");
            }
          }
        });
    assertThat(differences).isEmpty();
  }

  /// A lone comma is not a list of pairs, but Kafka accepts it.
  private static boolean isThrottle(String name) {
    return name.endsWith(".throttled.replicas");
  }

  private static void compareNames(ConfigTable table, Map<String, ConfigDef.ConfigKey> kafka) {
    Map<String, String> theirs = new TreeMap<>();
    kafka.forEach(
        (name, key) ->
            theirs.put(
                name, key.type + " " + defaultOf(key) + (key.internalConfig ? " internal" : "")));
    Map<String, String> ours = new TreeMap<>();
    for (ConfigDefinition key : table.keys()) {
      if (!key.isOwn() && !key.isDynamicOnly()) {
        String value = key.defaultValue().map(ConfigType::print).orElse("none");
        ours.put(key.name(), key.type() + " " + value + (key.isInternal() ? " internal" : ""));
      }
    }
    assertThat(ours).isEqualTo(theirs);
  }

  private static Object constant(Class<?> owner, String name) throws ReflectiveOperationException {
    Field field = owner.getDeclaredField(name);
    field.setAccessible(true);
    return Objects.requireNonNull(field.get(null));
  }

  private static String defaultOf(ConfigDef.ConfigKey key) {
    if (key.name.equals(WIDER.getLast())) {
      return "10000";
    } else if (OWN_DEFAULTS.containsKey(key.name)) {
      return OWN_DEFAULTS.get(key.name);
    }
    return key.hasDefault() && key.defaultValue != null
        ? ConfigDef.convertToString(key.defaultValue, key.type)
        : "none";
  }

  private static String accepted(String name, ConfigDef.ConfigKey key, String text) {
    try {
      Object value = ConfigDef.parseType(name, text, key.type);
      if (key.validator instanceof ConfigDef.ValidList && value instanceof List<?> elements) {
        value = elements.stream().distinct().toList(); // As Kafka does before it validates.
      }
      if (key.validator != null) {
        key.validator.ensureValid(name, value);
      }
      return "";
    } catch (ConfigException e) {
      if (key.type == ConfigDef.Type.CLASS) {
        return ""; // Kafka looks for the class; we never do.
      }
      return String.valueOf(e.getMessage());
    }
  }

  private static String accepted(ConfigDefinition key, String text) {
    try {
      key.parse(text);
      return "";
    } catch (InvalidConfigException e) {
      return String.valueOf(e.getMessage());
    }
  }
}
