package io.millrace.metadata.controller.config;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.SchemaSettings;
import io.millrace.metadata.Topic;
import io.millrace.metadata.config.InvalidConfigException;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.protocol.message.ErrorCode;
import java.util.Map;
import java.util.Objects;

/// Protects the topic of the schema registry from every change that would lose schemas. Their IDs
/// would be given again, and stored records would be decoded with the wrong schemas.
///
/// The topic is protected while it has `schema.registry.enable=true`. It is then only compacted, so
/// retention and DeleteRecords do not apply to it.
public final class RegistryRules {
  private static final String POLICY = TopicKeys.CLEANUP_POLICY.name();

  private RegistryRules() {}

  /// Succeeds if a topic may be deleted or purged.
  public static Outcome checkDeletion(ClusterImage image, String topic) {
    return isProtected(image, topic)
        ? Outcome.failed(
            ErrorCode.POLICY_VIOLATION,
            ("Topic '%s' holds the schemas of the registry. Without it, their IDs are given again, and stored records cannot be decoded."
                    + " To delete it anyway, first set %s=false on it")
                .formatted(topic, TopicKeys.SCHEMA_REGISTRY_ENABLE))
        : Outcome.DONE;
  }

  /// Succeeds if a topic with these settings of its own may have this many partitions.
  public static Outcome checkPartitions(String topic, Map<String, String> settings, int count) {
    return count > 1 && SchemaSettings.isOfRegistry(settings)
        ? Outcome.failed(
            ErrorCode.INVALID_PARTITIONS,
            "Topic '%s' cannot have %d partitions with %s=true: the schema registry reads only one"
                .formatted(topic, count, TopicKeys.SCHEMA_REGISTRY_ENABLE))
        : Outcome.DONE;
  }

  /// Checks a change of a topic's own settings. Throws [InvalidConfigException].
  static void check(
      ClusterImage image, String topic, Map<String, String> before, Map<String, String> after) {
    if (!SchemaSettings.isOfRegistry(before)) {
      Outcome outcome =
          checkPartitions(topic, after, image.topic(topic).map(Topic::partitionCount).orElse(1));
      if (!outcome.isDone()) {
        throw new InvalidConfigException(String.valueOf(outcome.message()));
      }
    } else if (!Objects.equals(before.get(POLICY), after.get(POLICY))
        && !after.getOrDefault(POLICY, "").strip().equals("compact")) {
      // AlterConfigs removes all settings that it does not name, the protection among them.
      throw new InvalidConfigException(
          "Topic '%s' holds the schemas of the registry, and must keep %s=compact. To change that anyway, first set only %s=false on it"
              .formatted(topic, POLICY, TopicKeys.SCHEMA_REGISTRY_ENABLE));
    }
  }

  private static boolean isProtected(ClusterImage image, String topic) {
    return SchemaSettings.isOfRegistry(image.config(ConfigResource.topic(topic)));
  }
}
