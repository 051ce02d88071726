package io.millrace.replication;

import io.millrace.protocol.RecordData;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.storage.checkpoint.PurgedOffset;
import io.millrace.storage.file.Durability;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.segment.AbortedTransaction;
import io.millrace.storage.segment.EpochEndOffset;
import java.util.List;
import java.util.Optional;

/// The result of a fetch for one partition. It owns its records until [#release], or until they are
/// in a response.
///
/// @param isCut whether a size limit excluded further records, so that the client gains nothing by
///   waiting
/// @param aborted the aborted transactions that may have records in this result, for a reader of
///   committed records
/// @param preferredReadReplica the broker from which the consumer should continue reading
///   (KIP-392), -1 for this one
public record FetchedPartition(
    PartitionKey key,
    ErrorCode error,
    Offsets offsets,
    Optional<EpochEndOffset> divergingEpoch,
    RecordData records,
    boolean isCut,
    List<AbortedTransaction> aborted,
    int preferredReadReplica) {
  static final int NO_REPLICA = -1;

  /// The offsets of a partition that are reported to a client. They are -1 if an error leaves them
  /// unknown.
  ///
  /// @param lost for a follower, see [LeaderGaps#lostOffset] and [LeaderGaps#lostBeforeStart];
  ///   otherwise -1
  /// @param purged for a follower that fetches below it, the log's [PurgedOffset]; otherwise -1
  /// @param gaps for a lagging follower, the lost offsets among the records
  /// @param needsFlush for a follower, whether the leader's log is in mode `fsync`
  /// @param producers for a follower below the log start offset, see [EarlierProducers]
  public record Offsets(
      long highWatermark,
      long lastStable,
      long logStart,
      long lost,
      long purged,
      List<OffsetRange> gaps,
      boolean needsFlush,
      String producers) {
    static final Offsets UNKNOWN = new Offsets(-1, -1, -1);

    public Offsets(long highWatermark, long lastStable, long logStart) {
      this(highWatermark, lastStable, logStart, -1, -1, List.of(), false, "");
    }

    Offsets withLost(long offset) {
      return offset == lost
          ? this
          : new Offsets(
              highWatermark, lastStable, logStart, offset, purged, gaps, needsFlush, producers);
    }

    Offsets withPurged(long offset) {
      return offset == purged
          ? this
          : new Offsets(
              highWatermark, lastStable, logStart, lost, offset, gaps, needsFlush, producers);
    }

    Offsets withGaps(List<OffsetRange> ranges) {
      return ranges.equals(gaps)
          ? this
          : new Offsets(
              highWatermark, lastStable, logStart, lost, purged, ranges, needsFlush, producers);
    }

    /// Returns the current offsets of a partition, as this object if they are the same. The last
    /// stable offset is read first, so that it is never above the high watermark. A replica is told
    /// where the local log starts.
    Offsets refreshed(HostedPartition partition, boolean isForReplica) {
      long stable = partition.lastStableOffset();
      long committed = partition.highWatermark();
      PartitionLog log = partition.log();
      long start = isForReplica ? log.logStartOffset() : log.firstOffset();
      boolean flushes = isForReplica && log.config().flushing().durability() == Durability.FSYNC;
      return committed == highWatermark
              && stable == lastStable
              && start == logStart
              && flushes == needsFlush
          ? withLost(-1).withPurged(-1).withGaps(List.of())
          : new Offsets(committed, stable, start, -1, -1, List.of(), flushes, "");
    }
  }

  /// The result for a partition that cannot be read.
  public static FetchedPartition failed(PartitionKey key, ErrorCode error) {
    return failed(key, error, -1);
  }

  /// The result for a replica, which needs to know the log start offset.
  static FetchedPartition failed(PartitionKey key, ErrorCode error, long logStartOffset) {
    return new FetchedPartition(
        key,
        error,
        new Offsets(-1, -1, logStartOffset),
        Optional.empty(),
        RecordData.EMPTY,
        false,
        List.of(),
        NO_REPLICA);
  }

  /// The result for a consumer that should read from another broker.
  static FetchedPartition elsewhere(PartitionKey key, HostedPartition partition, int brokerId) {
    return empty(key, Offsets.UNKNOWN.refreshed(partition, false), brokerId);
  }

  static FetchedPartition empty(PartitionKey key, Offsets offsets, int preferredReadReplica) {
    return new FetchedPartition(
        key,
        ErrorCode.NONE,
        offsets,
        Optional.empty(),
        RecordData.EMPTY,
        false,
        List.of(),
        preferredReadReplica);
  }

  /// Adds what a follower needs to restart its log.
  FetchedPartition withStart(long lost, String producers) {
    return new FetchedPartition(
        key,
        error,
        new Offsets(-1, -1, offsets.logStart, lost, -1, List.of(), false, producers),
        divergingEpoch,
        records,
        isCut,
        aborted,
        preferredReadReplica);
  }

  /// Whether the result is sent immediately: an error, a divergence, or a preferred read replica.
  boolean isUrgent() {
    return error != ErrorCode.NONE
        || divergingEpoch.isPresent()
        || preferredReadReplica != NO_REPLICA;
  }

  /// Closes the records of a result that is not sent.
  void release() {
    records.close();
  }
}
