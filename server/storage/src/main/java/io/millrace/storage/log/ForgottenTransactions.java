package io.millrace.storage.log;

import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.producer.ActiveProducer;
import io.millrace.storage.producer.ProducerSnapshot;
import io.millrace.storage.producer.ProducerState;
import io.millrace.storage.producer.ProducerStates;
import io.millrace.storage.segment.AbortedTransaction;
import io.millrace.storage.segment.EndMarker;
import io.millrace.storage.segment.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The transactions that are open at the end of the store, and that the local log does not know. A
/// damaged log has lost their beginnings. It neither lists their aborts, nor holds the last stable
/// offset back for them.
record ForgottenTransactions(
    LogView view, TieredReads reads, LocalLosses losses, RemoteLog.LocalProducers producers) {
  private static final int READ_BYTES = 1 << 20;

  interface LocalLosses {
    List<OffsetRange> read() throws IOException;
  }

  private record Marker(long offset, boolean isCommit) {}

  /// @param marker empty while the transaction is open
  private record Forgotten(ActiveProducer producer, Optional<Marker> marker) {}

  /// Completes the aborted transactions that may have records from `from` up to `bound`. Pending
  /// while a forgotten transaction is open.
  Read<List<AbortedTransaction>> addAborted(List<AbortedTransaction> known, long from, long bound)
      throws IOException {
    long start = view.startOffset();
    RemoteLog remote = from < start ? withOpenBelow(Math.min(start, bound)) : null;
    if (remote == null) {
      return Read.ready(known);
    } else if (remote.endOffset() < start) {
      // The marker may be in between. Newer metadata or the next upload closes the gap.
      return new Read.Pending<>(_ -> {}, null);
    }
    return find(remote, start, bound).then(forgotten -> complete(known, forgotten));
  }

  /// The producers of those without a marker, as the store knows them.
  Read<List<ActiveProducer>> open() throws IOException {
    long start = view.startOffset();
    RemoteLog remote = withOpenBelow(start);
    if (remote == null || remote.endOffset() < start) {
      return Read.ready(List.of());
    }
    return find(remote, start, Long.MAX_VALUE)
        .map(
            all ->
                all.stream()
                    .filter(each -> each.marker.isEmpty())
                    .map(Forgotten::producer)
                    .toList());
  }

  private static Read<List<AbortedTransaction>> complete(
      List<AbortedTransaction> known, List<Forgotten> forgotten) {
    List<AbortedTransaction> all = new ArrayList<>(known);
    for (Forgotten each : forgotten) {
      long id = each.producer.producerId();
      long first = each.producer.transactionStartOffset();
      if (each.marker.isEmpty()) {
        return new Read.Pending<>(
            _ -> {},
            "the transaction of producer %d from offset %d on is still open".formatted(id, first));
      } else if (!each.marker.get().isCommit) {
        long last = each.marker.get().offset;
        // The log lists the transaction too if it has later records of it. A client removes one
        // entry at each marker.
        all.removeIf(listed -> listed.lastOffset() == last);
        all.add(new AbortedTransaction(id, first, last, first));
        all.sort(Comparator.comparingLong(AbortedTransaction::lastOffset));
      }
    }
    return Read.ready(all);
  }

  /// The part in the store, if a transaction from before `offset` is open at its end.
  private @Nullable RemoteLog withOpenBelow(long offset) {
    RemoteLog remote = reads.remote();
    return remote != null && remote.openFrom() >= 0 && remote.openFrom() < offset ? remote : null;
  }

  /// Finds those that begin below `bound`. The local log begins at `start`.
  private Read<List<Forgotten>> find(RemoteLog remote, long start, long bound) throws IOException {
    long below = Math.min(start, bound);
    List<Long> knownStarts = firstOffsetsIn(producers.at(start));
    if (knownStarts.stream().anyMatch(first -> first <= remote.openFrom())) {
      return Read.ready(List.of()); // A log that knows the oldest transaction knows all.
    }
    try {
      return remote.producers().map(stored -> findIn(decode(stored), knownStarts, remote, below));
    } catch (OffsetOutOfRangeException _) {
      // More was uploaded and deleted meanwhile. A reader's own offset is not out of range.
      return new Read.Pending<>(_ -> {}, null);
    }
  }

  private List<Forgotten> findIn(
      ProducerStates stored, List<Long> knownStarts, RemoteLog remote, long below)
      throws IOException {
    List<Forgotten> found = new ArrayList<>();
    for (ActiveProducer each : stored.active()) {
      long first = each.transactionStartOffset();
      if (first >= 0
          && first < below
          && !knownStarts.contains(first)
          && !hasEndedUnmarked(remote, first)) {
        found.add(new Forgotten(each, findMarker(each.producerId(), remote.endOffset())));
      }
    }
    return found;
  }

  /// The store takes a transaction for open whose marker was in a skipped extent. An intact log
  /// knows better.
  private boolean hasEndedUnmarked(RemoteLog remote, long first) throws IOException {
    return remote.hasUndone(first, first + 1)
        || (remote.hasSkippedFrom(first)
            && losses.read().stream().noneMatch(lost -> lost.to() > first));
  }

  private static List<Long> firstOffsetsIn(ProducerStates states) {
    return states.all().stream()
        .map(ProducerState::currentTransactionFirstOffset)
        .filter(first -> first >= 0)
        .toList();
  }

  private static ProducerStates decode(Optional<ByteBuffer> snapshot) throws IOException {
    ProducerStates stored = new ProducerStates(Integer.MAX_VALUE);
    if (snapshot.isPresent() && !ProducerSnapshot.read(snapshot.get().slice(), stored, 0)) {
      throw new IOException("the producer snapshot in the store cannot be read");
    }
    return stored;
  }

  /// The producer's next marker from the offset `from` on.
  private Optional<Marker> findMarker(long producerId, long from) throws IOException {
    long end = view.endOffset();
    for (long offset = from; offset < end; ) {
      ByteBuffer batches;
      try (LogSlice slice = reads.readLocal(offset, READ_BYTES, end)) {
        if (slice.sizeInBytes() == 0) {
          break;
        }
        batches = ByteBuffer.allocate(slice.sizeInBytes());
        slice.file().read(batches, slice.position());
      }
      for (int at = 0; at < batches.limit(); at += (int) BatchHeader.sizeInBytes(batches, at)) {
        offset = BatchHeader.lastOffset(batches, at) + 1;
        EndMarker marker = BatchHeader.isControl(batches, at) ? EndMarker.read(batches, at) : null;
        if (marker != null && marker.producerId() == producerId) {
          return Optional.of(new Marker(BatchHeader.baseOffset(batches, at), marker.isCommit()));
        }
      }
    }
    return Optional.empty();
  }
}
