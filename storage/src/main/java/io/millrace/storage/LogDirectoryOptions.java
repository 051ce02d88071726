package io.millrace.storage;

import java.time.Duration;
import java.util.Optional;

/// How a log directory is opened and maintained.
///
/// @param clusterId the cluster id of the directory. If empty, a new directory gets a random one,
///   and an existing one keeps its own
/// @param checkpointInterval limits the part of each log that is scanned after a crash
/// @param retentionCheckInterval `log.retention.check.interval.ms`
/// @param producerExpiration `producer.id.expiration.ms`
/// @param producerCheckInterval `producer.id.expiration.check.interval.ms`
/// @param maxProducersPerPartition how many idempotent producers a partition remembers. Beyond that
///   it forgets the one that has been silent longest
/// @param space what the directory takes of its disk, and what it leaves free
public record LogDirectoryOptions(
    int nodeId,
    Optional<String> clusterId,
    Duration checkpointInterval,
    Duration retentionCheckInterval,
    Duration producerExpiration,
    Duration producerCheckInterval,
    int maxProducersPerPartition,
    Space space) {

  /// The disk space that a directory takes for its journal, and the reserve that it leaves free.
  ///
  /// @param journalBytes `log.journal.bytes`: the size of the [Journal], 0 for none
  /// @param reserveBytes `disk.reserve.bytes`: the size of the [DiskReserve]; empty for a share of
  ///   the disk
  public record Space(int journalBytes, Optional<Long> reserveBytes) {}

  /// The defaults for a node.
  public static LogDirectoryOptions of(int nodeId, Optional<String> clusterId) {
    return new LogDirectoryOptions(
        nodeId,
        clusterId,
        Duration.ofSeconds(5),
        Duration.ofMinutes(5),
        Duration.ofDays(1),
        Duration.ofMinutes(10),
        10_000,
        new Space(16 << 20, Optional.empty()));
  }

  public LogDirectoryOptions withClusterId(String value) {
    return new LogDirectoryOptions(
        nodeId,
        Optional.of(value),
        checkpointInterval,
        retentionCheckInterval,
        producerExpiration,
        producerCheckInterval,
        maxProducersPerPartition,
        space);
  }

  public LogDirectoryOptions withCheckpointInterval(Duration value) {
    return new LogDirectoryOptions(
        nodeId,
        clusterId,
        value,
        retentionCheckInterval,
        producerExpiration,
        producerCheckInterval,
        maxProducersPerPartition,
        space);
  }

  public LogDirectoryOptions withRetentionCheckInterval(Duration value) {
    return new LogDirectoryOptions(
        nodeId,
        clusterId,
        checkpointInterval,
        value,
        producerExpiration,
        producerCheckInterval,
        maxProducersPerPartition,
        space);
  }

  public LogDirectoryOptions withProducerExpiration(Duration value) {
    return new LogDirectoryOptions(
        nodeId,
        clusterId,
        checkpointInterval,
        retentionCheckInterval,
        value,
        producerCheckInterval,
        maxProducersPerPartition,
        space);
  }

  public LogDirectoryOptions withProducerCheckInterval(Duration value) {
    return new LogDirectoryOptions(
        nodeId,
        clusterId,
        checkpointInterval,
        retentionCheckInterval,
        producerExpiration,
        value,
        maxProducersPerPartition,
        space);
  }

  public LogDirectoryOptions withMaxProducersPerPartition(int value) {
    return new LogDirectoryOptions(
        nodeId,
        clusterId,
        checkpointInterval,
        retentionCheckInterval,
        producerExpiration,
        producerCheckInterval,
        value,
        space);
  }

  public LogDirectoryOptions withJournalBytes(int value) {
    return withSpace(new Space(value, space.reserveBytes()));
  }

  public LogDirectoryOptions withReserveBytes(Optional<Long> value) {
    return withSpace(new Space(space.journalBytes(), value));
  }

  private LogDirectoryOptions withSpace(Space value) {
    return new LogDirectoryOptions(
        nodeId,
        clusterId,
        checkpointInterval,
        retentionCheckInterval,
        producerExpiration,
        producerCheckInterval,
        maxProducersPerPartition,
        value);
  }
}
