package io.millrace.storage.log;

import io.millrace.host.Deadline;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.producer.ProducerStates;
import io.millrace.storage.segment.AbortedTransaction;
import io.millrace.storage.segment.EndedTransaction;
import io.millrace.storage.segment.LogSlice;
import io.millrace.storage.segment.TimestampAndOffset;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/// The part of a tiered partition that is in the object store, as of one moment. It overlaps the
/// local log, and has only committed records.
///
/// Reads never wait for the store. One that lacks data starts a download and is [Read.Pending].
public interface RemoteLog {
  /// Whether the next round of uploads may end tiering: it is turned off, and no restored record is
  /// left. Reads the topic's settings, so it is not for hot paths.
  boolean isEnding();

  /// The log start offset of the partition.
  long startOffset();

  /// The offset after the last one in the store.
  long endOffset();

  /// The first offset of the transactions that are open at the end; -1 if there is none.
  long openFrom();

  /// The offsets that a leader had lost before their upload.
  default List<OffsetRange> holes() {
    return List.of();
  }

  /// The leader epoch of the record at `offset`, as far as that is known without a download; else
  /// -1.
  int epochAt(long offset);

  /// Reads as [PartitionLog#read] does, but at least one batch. The slice is empty only if no batch
  /// is left below the bound.
  Read<LogSlice> read(long offset, int maxBytes, long bound) throws IOException;

  /// The aborted transactions that end in the store, and may have records in this range.
  Read<List<AbortedTransaction>> abortedTransactions(long from, long bound) throws IOException;

  /// Whether transactions in this range may count as aborted without an abort marker, because of a
  /// restore or of lost records.
  default boolean hasUnmarkedAborts(long from, long bound) {
    return hasUndone(from, bound) || hasSkippedFrom(0);
  }

  /// Whether a restore has aborted a transaction with records in this range.
  boolean hasUndone(long from, long bound);

  /// Whether an operator has given up records at or after this offset.
  boolean hasSkippedFrom(long offset);

  /// The transactions whose markers the store has lost around this offset. Each names a lost offset
  /// for its marker. [#abortedTransactions] has the last word on their outcomes.
  ///
  /// @param local tells which transactions were still open at the end of the store
  Read<List<EndedTransaction>> lostMarkers(long offset, LocalProducers local) throws IOException;

  /// The producers of the local log as of an offset, or as of its start if that is later.
  interface LocalProducers {
    ProducerStates at(long offset) throws IOException;
  }

  /// The first record below `bound` whose timestamp is at or after `timestamp`.
  Read<Optional<TimestampAndOffset>> offsetForTimestamp(long timestamp, long bound)
      throws IOException;

  /// The largest timestamp; -1 if there is none.
  long maxTimestamp();

  /// Estimates the timestamp at `offset` without a download; -1 if there is none.
  long estimateTimestamp(long offset);

  /// The producer snapshot as of the end; empty if there are no producers.
  Read<Optional<ByteBuffer>> producers() throws IOException;

  /// The part that a follower may leave to the store. Of a topic that is not tiered, that is only
  /// what a restore has brought, if the leader has all the rest on disk.
  RemoteLog forFollower(long leaderStart);

  /// The shortest beginning that has the records below `offset`, and the producers as of its end.
  RemoteLog upTo(long offset);

  /// Whether an empty replica should begin at the end, although its leader has earlier records.
  boolean skipsLocalRecords();

  /// Raises the log start offset for all replicas, and returns when this broker's metadata show it.
  ErrorCode deleteBefore(long offset, int leaderEpoch, Deadline deadline)
      throws InterruptedException;
}
