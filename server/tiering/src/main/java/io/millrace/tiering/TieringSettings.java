package io.millrace.tiering;

import io.millrace.host.StoreAddress;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.TopicKeys;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/// What a broker's settings say about its store.
///
/// @param address empty if it has none
/// @param broker its present settings
/// @param cacheBytes the heap for downloads
public record TieringSettings(
    Optional<StoreAddress> address, Supplier<Config> broker, long cacheBytes) {
  /// Whether the cluster is backed up. The directory that a node uses without an address is on the
  /// disk that a backup should outlive.
  public boolean hasBackup() {
    Config config = broker.get();
    return config.isGiven(BrokerKeys.REMOTE_STORAGE_URL) && config.get(BrokerKeys.BACKUP_ENABLE);
  }

  /// Whether a topic with these settings is backed up. A restore aborts the open transactions, so
  /// it needs nothing from their coordinators.
  public boolean backsUp(String topic, Config config) {
    return hasBackup()
        && config.get(TopicKeys.BACKUP_ENABLE)
        && !topic.equals("__transaction_state");
  }

  /// The time from one round of uploads to the next.
  public Duration interval() {
    Duration tiering = broker.get().get(BrokerKeys.REMOTE_LOG_MANAGER_TASK_INTERVAL_MS);
    Duration backup = broker.get().get(BrokerKeys.BACKUP_INTERVAL_MS);
    return hasBackup() && backup.compareTo(tiering) < 0 ? backup : tiering;
  }

  public long historyMs() {
    return broker.get().get(BrokerKeys.BACKUP_HISTORY_MS).toMillis();
  }

  /// The largest size of the parts of an object. Five of them are in memory during an upload.
  public int partBytes() {
    return Math.clamp(cacheBytes / 8, 1, 16 << 20);
  }
}
