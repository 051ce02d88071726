package io.millrace.storage.log;

import io.millrace.storage.segment.AbortedTransaction;
import io.millrace.storage.segment.LogSlice;
import io.millrace.storage.segment.TimestampAndOffset;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads a partition across its tiers: from the local log where that has the offset, and from the
/// [RemoteLog] below it. Local segments may be deleted at any moment, but only after the store has
/// their records.
final class TieredReads {
  private final LogView local;
  private final LookUps lookUps;
  private volatile Supplier<@Nullable RemoteLog> source = () -> null;

  TieredReads(LogView local, LookUps lookUps) {
    this.local = local;
    this.lookUps = lookUps;
  }

  void attach(Supplier<@Nullable RemoteLog> remote) {
    source = remote;
  }

  @Nullable RemoteLog remote() {
    return source.get();
  }

  /// See [PartitionLog#read].
  LogSlice read(long offset, int maxBytes, long bound, boolean atLeastOneBatch) throws IOException {
    while (true) {
      long localStart = local.startOffset();
      RemoteLog remote = offset < localStart ? remote() : null;
      boolean isRemote = remote != null && offset >= remote.startOffset();
      if (remote != null && isRemote) {
        LogSlice slice = remote.read(offset, maxBytes, Math.min(bound, localStart));
        if (slice.sizeInBytes() > 0) {
          return atLeastOneBatch || slice.sizeInBytes() <= maxBytes
              ? slice.endingAt(bound)
              : LogSlice.none();
        }
        requireNoGap(remote, Math.min(bound, localStart));
      }
      try {
        return lookUps.read(isRemote ? localStart : offset, maxBytes, bound, atLeastOneBatch);
      } catch (OffsetOutOfRangeException e) {
        if (local.startOffset() == localStart) {
          throw e;
        }
      }
    }
  }

  LogSlice readLocal(long offset, int maxBytes, long bound) throws IOException {
    return lookUps.read(offset, maxBytes, bound, true);
  }

  /// A broker's metadata may be older than its log. Going on at the local start would skip records.
  private static void requireNoGap(RemoteLog remote, long localStart) throws RemoteReadPending {
    if (remote.endOffset() < localStart) {
      throw new RemoteReadPending(_ -> {}, null);
    }
  }

  /// See [PartitionLog#abortedTransactions].
  List<AbortedTransaction> aborted(long from, long bound) throws IOException {
    while (true) {
      long localStart = local.startOffset();
      RemoteLog remote = from < localStart ? remote() : null;
      try {
        if (remote == null) {
          return lookUps.aborted(from, bound);
        }
        List<AbortedTransaction> found = new ArrayList<>(remote.abortedTransactions(from, bound));
        if (remote.openFrom() >= 0 && remote.openFrom() < bound) {
          found.addAll(lookUps.aborted(Math.max(remote.endOffset(), localStart), bound));
        }
        if (local.startOffset() == localStart) {
          return found;
        }
      } catch (OffsetOutOfRangeException e) {
        if (local.startOffset() == localStart) {
          throw e;
        }
      }
    }
  }

  /// See [PartitionLog#offsetForTimestamp].
  Optional<TimestampAndOffset> first(long timestamp, long bound) throws IOException {
    while (true) {
      long localStart = local.startOffset();
      RemoteLog remote = remote();
      if (remote == null) {
        return lookUps.first(timestamp, bound);
      }
      Optional<TimestampAndOffset> found =
          remote.offsetForTimestamp(timestamp, Math.min(bound, localStart));
      if (found.isEmpty()) {
        requireNoGap(remote, Math.min(bound, localStart));
        found = lookUps.first(timestamp, Math.max(localStart, remote.startOffset()), bound);
      }
      if (local.startOffset() == localStart) {
        return found;
      }
    }
  }

  /// See [PartitionLog#offsetOfMaxTimestamp].
  Optional<TimestampAndOffset> max() throws IOException {
    Optional<TimestampAndOffset> found = lookUps.max();
    RemoteLog remote = remote();
    long remoteMax = remote == null ? -1 : remote.maxTimestamp();
    boolean isRemote =
        remoteMax >= Math.max(0, found.map(TimestampAndOffset::timestamp).orElse(0L));
    return isRemote ? first(remoteMax, Long.MAX_VALUE).or(() -> found) : found;
  }
}
