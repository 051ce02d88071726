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

/// Finds the aborted transactions that neither tier lists. A damaged log may have lost the
/// beginning of a transaction, which the store has, while the marker is not uploaded yet.
record ForgottenAborts(LogView view, TieredReads reads, RemoteLog.LocalProducers producers) {
  private static final int READ_BYTES = 1 << 20;

  /// Completes the aborted transactions that may have records from `from` up to `bound`.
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
    return remote
        .producers()
        .map(
            snapshot -> {
              ProducerStates stored = new ProducerStates(Integer.MAX_VALUE);
              var _ = snapshot.map(bytes -> ProducerSnapshot.read(bytes.slice(), stored, 0));
              return complete(known, stored, remote, below);
            });
  }

  private List<AbortedTransaction> complete(
      List<AbortedTransaction> known, ProducerStates stored, RemoteLog remote, long below)
      throws IOException {
    List<AbortedTransaction> all = new ArrayList<>(known);
    for (ProducerState producer : stored.all()) {
      long id = producer.producerId();
      long first = producer.currentTransactionFirstOffset();
      if (first >= 0
          && first < below
          && !AbortedTransaction.anyContains(known, id, first)
          && !remote.hasUnmarkedAborts(first, first + 1)
          && !isKnownLocally(id, first)) {
        findAbort(id, first, remote.endOffset()).ifPresent(found -> replace(all, found));
      }
    }
    all.sort(Comparator.comparingLong(AbortedTransaction::lastOffset));
    return all;
  }

  /// The log lists the transaction too if it has later records of it. A client removes one entry at
  /// each marker.
  private static void replace(List<AbortedTransaction> all, AbortedTransaction found) {
    all.removeIf(each -> each.lastOffset() == found.lastOffset());
    all.add(found);
  }

  private boolean isKnownLocally(long producerId, long first) throws IOException {
    ProducerState local = producers.at(view.startOffset()).get(producerId);
    return local != null && local.currentTransactionFirstOffset() == first;
  }

  /// Empty unless the producer's next marker from the offset `from` on is an abort.
  private Optional<AbortedTransaction> findAbort(long producerId, long first, long from)
      throws IOException {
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
          long last = BatchHeader.baseOffset(batches, at);
          return marker.isCommit()
              ? Optional.empty()
              : Optional.of(new AbortedTransaction(producerId, first, last, first));
        }
      }
    }
    return Optional.empty();
  }
}
