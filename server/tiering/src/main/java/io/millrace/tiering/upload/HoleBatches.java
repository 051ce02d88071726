package io.millrace.tiering.upload;

import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.log.OffsetOutOfRangeException;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.segment.LogSlice;
import io.millrace.storage.segment.Placeholders;
import io.millrace.tiering.extent.ExtentWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The batches of a local log that fit into the holes of an extent. Those of transactions do not,
/// because the indexes of the later extents were built without them.
final class HoleBatches {
  private static final int READ_BYTES = 1 << 20;

  private final PartitionLog log;
  private final Deque<OffsetRange> unread;
  private final Deque<Batch> found = new ArrayDeque<>();

  private record Batch(long baseOffset, long nextOffset, ByteBuffer bytes) {}

  HoleBatches(PartitionLog log, List<OffsetRange> holes) {
    this.log = log;
    this.unread = new ArrayDeque<>(holes);
  }

  boolean isEmpty() throws IOException {
    return peek() == null;
  }

  /// Writes batches of the extent, and the local ones that belong before each of them.
  void merge(ByteBuffer stored, ExtentWriter writer) throws IOException, InterruptedException {
    for (BatchCursor batch = RecordBatches.over(stored); batch.next(); ) {
      writeBelow(batch.baseOffset(), writer);
      Batch local = peek();
      if (!isPlaceholder(batch) || local == null || local.baseOffset >= batch.nextOffset()) {
        writer.add(batch.slice(), Long.MAX_VALUE);
      }
    }
  }

  void writeBelow(long end, ExtentWriter writer) throws IOException, InterruptedException {
    for (Batch each = peek(); each != null && each.nextOffset <= end; each = peek()) {
      found.removeFirst();
      // The last hole of an extent may span batches that the store has.
      if (each.baseOffset >= writer.nextOffset()) {
        writer.add(each.bytes, end);
      }
    }
  }

  private @Nullable Batch peek() throws IOException {
    while (found.isEmpty() && !unread.isEmpty()) {
      OffsetRange range = unread.removeFirst();
      long next = range.to();
      for (BatchCursor batch = RecordBatches.over(read(range)); batch.next(); ) {
        next = batch.nextOffset();
        if (!batch.isTransactional() && !batch.isControl() && !isPlaceholder(batch)) {
          found.add(new Batch(batch.baseOffset(), next, batch.slice()));
        }
      }
      if (next < range.to()) {
        unread.addFirst(new OffsetRange(next, range.to()));
      }
    }
    return found.peekFirst();
  }

  private ByteBuffer read(OffsetRange range) throws IOException {
    try (LogSlice slice = log.readLocal(range.from(), READ_BYTES, range.to())) {
      ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
      if (bytes.hasRemaining()) {
        slice.file().read(bytes, slice.position());
      }
      if (bytes.hasRemaining()) {
        throw new IOException("the batch at offset " + range.from() + " cannot be read");
      }
      return bytes.flip();
    } catch (OffsetOutOfRangeException e) {
      throw new IOException("the log has changed during the upload", e);
    }
  }

  private static boolean isPlaceholder(BatchCursor batch) {
    return Placeholders.isPlaceholder(batch.buffer(), batch.position());
  }
}
