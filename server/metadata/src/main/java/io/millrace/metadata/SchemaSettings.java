package io.millrace.metadata;

import io.millrace.metadata.record.ConfigRecord;
import io.millrace.metadata.record.MetadataRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The topic settings of the schema registry and of validation. A broker of an earlier version
/// would ignore them and let any record in, so none is stored until every broker advertises
/// support.
public final class SchemaSettings {
  /// The feature that a node advertises in its registration.
  public static final String FEATURE = "millrace.schemas";

  private SchemaSettings() {}

  /// Whether a topic with these settings of its own belongs to the registry.
  public static boolean isOfRegistry(Map<String, String> settings) {
    return Boolean.parseBoolean(settings.getOrDefault("schema.registry.enable", "").strip());
  }

  /// Returns a broker that would ignore a setting among `records`, if there is one.
  public static Optional<Integer> unsupportingBroker(
      List<MetadataRecord> records, ClusterImage image) {
    if (records.stream().noneMatch(SchemaSettings::isSchemaSetting)) {
      return Optional.empty();
    }
    return image.brokers().values().stream()
        .filter(broker -> !broker.features().isEmpty() && !broker.features().containsKey(FEATURE))
        .map(Broker::id)
        .findFirst();
  }

  private static boolean isSchemaSetting(MetadataRecord record) {
    return record instanceof ConfigRecord setting
        && setting.value() != null
        && (setting.name().endsWith(".schema.validation")
            || setting.name().equals("schema.registry.enable"));
  }
}
