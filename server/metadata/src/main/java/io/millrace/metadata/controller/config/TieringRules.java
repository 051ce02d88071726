package io.millrace.metadata.controller.config;

import io.millrace.metadata.TopicNames;
import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.InvalidConfigException;
import io.millrace.metadata.config.TopicKeys;
import java.util.Collection;

/// Refuses changes of a topic's settings that would lose the records in the store by accident.
final class TieringRules {

  private TieringRules() {}

  /// Throws [InvalidConfigException].
  static void check(
      String topic,
      Config before,
      Config after,
      Archive archive,
      Collection<PartitionArchive> partitions) {
    if (TopicNames.isInternal(topic)
        && after.get(TopicKeys.REMOTE_STORAGE_ENABLE)
        && !before.get(TopicKeys.REMOTE_STORAGE_ENABLE)) {
      throw new InvalidConfigException(
          "remote.storage.enable cannot be true for %s: its coordinator loads it from the disk"
              .formatted(topic));
    }
    boolean isTiered = partitions.stream().anyMatch(PartitionArchive::isTiered);
    if (archive.hasBegun()
        && before.get(TopicKeys.REMOTE_STORAGE_ENABLE)
        && !after.get(TopicKeys.REMOTE_STORAGE_ENABLE)
        && !after.get(TopicKeys.REMOTE_LOG_DELETE_ON_DISABLE)) {
      throw new InvalidConfigException(
          "remote.storage.enable=false deletes the records that are only in the store. To keep them, set remote.log.copy.disable=true instead. To delete them, also set remote.log.delete.on.disable=true");
    }
    if (isTiered && after.get(TopicKeys.CLEANUP_POLICY).contains("compact")) {
      throw new InvalidConfigException(
          "cleanup.policy cannot be compact while records of the topic are read from the store: it is tiered, or still has restored records");
    }
  }
}
