package io.millrace.metadata.controller.config;

import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.ConfigKey;
import io.millrace.metadata.config.InvalidConfigException;
import io.millrace.metadata.config.TopicKeys;
import java.util.Collection;

/// Refuses changes of a topic's settings that would lose the records in the store by accident.
final class TieringRules {
  private static final long AS_TOTAL = -2;

  private TieringRules() {}

  /// Throws [InvalidConfigException].
  static void check(Config before, Config after, Collection<PartitionArchive> partitions) {
    boolean isTiered = partitions.stream().anyMatch(PartitionArchive::isTiered);
    if (isTiered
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
    if (after.get(TopicKeys.REMOTE_LOG_COPY_DISABLE)
        && !before.given().equals(after.given())
        && (differs(after, TopicKeys.LOCAL_RETENTION_MS, TopicKeys.RETENTION_MS)
            || differs(after, TopicKeys.LOCAL_RETENTION_BYTES, TopicKeys.RETENTION_BYTES))) {
      throw new InvalidConfigException(
          "with remote.log.copy.disable=true all new records stay on local disks: set local.retention.ms and local.retention.bytes to -2");
    }
  }

  private static boolean differs(Config config, ConfigKey<Long> local, ConfigKey<Long> total) {
    return config.get(local) != AS_TOTAL && !config.get(local).equals(config.get(total));
  }
}
