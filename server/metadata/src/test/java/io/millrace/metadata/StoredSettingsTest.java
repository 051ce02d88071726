package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.ConfigDefinition;
import io.millrace.metadata.config.GroupConfigs;
import io.millrace.metadata.config.GroupKeys;
import io.millrace.metadata.config.TopicConfigs;
import io.millrace.metadata.config.TopicKeys;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Settings that an older version, or a manual edit, put into the metadata.
final class StoredSettingsTest {
  private static final ConfigResource GROUP = new ConfigResource(ConfigResource.Type.GROUP, "g");

  private static ClusterImage with(ConfigResource resource, String name, String value) {
    return ClusterImage.EMPTY.applyAll(1, List.of(resource.toRecord(name, value)));
  }

  private static Config started(String... namesAndValues) {
    TreeMap<String, String> settings = new TreeMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      settings.put(namesAndValues[i], namesAndValues[i + 1]);
    }
    return BrokerConfigs.read(settings);
  }

  @ParameterizedTest
  @CsvSource({
    "log.roll.ms, 0, must be at least 1",
    "log.roll.jitter.ms, -1, must be at least 0",
    "max.connections, 0, nobody could connect",
    "max.connections.per.ip, 0, nobody could connect",
    "listener.name.plaintext.max.connections, 0, nobody could connect",
    "log.segment.bytes, 1, must be at least 1048576",
    "node.id, 7, server.properties",
    "group.consumer.assignment.interval.ms, 20000, must not be greater",
    "log.cleaner.max.compaction.lag.ms, x, is not a whole number",
    "no.such.setting, 1, unknown"
  })
  void whatBrokersCannotUseIsLeftOut(String name, String value, String why) {
    ClusterImage image = with(ConfigResource.ALL_BROKERS, name, value);
    Config started = started("log.roll.hours", "5");
    assertThat(StoredSettings.validationErrors(started, image, ConfigResource.ALL_BROKERS))
        .hasEntrySatisfying(name, violation -> assertThat(violation).contains(why));
    Config effective = SharedSettings.ofAllBrokers(started, image);
    assertThat(effective.given()).isEqualTo(started.given());
    assertThat(TopicConfigs.effective(effective, Map.of()).get(TopicKeys.SEGMENT_MS))
        .isEqualTo(5 * 3_600_000L);
  }

  /// Kafka reads negative times as "never".
  @Test
  void aNegativeTimeIsNone() {
    Config broker = started("log.flush.interval.ms", "-1", "log.retention.ms", "-2");
    Config topic = TopicConfigs.effective(broker, Map.of());
    assertThat(topic.get(TopicKeys.FLUSH_MS)).isEqualTo(Long.MAX_VALUE);
    assertThat(topic.get(TopicKeys.RETENTION_MS)).isEqualTo(-1);
  }

  @Test
  void aGroupKeepsToTheLimitsOfTheBroker() {
    ClusterImage image = with(GROUP, "consumer.session.timeout.ms", "50000");
    assertThat(StoredSettings.validationErrors(started(), image, GROUP)).isEmpty();
    Config narrower = started("group.consumer.max.session.timeout.ms", "45000");
    assertThat(StoredSettings.validationErrors(narrower, image, GROUP))
        .containsEntry(
            "consumer.session.timeout.ms",
            "consumer.session.timeout.ms: '50000' must be at most 45000"
                + " (group.consumer.max.session.timeout.ms)");
    assertThat(
            GroupConfigs.effective(narrower, image.config(GROUP))
                .get(GroupKeys.CONSUMER_SESSION_TIMEOUT_MS))
        .isEqualTo(45_000);
  }

  /// No stored value makes its reader throw. `TopicLogsTest` in module `broker` checks the same for
  /// logs.
  @Test
  void anyValueOfAnySettingCanBeReadForGroups() {
    List<String> values =
        List.of("", " ", "0", "-1", "-2", "x", ",", "2147483647", "9223372036854775807", "1e9");
    for (ConfigDefinition key : BrokerConfigs.table().keys()) {
      for (String value : values) {
        ClusterImage image = with(ConfigResource.ALL_BROKERS, key.name(), value);
        Config broker = SharedSettings.ofAllBrokers(started(), image);
        GroupConfigs.effective(broker, Map.of());
      }
    }
    for (ConfigDefinition key : GroupConfigs.table().keys()) {
      for (String value : values) {
        GroupConfigs.effective(started(), Map.of(key.name(), value));
      }
    }
  }
}
