package io.millrace.registry.node;

import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.TopicConfigs;
import io.millrace.metadata.config.TopicKeys;
import java.util.Map;
import java.util.Optional;

/// What the broker checks of the records of a topic.
///
/// @param context of the registry, beginning with a dot
record ValidationPolicy(String topic, String context, Part key, Part value) {
  /// How a subject is named.
  enum Strategy {
    TOPIC,
    RECORD,
    TOPIC_RECORD
  }

  /// The checks of keys or of values.
  ///
  /// @param name `key` or `value`
  record Part(String name, boolean checksId, boolean checksPayload, Strategy strategy) {
    private static Part of(String name, String level, boolean checksId, String strategy) {
      return new Part(
          name,
          checksId || !level.equals("none"),
          level.equals("full"),
          strategy.endsWith(".TopicNameStrategy")
              ? Strategy.TOPIC
              : strategy.endsWith(".RecordNameStrategy") ? Strategy.RECORD : Strategy.TOPIC_RECORD);
    }
  }

  /// Empty if the topic's settings ask for no check.
  static Optional<ValidationPolicy> of(String topic, Map<String, String> settings) {
    if (settings.keySet().stream().noneMatch(name -> name.endsWith(".schema.validation"))) {
      return Optional.empty();
    }
    Config config = Config.ofValid(TopicConfigs.table(), settings);
    Part key =
        Part.of(
            "key",
            config.get(TopicKeys.KEY_SCHEMA_VALIDATION),
            config.get(TopicKeys.CONFLUENT_KEY_SCHEMA_VALIDATION),
            config.get(TopicKeys.CONFLUENT_KEY_SUBJECT_NAME_STRATEGY));
    Part value =
        Part.of(
            "value",
            config.get(TopicKeys.VALUE_SCHEMA_VALIDATION),
            config.get(TopicKeys.CONFLUENT_VALUE_SCHEMA_VALIDATION),
            config.get(TopicKeys.CONFLUENT_VALUE_SUBJECT_NAME_STRATEGY));
    String context =
        config
            .get(TopicKeys.CONFLUENT_SCHEMA_VALIDATION_CONTEXT_NAME)
            .replaceAll("^default$|^:?\\.?|:$", "");
    return key.checksId || value.checksId
        ? Optional.of(new ValidationPolicy(topic, "." + context, key, value))
        : Optional.empty();
  }
}
