package io.millrace.config;

import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.ConfigKey;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The data directories and the settings of their background jobs. Per-log settings come from their
/// topics.
///
/// @param directories `log.dirs`, or else `log.dir`: the directories of the partitions
/// @param metadataDirectory `metadata.log.dir`, or else the first of the others
/// @param retentionCheckInterval `log.retention.check.interval.ms`
/// @param producerIdExpiration `producer.id.expiration.ms`
/// @param producerIdCheckInterval `producer.id.expiration.check.interval.ms`
/// @param journalBytes `log.journal.bytes`, in each directory
/// @param reserveBytes `disk.reserve.bytes`, on the disk of each directory
/// @param metadataSnapshotBytes `metadata.log.max.record.bytes.between.snapshots`
public record StorageConfig(
    List<Path> directories,
    Path metadataDirectory,
    Duration retentionCheckInterval,
    Duration producerIdExpiration,
    Duration producerIdCheckInterval,
    int journalBytes,
    Optional<Long> reserveBytes,
    long metadataSnapshotBytes) {

  static StorageConfig of(ServerProperties properties) {
    Config config = properties.config();
    List<Path> directories = directories(properties);
    Optional<String> metadata = config.find(BrokerKeys.METADATA_LOG_DIR);
    return new StorageConfig(
        directories,
        metadata.isPresent()
            ? path(properties, BrokerKeys.METADATA_LOG_DIR, metadata.get())
            : directories.getFirst(),
        config.get(BrokerKeys.LOG_RETENTION_CHECK_INTERVAL_MS),
        config.get(BrokerKeys.PRODUCER_ID_EXPIRATION_MS),
        config.get(BrokerKeys.PRODUCER_ID_EXPIRATION_CHECK_INTERVAL_MS),
        config.get(BrokerKeys.LOG_JOURNAL_BYTES),
        config.find(BrokerKeys.DISK_RESERVE_BYTES),
        config.get(BrokerKeys.METADATA_LOG_MAX_RECORD_BYTES_BETWEEN_SNAPSHOTS));
  }

  private static List<Path> directories(ServerProperties properties) {
    ConfigKey<List<String>> setting =
        properties.isSet(BrokerKeys.LOG_DIRS) ? BrokerKeys.LOG_DIRS : BrokerKeys.LOG_DIR;
    List<Path> directories = new ArrayList<>();
    for (String each : properties.config().get(setting)) {
      directories.add(path(properties, setting, each));
    }
    return List.copyOf(directories);
  }

  private static Path path(ServerProperties properties, ConfigKey<?> setting, String given) {
    try {
      return Path.of(given).toAbsolutePath().normalize();
    } catch (InvalidPathException e) {
      throw properties.invalidValue(setting, "is not a path: " + e.getReason());
    }
  }
}
