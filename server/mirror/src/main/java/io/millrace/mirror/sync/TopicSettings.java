package io.millrace.mirror.sync;

import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.TopicConfigs;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.metadata.record.MirroredTopicRecord.CopiedSetting;
import io.millrace.mirror.state.Patterns;
import io.millrace.mirror.state.Refusal;
import io.millrace.protocol.message.DescribeConfigsResponse.DescribeConfigsResourceResult;
import io.millrace.protocol.message.MetadataResponse.MetadataResponseTopic;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Decides which settings of a source's topic are copied.
///
/// @param broker the settings of this cluster's brokers
public record TopicSettings(Config broker) {
  private static final byte SET_ON_TOPIC = 1;

  /// These describe the source's machines, and not its records.
  private static final List<String> LOCAL =
      List.of(
          "min.insync.replicas",
          "*.replication.throttled.replicas",
          "remote.*",
          "table.*",
          "local.retention.*",
          "confluent.placement.*",
          "confluent.tier.*");

  /// These are copied even if they are only the source's defaults. Ours might delete or refuse
  /// records.
  private static final List<String> VITAL =
      List.of(
          "cleanup.policy",
          "retention.ms",
          "retention.bytes",
          "delete.retention.ms",
          "min.compaction.lag.ms",
          "max.compaction.lag.ms",
          "max.message.bytes",
          "message.timestamp.before.max.ms",
          "message.timestamp.after.max.ms",
          "message.timestamp.type",
          "compression.type");

  /// Returns the settings to copy, and adds a note for the others. Refuses a topic whose records
  /// would not be kept as at the source.
  List<CopiedSetting> select(
      MetadataResponseTopic topic,
      List<DescribeConfigsResourceResult> described,
      List<String> notes)
      throws Refusal {
    Config defaults = TopicConfigs.effective(broker, Map.of());
    SortedMap<String, String> copied = new TreeMap<>();
    SortedSet<String> left = new TreeSet<>();
    for (DescribeConfigsResourceResult setting : described) {
      String name = setting.name();
      String value = setting.value();
      boolean isVital = VITAL.contains(name);
      if (value != null
          && (setting.configSource() == SET_ON_TOPIC
              || (isVital && !defaults.findText(name).equals(Optional.of(value))))) {
        if (!Patterns.anyMatches(LOCAL, name)
            && Config.ofValid(TopicConfigs.table(), Map.of(name, value)).isGiven(name)) {
          copied.put(name, value);
        } else if (isVital) {
          throw new Refusal("this cluster does not accept %s=%s", name, value);
        } else {
          left.add(name + "=" + value);
        }
      }
    }
    if (broker.get(BrokerKeys.SCHEMA_REGISTRY_TOPIC).equals(topic.name())
        && topic.partitions().size() == 1
        && "compact".equals(copied.get("cleanup.policy"))) {
      copied.put(TopicKeys.SCHEMA_REGISTRY_ENABLE.name(), "true");
    }
    if (!left.isEmpty()) {
      notes.add("Topic '%s' is copied without %s".formatted(topic.name(), String.join(", ", left)));
    }
    return copied.entrySet().stream()
        .map(each -> CopiedSetting.builder().name(each.getKey()).value(each.getValue()).build())
        .toList();
  }

  /// The settings of a topic that have to follow the source once it becomes a mirror.
  public static List<CopiedSetting> followedOf(Map<String, String> settings) {
    return settings.entrySet().stream()
        .filter(each -> !Patterns.anyMatches(LOCAL, each.getKey()))
        .map(each -> CopiedSetting.builder().name(each.getKey()).value(each.getValue()).build())
        .toList();
  }
}
