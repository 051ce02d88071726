package io.millrace.queue.partition;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Lane;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.RecordCursor;
import io.millrace.protocol.record.RecordScanner;
import io.millrace.storage.log.Decompression;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.log.Read;
import io.millrace.storage.segment.AbortedTransaction;
import io.millrace.storage.segment.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Reads the batches of a log by offset, for one fetch or one round of dead letters. It reads ahead
/// while the offsets are consecutive, and single batches while they are sparse.
final class BatchReader {
  private static final int MIN_READ_BYTES = 4 << 10;

  /// Larger arrays would be expensive for the garbage collector.
  private static final int MAX_READ_BYTES = 256 << 10;

  private final PartitionLog log;
  private final long bound;
  private final BatchCursor batch = new BatchCursor();

  /// The buffer has all batches from the current one up to this offset.
  private long bufferEnd = -1;

  /// The lowest offset for which the current batch is the result.
  private long batchFrom = Long.MAX_VALUE;

  private int readBytes = MIN_READ_BYTES;
  private long totalBytes;

  /// The buffer of the last read, unless a caller keeps it.
  private @Nullable ByteBuffer reusable;

  private boolean hasTransactions;
  private List<AbortedTransaction> aborted = List.of();

  /// @param bound no batch at or beyond this offset is read
  BatchReader(PartitionLog log, long bound) {
    this.log = log;
    this.bound = bound;
  }

  /// Returns a cursor at the first batch that ends at or after `offset`; empty if there is none.
  /// The cursor and its buffer are valid until the next call.
  ///
  /// @param expectedBytes how much the caller is likely to need from there on
  Read<Optional<BatchCursor>> find(long offset, long expectedBytes) throws IOException {
    if (isBuffered(offset)) {
      return Read.ready(Optional.of(buffered(offset)));
    }
    readBytes =
        Math.clamp(
            expectedBytes > 0 || offset != bufferEnd ? expectedBytes : 2L * readBytes,
            MIN_READ_BYTES,
            MAX_READ_BYTES);
    return log.read(offset, readBytes, bound, true)
        .map(slice -> load(slice, offset) ? Optional.of(buffered(offset)) : Optional.empty());
  }

  /// Like [#find], but waits for a download from the object store until the deadline.
  Read<Optional<BatchCursor>> await(long offset, Clock clock, Deadline deadline)
      throws IOException, InterruptedException {
    return Read.await(clock, deadline, () -> find(offset, 0));
  }

  boolean isBuffered(long offset) {
    return offset >= batchFrom && offset < bufferEnd;
  }

  /// Like [#find] for an offset that [#isBuffered], without IO.
  BatchCursor buffered(long offset) {
    while (batch.lastOffset() < offset) {
      batchFrom = batch.nextOffset();
      batch.next();
    }
    return batch;
  }

  /// Copies a slice into the buffer, and closes it. Returns false if it is empty.
  private boolean load(LogSlice slice, long offset) throws IOException {
    ByteBuffer bytes;
    try (slice) {
      if (slice.sizeInBytes() == 0) {
        return false;
      }
      bufferEnd = -1;
      bytes = bufferFor(slice.sizeInBytes());
      slice.file().read(bytes, slice.position());
    }
    totalBytes += bytes.position();
    hasTransactions = false;
    for (batch.wrap(bytes.flip()); batch.next(); ) {
      hasTransactions |= batch.isTransactional();
      bufferEnd = batch.nextOffset();
    }
    if (bufferEnd <= offset) {
      throw new IOException(
          "the batch at offset " + offset + " of " + log.partition() + " cannot be read");
    }
    batch.wrap(bytes).next();
    batchFrom = offset;
    aborted = List.of();
    return true;
  }

  private ByteBuffer bufferFor(int size) {
    // A buffer that is kept must not be much larger than what its keeper is charged for.
    if (reusable == null || reusable.capacity() < size || reusable.capacity() / 2 > size) {
      reusable = ByteBuffer.allocate(size);
    }
    return reusable.clear().limit(size);
  }

  /// Keeps later reads from overwriting the current buffer.
  void keepBuffer() {
    reusable = null;
  }

  /// Looks up the aborted transactions of the buffered batches. Until the result is ready,
  /// [#isAborted] must not be used.
  Read<List<AbortedTransaction>> readAborted() throws IOException {
    Read<List<AbortedTransaction>> read =
        hasTransactions ? log.abortedTransactions(batchFrom, bufferEnd) : Read.ready(List.of());
    if (read instanceof Read.Ready(List<AbortedTransaction> found)) {
      aborted = found;
    }
    return read;
  }

  /// Whether the current batch belongs to a transaction that [#readAborted] has found.
  boolean isAborted() {
    if (!batch.isTransactional()) {
      return false;
    }
    for (AbortedTransaction each : aborted) {
      if (each.producerId() == batch.producerId()
          && each.firstOffset() <= batch.lastOffset()
          && each.lastOffset() >= batch.baseOffset()) {
        return true;
      }
    }
    return false;
  }

  /// The offsets at which the log has a record for consumers.
  ///
  /// @param end from which nothing is known yet, because a download has taken too long
  record Presence(Set<Long> offsets, long end) {}

  /// Finds out which of the offsets have a record.
  Presence recordsAmong(Collection<Long> offsets, Clock clock, Deadline deadline)
      throws IOException, InterruptedException {
    NavigableSet<Long> wanted = new TreeSet<>(offsets).headSet(bound, false);
    Set<Long> present = new HashSet<>();
    for (Long next = wanted.isEmpty() ? null : wanted.first(); next != null; ) {
      Read<Optional<BatchCursor>> read =
          next < log.firstOffset() ? Read.ready(Optional.empty()) : await(next, clock, deadline);
      // A store that fails is reported, unless the caller can make progress without it.
      if (read instanceof Read.Pending<?> pending
          && !(pending.hasFailed() && next.equals(wanted.first()))) {
        return new Presence(present, next);
      }
      BatchCursor found = read.orThrow().orElse(null);
      if (found != null && !found.isControl()) {
        Set<Long> rest = wanted.tailSet(next);
        present.addAll(laneOf(found).run(() -> offsetsIn(found, rest)));
      }
      next = wanted.higher(found == null ? next : found.lastOffset());
    }
    return new Presence(present, Long.MAX_VALUE);
  }

  private static List<Long> offsetsIn(BatchCursor batch, Set<Long> wanted) {
    List<Long> offsets = new ArrayList<>();
    try (RecordScanner records = batch.scan(DecompressionLimit.UNLIMITED)) {
      while (records.next()) {
        if (wanted.contains(records.offset())) {
          offsets.add(records.offset());
        }
      }
    }
    return offsets;
  }

  private Lane laneOf(BatchCursor found) {
    return Decompression.laneOf(found, log.home().host().tasks());
  }

  /// Returns the first bytes of a record's key; null if it has none, the log lacks the record, or
  /// its download has not ended.
  @Nullable ByteBuffer keyAt(long offset, int maxBytes, DecompressionLimit limit)
      throws IOException {
    if (!(find(offset, 0) instanceof Read.Ready(Optional<BatchCursor> found)) || found.isEmpty()) {
      return null;
    }
    try (RecordCursor records = found.get().records(limit)) {
      while (records.next()) {
        ByteBuffer key = records.offset() == offset ? records.key() : null;
        if (key != null) {
          int size = Math.min(maxBytes, key.remaining());
          return ByteBuffer.allocate(size).put(key.limit(size)).flip();
        }
      }
      return null;
    }
  }

  /// The bytes that were read from the log.
  long totalBytes() {
    return totalBytes;
  }
}
