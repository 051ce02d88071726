package io.millrace.metadata.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The generated keys and tables.

class ConfigKeyTest {
  @Test
  void aSettingHasAnEffectIfCodeReadsItOrItGivesTheDefaultOfOneThatHas() {
    assertThat(Tables.TOPIC.get("retention.ms").hasEffect()).isTrue();
    assertThat(Tables.BROKER.get("log.retention.hours").hasEffect()).isTrue();
    assertThat(Tables.BROKER.get("num.io.threads").hasEffect()).isFalse();
    assertThat(Tables.BROKER.get("log.preallocate").hasEffect()).isFalse();
  }

  @Test
  void relatedSettingsExist() {
    for (ConfigTable table : List.of(Tables.BROKER, Tables.TOPIC, Tables.GROUP)) {
      for (ConfigDefinition definition : table.keys()) {
        definition.synonyms().forEach(each -> BrokerConfigs.table().get(each.name()));
        definition.related().lowest().ifPresent(BrokerConfigs.table()::get);
        definition.related().highest().ifPresent(BrokerConfigs.table()::get);
      }
    }
  }

  @Test
  void aTimeIsADurationThatCanBeWaitedFor() {
    Config config =
        BrokerConfigs.read(
            Map.of(
                "replica.lag.time.max.ms", "9223372036854775807",
                "broker.session.timeout.ms", "-1",
                "leader.imbalance.check.interval.seconds", "90",
                "offsets.retention.minutes", "3"));
    assertThat(config.get(BrokerKeys.REPLICA_LAG_TIME_MAX_MS)).isEqualTo(Config.FOREVER);
    assertThat(config.get(BrokerKeys.BROKER_SESSION_TIMEOUT_MS)).isEqualTo(Duration.ZERO);
    assertThat(config.get(BrokerKeys.LEADER_IMBALANCE_CHECK_INTERVAL_SECONDS))
        .isEqualTo(Duration.ofSeconds(90));
    assertThat(config.get(BrokerKeys.OFFSETS_RETENTION_MINUTES)).isEqualTo(Duration.ofMinutes(3));
  }

  @Test
  void aSettingWithoutValueIsAnEmptyListOrIsNotThere() {
    Config config = BrokerConfigs.read(Map.of());
    assertThat(config.get(BrokerKeys.ADVERTISED_LISTENERS)).isEmpty();
    assertThat(config.find(BrokerKeys.BROKER_RACK)).isEmpty();
  }
}
