package io.millrace.mirror.remote;

import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.protocol.record.RecordCursor;
import io.millrace.storage.segment.EndMarker;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Compares what two logs deliver for the same offsets, byte for byte. Batches that differ are
/// compared record by record.
///
/// @param end the offset up to which both have delivered
/// @param batches the number of equal batches, whose size is `bytes`
/// @param differing the first offset with different records; -1 if there is none
/// @param unpaired the offsets at which only one log has a record, as after compaction
public record BatchComparison(
    long end, long batches, long bytes, long differing, SortedSet<Long> unpaired) {
  public static BatchComparison of(ByteBuffer one, ByteBuffer other, long from, long limit) {
    long to = Math.max(from, Math.min(limit, Math.min(endOf(one), endOf(other))));
    SortedMap<Long, ByteBuffer> first = batchesOf(one, to);
    SortedMap<Long, ByteBuffer> second = batchesOf(other, to);
    long batches = 0;
    long bytes = 0;
    for (long offset : List.copyOf(first.keySet())) {
      if (Objects.equals(first.get(offset), second.get(offset))) {
        batches++;
        bytes += Objects.requireNonNull(first.remove(offset)).remaining();
        second.remove(offset);
      }
    }
    Map<Long, List<?>> ones = recordsOf(first.values(), from, to);
    Map<Long, List<?>> others = recordsOf(second.values(), from, to);
    removeReplacements(first, ones, others);
    removeReplacements(second, others, ones);
    long differing =
        ones.keySet().stream()
            .filter(
                offset ->
                    others.containsKey(offset)
                        && !Objects.equals(ones.get(offset), others.get(offset)))
            .min(Long::compare)
            .orElse(-1L);
    SortedSet<Long> unpaired = new TreeSet<>(ones.keySet());
    unpaired.addAll(others.keySet());
    unpaired.removeIf(offset -> ones.containsKey(offset) && others.containsKey(offset));
    return new BatchComparison(to, batches, bytes, differing, unpaired);
  }

  private static long endOf(ByteBuffer fetched) {
    long end = -1;
    for (BatchCursor batch = RecordBatches.over(fetched); batch.next(); ) {
      end = batch.nextOffset();
    }
    return end;
  }

  private static SortedMap<Long, ByteBuffer> batchesOf(ByteBuffer fetched, long end) {
    SortedMap<Long, ByteBuffer> all = new TreeMap<>();
    for (BatchCursor batch = RecordBatches.over(fetched);
        batch.next() && batch.baseOffset() < end; ) {
      all.put(batch.baseOffset(), batch.slice());
    }
    return all;
  }

  /// The producer, the timestamp and the checksums of each record, by offset.
  private static Map<Long, List<?>> recordsOf(Collection<ByteBuffer> batches, long from, long to) {
    Map<Long, List<?>> records = new HashMap<>();
    for (ByteBuffer bytes : batches) {
      BatchCursor batch = RecordBatches.over(bytes);
      batch.next();
      try (RecordCursor record = batch.records(DecompressionLimit.WITHIN_HEAP)) {
        while (record.next()) {
          List<Object> parts =
              new ArrayList<>(
                  List.of(
                      batch.producerId(),
                      record.timestamp(),
                      checksum(record.key()),
                      checksum(record.value())));
          while (record.nextHeader()) {
            parts.add(record.headerKey());
            parts.add(checksum(record.headerValue()));
          }
          if (record.offset() >= from && record.offset() < to) {
            // An abort marker that a repair has written again lacks its time and epochs.
            records.put(record.offset(), isAbort(batch) ? List.of(batch.producerId()) : parts);
          }
        }
      }
    }
    return records;
  }

  /// The replacement of a lost marker may have the offset of any lost record.
  private static void removeReplacements(
      Map<Long, ByteBuffer> batches, Map<Long, List<?>> records, Map<Long, List<?>> others) {
    batches.forEach(
        (offset, batch) -> {
          if (EndMarker.isReplacement(batch, batch.position())
              && !Objects.equals(records.get(offset), others.get(offset))) {
            records.remove(offset);
          }
        });
  }

  public static boolean isAbort(BatchCursor batch) {
    EndMarker marker = batch.isControl() ? EndMarker.read(batch.buffer(), batch.position()) : null;
    return marker != null && !marker.isCommit();
  }

  private static long checksum(@Nullable ByteBuffer bytes) {
    if (bytes == null) {
      return -1;
    }
    CRC32C checksum = new CRC32C();
    checksum.update(bytes.duplicate());
    return checksum.getValue();
  }
}
