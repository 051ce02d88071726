package io.millrace.cluster.membership;

import io.millrace.cluster.metadata.QuorumLogs;
import io.millrace.config.BrokerConfig;
import io.millrace.config.StorageConfig;
import io.millrace.connection.ConnectionPool;
import io.millrace.host.Host;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.storage.directory.DataFormat;
import io.millrace.storage.directory.KafkaDirectory;
import io.millrace.storage.directory.LogDirectories;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.directory.StartProbe;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.flush.DirectoryLoad;
import io.millrace.storage.health.LogDirectoryException;
import io.millrace.storage.log.LogDirectoryOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Opens the data directories of a node, unless they show that the node was started with the wrong
/// settings.
public final class DataDirectories {
  private DataDirectories() {}

  /// Throws `IOException` with a one-line message for the operator if a directory cannot be used.
  public static LogDirectories open(
      Host node, BrokerConfig config, ConnectionPool network, NodeResources resources)
      throws IOException, InterruptedException {
    StorageConfig storage = config.storage();
    Duration stallTimeout = config.settings().get(BrokerKeys.DISK_STALL_TIMEOUT_MS);
    Optional<Path> journalRoot =
        Optional.of(config.settings().get(BrokerKeys.LOG_JOURNAL_DIR))
            .filter(name -> !name.isBlank())
            .map(Path::of);
    List<Path> probed =
        Stream.concat(storage.directories().stream(), journalRoot.stream()).toList();
    refuseNested(storage, probed);
    Host host = StartProbe.run(node, storage.metadataDirectory(), probed, stallTimeout);
    DataFormat.checkAll(host.disk(), List.of(storage.metadataDirectory()));
    DataFormat.checkAll(host.disk(), storage.directories());
    KafkaDirectory.refuse(host.disk(), List.of(storage.metadataDirectory()));
    KafkaDirectory.refuse(host.disk(), storage.directories());
    Removal.refuse(host.disk(), storage.metadataDirectory());
    findMetadata(host, config);
    LogDirectoryOptions options =
        LogDirectoryOptions.of(config.node().id(), ClusterIdentity.of(host, config, network))
            .withRetentionCheckInterval(storage.retentionCheckInterval())
            .withProducerExpiration(storage.producerIdExpiration())
            .withProducerCheckInterval(storage.producerIdCheckInterval())
            .withJournalBytes(storage.journalBytes())
            .withJournalRoot(journalRoot)
            .withLoad(
                new DirectoryLoad.Options(
                    config.settings().get(BrokerKeys.LOG_BUSY_BYTES_PER_SECOND),
                    config.settings().get(BrokerKeys.LOG_DIRECT_IO_ENABLE)))
            .withReserveBytes(storage.reserveBytes())
            .withBudgets(resources.ofStorage())
            .withStallTimeout(stallTimeout);
    return LogDirectories.open(host, storage.metadataDirectory(), storage.directories(), options);
  }

  /// A log directory would set aside a folder such as `disk-2` as an unknown partition.
  private static void refuseNested(StorageConfig storage, List<Path> used) throws IOException {
    for (Path directory : storage.directories()) {
      Path outer = directory.toAbsolutePath().normalize();
      for (Path other :
          Stream.concat(used.stream(), Stream.of(storage.metadataDirectory())).toList()) {
        Path inner = other.toAbsolutePath().normalize();
        if (inner.startsWith(outer)
            && LogNames.partition(outer.relativize(inner).getName(0).toString()).isPresent()) {
          throw new LogDirectoryException(
              "%s is inside the log directory %s, which would take it for a partition. Rename it, or choose another place in log.dirs, log.journal.dir or metadata.log.dir"
                  .formatted(other, directory));
        }
      }
    }
  }

  /// Refuses to start with no topics if the directories were reordered or the cluster settings are
  /// missing.
  private static void findMetadata(Host host, BrokerConfig config) throws IOException {
    StorageConfig storage = config.storage();
    if (QuorumLogs.areIn(host, storage.metadataDirectory())) {
      return;
    }
    for (Path other : storage.directories()) {
      if (holdsMetadata(host, config, other)) {
        throw new LogDirectoryException(
            "%s holds the metadata of this node, not %s: name it first in log.dirs, or in metadata.log.dir"
                .formatted(other, storage.metadataDirectory()));
      }
    }
    if (!config.quorum().beginsAlone()) {
      return;
    }
    for (Path directory : storage.directories()) {
      if (LogDirectory.holdsPartitions(host.disk(), directory)) {
        throw new LogDirectoryException(
            "%s holds partitions, but the metadata that they belong to are not here: set controller.quorum.bootstrap.servers as before, or use an empty directory"
                .formatted(directory));
      }
    }
  }

  /// An unreadable directory goes offline when it is opened. Only a node that would start its own
  /// metadata log must stop: it would have no topics, although its metadata may be in that
  /// directory.
  private static boolean holdsMetadata(Host host, BrokerConfig config, Path directory)
      throws IOException {
    try {
      return QuorumLogs.areIn(host, directory);
    } catch (IOException e) {
      if (config.quorum().beginsAlone()) {
        throw e;
      }
      return false;
    }
  }
}
