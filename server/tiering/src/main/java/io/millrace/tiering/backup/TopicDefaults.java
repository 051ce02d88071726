package io.millrace.tiering.backup;

import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.ConfigKey;
import io.millrace.metadata.config.TopicConfigs;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.metadata.record.ArchiveRecord;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The defaults of the topic settings that delete records. They may come from `server.properties`,
/// which a backup lacks, so the catalog has a copy.
public final class TopicDefaults {
  private static final ConfigKey<?> POLICY = TopicKeys.CLEANUP_POLICY;
  private static final List<ConfigKey<?>> KEYS =
      List.of(POLICY, TopicKeys.RETENTION_MS, TopicKeys.RETENTION_BYTES);

  private TopicDefaults() {}

  /// The defaults of a broker with these settings.
  static List<ArchiveRecord.TopicDefault> of(Config broker) {
    Config topic = TopicConfigs.effective(broker, Map.of());
    return KEYS.stream()
        .map(
            key ->
                ArchiveRecord.TopicDefault.builder()
                    .name(key.name())
                    .value(topic.findText(key.name()).orElseThrow().strip())
                    .build())
        .toList();
  }

  /// The old defaults that a restored topic has to keep, because the new ones could delete records
  /// that the old cluster would have kept.
  ///
  /// @param own the settings of the topic
  public static SortedMap<String, String> toKeep(
      List<ArchiveRecord.TopicDefault> old, Map<String, String> own, Config newBroker) {
    Map<String, String> all = new TreeMap<>();
    old.forEach(each -> all.put(each.name(), each.value()));
    all.putAll(own);
    Config before = TopicConfigs.effective(newBroker, all);
    Config after = TopicConfigs.effective(newBroker, own);
    SortedMap<String, String> kept = new TreeMap<>();
    if (!before.get(TopicKeys.CLEANUP_POLICY).equals(after.get(TopicKeys.CLEANUP_POLICY))) {
      kept.put(POLICY.name(), String.join(",", before.get(TopicKeys.CLEANUP_POLICY)));
    }
    for (ConfigKey<Long> key : List.of(TopicKeys.RETENTION_MS, TopicKeys.RETENTION_BYTES)) {
      if (after.get(key) >= 0 && (before.get(key) < 0 || before.get(key) > after.get(key))) {
        kept.put(key.name(), Long.toString(before.get(key)));
      }
    }
    return kept;
  }
}
