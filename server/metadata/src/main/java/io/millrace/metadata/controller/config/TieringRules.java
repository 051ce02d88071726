package io.millrace.metadata.controller.config;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.TopicNames;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.InvalidConfigException;
import io.millrace.metadata.config.TopicConfigs;
import io.millrace.metadata.config.TopicKeys;
import java.util.List;
import java.util.SortedMap;

/// Refuses changes of settings that would lose the records in the store by accident.
final class TieringRules {

  private TieringRules() {}

  /// Checks a change of a topic's own settings. Throws [InvalidConfigException].
  static void check(ClusterImage image, String topic, Config before, Config after) {
    if (TopicNames.isInternal(topic)
        && after.get(TopicKeys.REMOTE_STORAGE_ENABLE)
        && !before.get(TopicKeys.REMOTE_STORAGE_ENABLE)) {
      throw new InvalidConfigException(
          "remote.storage.enable cannot be true for %s: its coordinator loads it from the disk"
              .formatted(topic));
    }
    if (image.archive().hasBegun()
        && before.get(TopicKeys.REMOTE_STORAGE_ENABLE)
        && !after.get(TopicKeys.REMOTE_STORAGE_ENABLE)
        && !after.get(TopicKeys.REMOTE_LOG_DELETE_ON_DISABLE)) {
      throw new InvalidConfigException(
          "remote.storage.enable=false deletes the records that are only in the store. To keep them, set remote.log.copy.disable=true instead. To delete them, also set remote.log.delete.on.disable=true");
    }
    if (isCompacting(after) && !isCompacting(before) && isReadFromStore(image, topic)) {
      throw new InvalidConfigException(
          "cleanup.policy cannot be compact while records of the topic are read from the store: it is tiered, or still has restored records");
    }
  }

  /// Checks a change of a broker's settings, which are the defaults of topics. Throws
  /// [InvalidConfigException].
  static void checkDefaults(ClusterImage image, Config before, Config after) {
    List<String> policy = after.get(BrokerKeys.LOG_CLEANUP_POLICY);
    if (!policy.contains("compact") || policy.equals(before.get(BrokerKeys.LOG_CLEANUP_POLICY))) {
      return;
    }
    for (String topic : image.topics().names()) {
      SortedMap<String, String> own = image.config(ConfigResource.topic(topic));
      if (!own.containsKey(TopicKeys.CLEANUP_POLICY.name())
          && (TopicConfigs.effective(after, own).get(TopicKeys.REMOTE_STORAGE_ENABLE)
              || isReadFromStore(image, topic))) {
        throw new InvalidConfigException(
            "log.cleanup.policy=%s would apply to topic '%s', whose records are read from the store and cannot be compacted. Set cleanup.policy=delete on such topics first"
                .formatted(String.join(",", policy), topic));
      }
    }
  }

  private static boolean isCompacting(Config topic) {
    return topic.get(TopicKeys.CLEANUP_POLICY).contains("compact");
  }

  private static boolean isReadFromStore(ClusterImage image, String topic) {
    return image.topic(topic).stream()
        .flatMap(each -> image.archive().of(each.id()).values().stream())
        .anyMatch(PartitionArchive::isTiered);
  }
}
