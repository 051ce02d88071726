package io.millrace.broker.replicas;

import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.ConfigDefinition;
import io.millrace.metadata.config.TopicConfigs;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class TopicLogsTest {
  private static final List<String> VALUES =
      List.of("", " ", "0", "-1", "-2", "x", ",", "2147483647", "9223372036854775807", "1e9");

  private static final Config STARTED = BrokerConfigs.read(new TreeMap<>());

  /// An older version or a manual edit may have put anything into the metadata. A log can still be
  /// opened.
  @Test
  void anyValueOfAnySettingCanBeRead() {
    for (ConfigDefinition key : BrokerConfigs.table().keys()) {
      for (String value : VALUES) {
        TreeMap<String, String> ofAllBrokers = new TreeMap<>(Map.of(key.name(), value));
        Config broker = BrokerConfigs.effective(STARTED, ofAllBrokers, new TreeMap<>());
        TopicLogs.logConfig(TopicConfigs.effective(broker, Map.of()));
      }
    }
    for (ConfigDefinition key : TopicConfigs.table().keys()) {
      for (String value : VALUES) {
        TopicLogs.logConfig(TopicConfigs.effective(STARTED, Map.of(key.name(), value)));
      }
    }
  }
}
