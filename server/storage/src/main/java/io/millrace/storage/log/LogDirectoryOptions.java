package io.millrace.storage.log;

import io.millrace.host.Disk;
import io.millrace.storage.file.OpenFiles;
import io.millrace.storage.file.WriteBuffers;
import io.millrace.storage.flush.DirectoryLoad;
import io.millrace.storage.flush.Journal;
import io.millrace.storage.flush.JournalPlace;
import io.millrace.storage.health.DiskReserve;
import io.millrace.storage.health.WrittenBytes;
import io.millrace.storage.producer.ProducerBudget;
import io.millrace.storage.segment.SegmentBudget;
import java.io.IOException;
import java.nio.file.Path;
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
/// @param limits the bounds on memory, descriptors and the duration of a disk call
/// @param space the journal, the disk reserve, and the way of writing under load
public record LogDirectoryOptions(
    int nodeId,
    Optional<String> clusterId,
    Duration checkpointInterval,
    Duration retentionCheckInterval,
    Duration producerExpiration,
    Duration producerCheckInterval,
    Limits limits,
    Space space) {

  /// How a directory uses its disk.
  ///
  /// @param journalBytes `log.journal.bytes`: the size of the [Journal], 0 for none, or [#BY_DISK]
  /// @param reserveBytes `disk.reserve.bytes`: the size of the [DiskReserve]; empty for a share of
  ///   the disk
  /// @param journalRoot `log.journal.dir`; empty if the journal is in the log directory
  public record Space(
      int journalBytes,
      Optional<Long> reserveBytes,
      Optional<Path> journalRoot,
      DirectoryLoad.Options load) {
    /// The value of `journalBytes` for a share of the disk.
    public static final int BY_DISK = -1;

    private static final int MIN_JOURNAL_BYTES = 16 << 20;

    /// Half of this is replayed after a crash at worst, which takes about two seconds.
    private static final int MAX_JOURNAL_BYTES = 512 << 20;

    /// Returns the maximum size of the journal of a directory.
    public int journalBytesOn(Disk disk, JournalPlace place) {
      try {
        return journalBytes != BY_DISK
            ? journalBytes
            : Math.clamp(
                disk.space(place.directory()).totalBytes() / (place.isApart() ? 16 : 64),
                MIN_JOURNAL_BYTES,
                MAX_JOURNAL_BYTES);
      } catch (IOException e) {
        return MIN_JOURNAL_BYTES; // if the disk has failed, the first write detects it
      }
    }
  }

  /// The limits on a directory's resources and waiting times.
  ///
  /// @param producersPerPartition how many idempotent producers a partition remembers. Beyond that
  ///   it evicts the one that has been idle longest
  /// @param budgets empty for default budgets, which are created when a directory is opened
  /// @param stallTimeout `disk.stall.timeout.ms`
  public record Limits(
      int producersPerPartition, Optional<Budgets> budgets, Duration stallTimeout) {}

  /// The budgets that all directories of a node share.
  public record Budgets(
      ProducerBudget producers,
      SegmentBudget segments,
      OpenFiles openFiles,
      WriteBuffers writeBuffers,
      WrittenBytes writtenBytes) {
    public Budgets(
        ProducerBudget producers,
        SegmentBudget segments,
        OpenFiles openFiles,
        WriteBuffers writeBuffers) {
      this(producers, segments, openFiles, writeBuffers, new WrittenBytes());
    }
  }

  /// The defaults for a node.
  public static LogDirectoryOptions of(int nodeId, Optional<String> clusterId) {
    return new LogDirectoryOptions(
        nodeId,
        clusterId,
        Duration.ofSeconds(5),
        Duration.ofMinutes(5),
        Duration.ofDays(1),
        Duration.ofMinutes(10),
        new Limits(10_000, Optional.empty(), Duration.ofSeconds(5)),
        new Space(16 << 20, Optional.empty(), Optional.empty(), DirectoryLoad.Options.DEFAULT));
  }

  public LogDirectoryOptions withClusterId(String value) {
    return new LogDirectoryOptions(
        nodeId,
        Optional.of(value),
        checkpointInterval,
        retentionCheckInterval,
        producerExpiration,
        producerCheckInterval,
        limits,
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
        limits,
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
        limits,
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
        limits,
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
        limits,
        space);
  }

  public LogDirectoryOptions withMaxProducersPerPartition(int value) {
    return withLimits(new Limits(value, limits.budgets(), limits.stallTimeout()));
  }

  /// Sets the budgets that all directories of the node share.
  public LogDirectoryOptions withBudgets(
      ProducerBudget producers, SegmentBudget segments, OpenFiles openFiles) {
    return withBudgets(new Budgets(producers, segments, openFiles, new WriteBuffers(16 << 20)));
  }

  public LogDirectoryOptions withBudgets(Budgets budgets) {
    return withLimits(
        new Limits(limits.producersPerPartition(), Optional.of(budgets), limits.stallTimeout()));
  }

  /// Returns these options, with default budgets if they have none.
  public LogDirectoryOptions withBudgets() {
    return limits.budgets().isPresent()
        ? this
        : withBudgets(
            new ProducerBudget(64 << 20), new SegmentBudget(64 << 20), new OpenFiles(() -> 1024));
  }

  /// Only after [#withBudgets()].
  public Budgets budgets() {
    return limits.budgets().orElseThrow();
  }

  public LogDirectoryOptions withStallTimeout(Duration value) {
    return withLimits(new Limits(limits.producersPerPartition(), limits.budgets(), value));
  }

  /// The maximum number of producers per partition. No single log may exceed the budget of the
  /// node, which is enforced only between logs that are loaded.
  public int maxProducersPerPartition() {
    int budget =
        limits.budgets().map(shared -> shared.producers().maxEntries()).orElse(Integer.MAX_VALUE);
    return Math.min(limits.producersPerPartition(), budget);
  }

  private LogDirectoryOptions withLimits(Limits value) {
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
    return withSpace(new Space(value, space.reserveBytes(), space.journalRoot(), space.load()));
  }

  public LogDirectoryOptions withReserveBytes(Optional<Long> value) {
    return withSpace(new Space(space.journalBytes(), value, space.journalRoot(), space.load()));
  }

  public LogDirectoryOptions withJournalRoot(Optional<Path> value) {
    return withSpace(new Space(space.journalBytes(), space.reserveBytes(), value, space.load()));
  }

  public LogDirectoryOptions withLoad(DirectoryLoad.Options value) {
    return withSpace(
        new Space(space.journalBytes(), space.reserveBytes(), space.journalRoot(), value));
  }

  private LogDirectoryOptions withSpace(Space value) {
    return new LogDirectoryOptions(
        nodeId,
        clusterId,
        checkpointInterval,
        retentionCheckInterval,
        producerExpiration,
        producerCheckInterval,
        limits,
        value);
  }
}
