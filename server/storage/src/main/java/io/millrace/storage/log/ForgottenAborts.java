package io.millrace.storage.log;

import io.millrace.storage.file.BatchHeader;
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

/// Finds the aborted transactions that neither tier lists. A damaged log may have lost the
/// beginning of a transaction, which the store has, while the marker is not uploaded yet.
record ForgottenAborts(LogView view, TieredReads reads, RemoteLog.LocalProducers producers) {
  private static final int READ_BYTES = 1 << 20;

  private record Marker(long offset, boolean isCommit) {}

  /// Completes the aborted transactions that may have records from `from` up to `bound`. Pending
  /// while a forgotten transaction is open.
  Read<List<AbortedTransaction>> addTo(List<AbortedTransaction> known, long from, long bound)
      throws IOException {
    long start = view.startOffset();
    RemoteLog remote = from < start ? reads.remote() : null;
    long below = Math.min(start, bound);
    if (remote == null
        || remote.endOffset() < start
        || remote.openFrom() < 0
        || remote.openFrom() >= below) {
      return Read.ready(known);
    }
    try {
      return remote.producers().then(snapshot -> complete(known, decode(snapshot), remote, below));
    } catch (OffsetOutOfRangeException _) {
      // More was uploaded and deleted meanwhile. The reader's own offset is not out of range.
      return new Read.Pending<>(_ -> {}, null);
    }
  }

  private static ProducerStates decode(Optional<ByteBuffer> snapshot) throws IOException {
    ProducerStates stored = new ProducerStates(Integer.MAX_VALUE);
    if (snapshot.isPresent() && !ProducerSnapshot.read(snapshot.get().slice(), stored, 0)) {
      throw new IOException("the producer snapshot in the store cannot be read");
    }
    return stored;
  }

  private Read<List<AbortedTransaction>> complete(
      List<AbortedTransaction> known, ProducerStates stored, RemoteLog remote, long below)
      throws IOException {
    List<AbortedTransaction> all = new ArrayList<>(known);
    ProducerStates local = producers.at(view.startOffset());
    for (ProducerState producer : stored.all()) {
      long id = producer.producerId();
      long first = producer.currentTransactionFirstOffset();
      if (first < 0
          || first >= below
          || isOpenFrom(local.get(id), first)
          || AbortedTransaction.anyContains(known, id, first)
          || remote.hasUnmarkedAborts(first, first + 1)) {
        continue;
      }
      Optional<Marker> marker = findMarker(id, remote.endOffset());
      if (marker.isEmpty()) {
        // The last stable offset does not hold these records back.
        return new Read.Pending<>(
            _ -> {},
            "the transaction of producer %d from offset %d on is still open".formatted(id, first));
      } else if (!marker.get().isCommit()) {
        replace(all, new AbortedTransaction(id, first, marker.get().offset(), first));
      }
    }
    all.sort(Comparator.comparingLong(AbortedTransaction::lastOffset));
    return Read.ready(all);
  }

  /// The log lists the transaction too if it has later records of it. A client removes one entry at
  /// each marker.
  private static void replace(List<AbortedTransaction> all, AbortedTransaction found) {
    all.removeIf(each -> each.lastOffset() == found.lastOffset());
    all.add(found);
  }

  private static boolean isOpenFrom(@Nullable ProducerState producer, long first) {
    return producer != null && producer.currentTransactionFirstOffset() == first;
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
