package io.millrace.storage.log;

import io.millrace.host.Disk;
import io.millrace.protocol.TopicPartition;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.segment.AbortedTransaction;
import io.millrace.storage.segment.CorruptIndexException;
import io.millrace.storage.segment.DamagedBatchException;
import io.millrace.storage.segment.LogSegments;
import io.millrace.storage.segment.LogSlice;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentScanner;
import io.millrace.storage.segment.TimestampAndOffset;
import io.millrace.storage.segment.TransactionIndex;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The read side of a log. Validates the requested offset, looks it up, and triggers a rebuild of
/// any index found corrupt. Only the rebuild takes the log's lock.
final class LookUps {
  private static final Logger LOG = LoggerFactory.getLogger(LookUps.class);

  private static final List<AbortedTransaction> NONE_ABORTED = List.of();

  /// Rebuilds either the transaction indexes or the other indexes of the segment that holds
  /// `offset`. Throws an exception if the log is closed.
  interface Rebuild {
    void of(long offset, boolean ofTransactions) throws IOException;
  }

  private final Path path;
  private final LogView log;
  private final LogReader reader;
  private final TimeLookup times;
  private final ReadGates gates;
  private final Rebuild rebuild;

  /// Queues the repair of the segment with this base offset.
  private final LongConsumer repairs;

  private volatile String reportedDamage = "";

  LookUps(Path path, LogView log, LogHome home, TopicPartition partition, Rebuild rebuild) {
    this.path = path;
    this.log = log;
    this.reader =
        new LogReader(log, home.host().clock(), home.budgets().writeBuffers(), home.gates());
    this.gates = home.gates();
    this.repairs = base -> home.damages().add(partition, base);
    this.times = new TimeLookup(log, reader, gates, home.host().tasks(), repairs);
    this.rebuild = rebuild;
  }

  /// See [PartitionLog#read].
  LogSlice read(long offset, int maxBytes, long upperBoundOffset, boolean atLeastOneBatch)
      throws IOException {
    try {
      return run(
          offset,
          false,
          () -> {
            long end = log.endOffset();
            checkRange(offset, log.startOffset(), end);
            long bound = Math.min(upperBoundOffset, end);
            LogSlice slice =
                offset < bound
                    ? reader.read(offset, bound, maxBytes, atLeastOneBatch)
                    : LogSlice.none();
            // If the segment has been deleted meanwhile, the slice is from the next one.
            long start = log.startOffset();
            if (offset < start) {
              slice.close();
              checkRange(offset, start, end);
            }
            return slice;
          });
    } catch (DamagedBatchException e) {
      report(offset, e);
      throw e;
    }
  }

  /// Logs a damaged location only once, because clients keep fetching it.
  private void report(long offset, DamagedBatchException damage) {
    String found = String.valueOf(damage.getMessage());
    if (!found.equals(reportedDamage)) {
      reportedDamage = found;
      LOG.error(
          "{}: {} is damaged, and is not served to fetches of offset {}. Check the disk",
          path,
          found,
          offset);
    }
  }

  /// The first record below `upperBoundOffset` with this timestamp or a later one.
  Optional<TimestampAndOffset> first(long timestamp, long upperBoundOffset) throws IOException {
    return first(timestamp, 0, upperBoundOffset);
  }

  /// The same from `from` on.
  Optional<TimestampAndOffset> first(long timestamp, long from, long upperBoundOffset)
      throws IOException {
    return run(
        log.startOffset(),
        false,
        () ->
            gates
                .lookups()
                .run(
                    () ->
                        times.first(
                            timestamp, Math.max(from, log.startOffset()), upperBoundOffset)));
  }

  /// The first record that has the largest timestamp.
  Optional<TimestampAndOffset> max() throws IOException {
    return run(log.startOffset(), false, () -> gates.lookups().run(times::max));
  }

  /// See [PartitionLog#abortedTransactions].
  List<AbortedTransaction> aborted(long fetchOffset, long upperBound) throws IOException {
    return run(fetchOffset, true, () -> collectAborted(fetchOffset, upperBound));
  }

  private List<AbortedTransaction> collectAborted(long fetchOffset, long upperBound)
      throws IOException {
    LogSegments segments = log.segments();
    // Without the index of a deleted segment, its aborted records would count as committed.
    checkRange(fetchOffset, segments.first().baseOffset(), Long.MAX_VALUE);
    List<AbortedTransaction> found = NONE_ABORTED;
    for (int i = segments.indexOf(fetchOffset); i < segments.count(); i++) {
      TransactionIndex index = segments.get(i).transactionIndex();
      if (index.file().count() > 0) {
        found = found.isEmpty() ? new ArrayList<>() : found;
        if (index.collect(fetchOffset, upperBound, found)) {
          break;
        }
      }
    }
    return found;
  }

  /// The position in a segment of the batch that holds `offset`, or of the first one after it.
  int positionOf(Segment segment, long offset) throws IOException {
    try {
      return run(offset, false, () -> reader.positionOf(segment, offset, null));
    } catch (DamagedBatchException | NoSuchFileException e) {
      throw e;
    } catch (IOException e) {
      LOG.warn(
          "{}: cannot look up offset {}: {}. Reading the segment", path, offset, e.getMessage());
      return scanTo(segment, offset);
    }
  }

  /// Finds a position without the index. An unreadable header counts as damage.
  private static int scanTo(Segment segment, long offset) throws IOException {
    int size = segment.sizeInBytes();
    boolean[] isFound = {false};
    Disk.File file = segment.file().acquirePartlyReadable();
    try {
      int position =
          new SegmentScanner(file, size)
              .scan(
                  0,
                  size,
                  segment.baseOffset(),
                  false,
                  (window, at, _, _) -> {
                    isFound[0] = BatchHeader.lastOffset(window, at) >= offset;
                    return !isFound[0];
                  });
      if (position < size && !isFound[0]) {
        throw new DamagedBatchException(segment, position);
      }
      return position;
    } finally {
      segment.file().release();
    }
  }

  private void checkRange(long offset, long start, long end) {
    if (offset < start || offset > end) {
      throw new OffsetOutOfRangeException(
          "offset "
              + offset
              + " of "
              + path.getFileName()
              + " is outside of "
              + start
              + " to "
              + log.endOffset());
    }
  }

  private interface LookUp<T> {
    T run() throws IOException;
  }

  /// Runs a lookup. Retries if a file is gone because segments were deleted or replaced meanwhile.
  /// If an index is corrupt or missing, rebuilds the indexes first.
  private <T> T run(long offset, boolean ofTransactions, LookUp<T> lookUp) throws IOException {
    Set<Long> rebuilt = Set.of();
    while (true) {
      LogSegments segments = log.segments();
      long base;
      try {
        return lookUp.run();
      } catch (CorruptIndexException e) {
        base = e.segmentOffset();
        if (rebuilt.contains(base)) {
          throw e;
        }
        LOG.warn("{}: {}; rebuilding the indexes of that segment", path, e.getMessage());
      } catch (NoSuchFileException e) {
        if (log.segments() != segments) {
          continue;
        }
        base =
            LogNames.offsetIn(String.valueOf(Path.of(String.valueOf(e.getFile())).getFileName()));
        if (rebuilt.contains(base)) {
          throw e;
        }
      }
      long place = base < 0 ? offset : base;
      preload(segments.get(segments.indexOf(place)));
      try {
        rebuild.of(place, ofTransactions);
      } catch (DamagedBatchException e) {
        // No reader may ever reach that batch, and all would wait for the index.
        repairs.accept(e.segmentOffset());
        throw e;
      }
      rebuilt = new HashSet<>(rebuilt);
      rebuilt.add(base);
    }
  }

  /// Brings the headers of a segment into the page cache, because appends wait for the rebuild.
  private static void preload(Segment segment) {
    try {
      Disk.File file = segment.file().acquire();
      try {
        int size = segment.sizeInBytes();
        new SegmentScanner(file, size)
            .scan(0, size, segment.baseOffset(), false, (_, _, _, _) -> true);
      } finally {
        segment.file().release();
      }
    } catch (IOException e) {
      LOG.debug("Cannot read {}; the rebuild reports that", segment, e);
    }
  }
}
