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
  Read<LogSlice> read(long offset, int maxBytes, long bound, boolean atLeastOneBatch)
      throws IOException {
    while (true) {
      long localStart = local.startOffset();
      RemoteLog remote = offset < localStart ? remote() : null;
      boolean isRemote = remote != null && offset >= remote.startOffset();
      if (remote != null && isRemote) {
        Read<LogSlice> read = remote.read(offset, maxBytes, Math.min(bound, localStart));
        if (!(read instanceof Read.Ready<LogSlice>(LogSlice slice))) {
          return read;
        } else if (slice.sizeInBytes() > 0) {
          return Read.ready(
              atLeastOneBatch || slice.sizeInBytes() <= maxBytes
                  ? slice.endingAt(bound)
                  : LogSlice.none());
        } else if (hasGap(remote, Math.min(bound, localStart))) {
          return awaitingMetadata();
        }
      }
      try {
        return Read.ready(
            lookUps.read(isRemote ? localStart : offset, maxBytes, bound, atLeastOneBatch));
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

  List<AbortedTransaction> abortedLocal(long from, long bound) throws IOException {
    return lookUps.aborted(from, bound);
  }

  /// A broker's metadata may be older than its log. Going on at the local start would skip records.
  private static boolean hasGap(RemoteLog remote, long localStart) {
    return remote.endOffset() < localStart;
  }

  private static <T> Read<T> awaitingMetadata() {
    return new Read.Pending<>(_ -> {}, null);
  }

  /// See [PartitionLog#abortedTransactions].
  Read<List<AbortedTransaction>> aborted(long from, long bound) throws IOException {
    while (true) {
      long localStart = local.startOffset();
      RemoteLog remote = from < localStart ? remote() : null;
      try {
        if (remote == null) {
          return Read.ready(lookUps.aborted(from, bound));
        }
        Read<List<AbortedTransaction>> read = remote.abortedTransactions(from, bound);
        if (!(read instanceof Read.Ready(List<AbortedTransaction> stored))) {
          return read;
        }
        List<AbortedTransaction> found = new ArrayList<>(stored);
        if (remote.endOffset() < bound || (remote.openFrom() >= 0 && remote.openFrom() < bound)) {
          found.addAll(lookUps.aborted(Math.max(remote.endOffset(), localStart), bound));
        }
        if (local.startOffset() == localStart) {
          return Read.ready(found);
        }
      } catch (OffsetOutOfRangeException e) {
        if (local.startOffset() == localStart) {
          throw e;
        }
      }
    }
  }

  /// See [PartitionLog#offsetForTimestamp].
  Read<Optional<TimestampAndOffset>> first(long timestamp, long bound) throws IOException {
    while (true) {
      long localStart = local.startOffset();
      RemoteLog remote = remote();
      if (remote == null) {
        return Read.ready(lookUps.first(timestamp, bound));
      }
      Read<Optional<TimestampAndOffset>> read =
          remote.offsetForTimestamp(timestamp, Math.min(bound, localStart));
      if (!(read instanceof Read.Ready(Optional<TimestampAndOffset> stored))) {
        return read;
      } else if (stored.isEmpty() && hasGap(remote, Math.min(bound, localStart))) {
        return awaitingMetadata();
      }
      Optional<TimestampAndOffset> found =
          stored.isPresent()
              ? stored
              : lookUps.first(timestamp, Math.max(localStart, remote.startOffset()), bound);
      if (local.startOffset() == localStart) {
        return Read.ready(found);
      }
    }
  }

  /// See [PartitionLog#offsetOfMaxTimestamp].
  Read<Optional<TimestampAndOffset>> max() throws IOException {
    Optional<TimestampAndOffset> found = lookUps.max();
    RemoteLog remote = remote();
    long remoteMax = remote == null ? -1 : remote.maxTimestamp();
    boolean isRemote =
        remoteMax >= Math.max(0, found.map(TimestampAndOffset::timestamp).orElse(0L));
    return isRemote
        ? first(remoteMax, Long.MAX_VALUE).map(stored -> stored.or(() -> found))
        : Read.ready(found);
  }
}
