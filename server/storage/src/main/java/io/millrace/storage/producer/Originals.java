package io.millrace.storage.producer;

import io.millrace.host.Disk;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.file.PartlyReadableFile;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentScanner;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells a retry from a new batch by its content. Sequence numbers cannot do that after an
/// undelete, because a producer may have begun again at 0 while the topic was deleted. Guarded by
/// the lock of the log.
public final class Originals {
  /// How much of a log is searched. Batches without a response are among its last ones.
  public static final long TAIL_BYTES = 64 << 20;

  private static final Logger LOG = LoggerFactory.getLogger(Originals.class);

  private final Disk disk;
  private final Supplier<List<Segment>> segments;

  public Originals(Disk disk, Supplier<List<Segment>> segments) {
    this.disk = disk;
    this.segments = segments;
  }

  /// Whether the log has the original of a batch shortly before the offset `end`. In doubt it has
  /// not, so that the batch is stored rather than dropped.
  boolean contain(BatchCursor batch, long end) {
    List<Segment> all = segments.get();
    long from = ProducerReplay.tailStart(all, end, TAIL_BYTES);
    for (Segment segment : all.reversed()) {
      if (segment.baseOffset() < end
          && segment.nextOffset(segment.end()) > from
          && isIn(segment, batch, from, end)) {
        return true;
      }
    }
    return false;
  }

  private boolean isIn(Segment segment, BatchCursor batch, long from, long end) {
    Search search = new Search(batch, end);
    int size = segment.sizeInBytes();
    try {
      int start = ProducerReplay.startOf(segment, from);
      Disk.File file = PartlyReadableFile.of(disk, segment.file().acquire(), segment.file().path());
      try {
        var _ =
            new SegmentScanner(file, size).scan(start, size, segment.baseOffset(), false, search);
      } finally {
        segment.file().release();
      }
    } catch (IOException e) {
      LOG.warn(
          "Cannot search {} for a batch of producer {}, which may be stored twice: {}",
          segment.file().path(),
          batch.producerId(),
          e.getMessage());
    }
    return search.isFound;
  }

  private static final class Search implements SegmentScanner.Visitor {
    private final BatchCursor retry;
    private final long end;
    private boolean isFound;

    Search(BatchCursor retry, long end) {
      this.retry = retry;
      this.end = end;
    }

    @Override
    public boolean batch(ByteBuffer window, int at, int position, int bytes) {
      if (BatchHeader.baseOffset(window, at) >= end) {
        return false;
      }
      isFound =
          BatchHeader.producerId(window, at) == retry.producerId()
              && BatchHeader.lastSequence(window, at) == retry.lastSequence()
              && ProducerState.isRetry(
                  retry, BatchHeader.crc(window, at), BatchHeader.maxTimestamp(window, at));
      return !isFound;
    }
  }
}
