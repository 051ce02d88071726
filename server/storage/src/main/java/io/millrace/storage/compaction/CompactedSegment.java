package io.millrace.storage.compaction;

import io.millrace.host.Disk;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.log.SegmentSwap;
import io.millrace.storage.segment.AbortedTransaction;
import io.millrace.storage.segment.EndedTransaction;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Writes the segment that replaces others after compaction. Its files have temporary names, which
/// recovery deletes, until [SegmentSwap] renames them.
///
/// Nothing is written if there is a single source segment and none of its batches changes.
public final class CompactedSegment {
  private static final int BUFFER_BYTES = 1 << 20;

  /// The number of bytes forced at a time. One large force at the end would delay the forces that
  /// producers wait for.
  private static final int FORCE_BYTES = 1 << 20;

  private final Disk disk;
  private final Path directory;
  private final List<Segment> sources;
  private final int indexIntervalBytes;
  private final ByteBuffer buffer;
  private final List<AbortedTransaction> aborted = new ArrayList<>();

  /// Null while the source has not changed.
  private @Nullable Segment target;

  /// The number of unchanged source bytes, while there is no target.
  private int unchangedBytes;

  private long unforcedBytes;
  private WriteCheck check = _ -> {};

  /// Throws to abort the rewrite.
  interface WriteCheck {
    void run(int bytes) throws IOException;
  }

  public CompactedSegment(
      Disk disk, Path directory, List<Segment> sources, int indexIntervalBytes) {
    this.disk = disk;
    this.directory = directory;
    this.sources = sources;
    this.indexIntervalBytes = indexIntervalBytes;
    long sourceBytes = sources.stream().mapToLong(Segment::sizeInBytes).sum();
    this.buffer = ByteBuffer.allocate((int) Math.min(BUFFER_BYTES, sourceBytes));
  }

  void beforeWrites(WriteCheck newCheck) {
    check = newCheck;
  }

  /// Adds an unchanged batch.
  void keep(ByteBuffer batch) throws IOException {
    if (target == null && sources.size() == 1) {
      unchangedBytes += batch.remaining();
    } else {
      write(batch);
    }
  }

  /// Adds a batch that differs from that of the source.
  public void replace(ByteBuffer batch) throws IOException {
    write(batch);
  }

  /// Leaves out a batch of the source.
  public void drop() throws IOException {
    target();
  }

  /// The offset after the last batch that was added, once the segment differs from its source.
  public long nextOffset() throws IOException {
    Segment segment = target();
    return segment.nextOffset(segment.end());
  }

  /// Adds an aborted transaction whose marker is in this segment.
  public void add(AbortedTransaction transaction) {
    aborted.add(transaction);
  }

  private Segment target() throws IOException {
    Segment known = target;
    if (known == null) {
      known =
          Segment.replacement(
              disk,
              directory,
              sources.getFirst().baseOffset(),
              sources.getLast().state().createdMs());
      target = known;
      copyUnchanged();
    }
    return known;
  }

  private void copyUnchanged() throws IOException {
    if (unchangedBytes == 0) {
      return;
    }
    Segment source = sources.getFirst();
    try (SegmentBatches batches = new SegmentBatches(source)) {
      int left = unchangedBytes;
      while (left > 0 && batches.next()) {
        write(batches.batch().slice());
        left -= batches.batch().sizeInBytes();
      }
    }
  }

  private void write(ByteBuffer batch) throws IOException {
    Segment segment = target();
    if (batch.remaining() > buffer.remaining()) {
      flush(segment);
    }
    int size = batch.remaining();
    long lastOffset = BatchHeader.lastOffset(batch, batch.position());
    long maxTimestamp = BatchHeader.maxTimestamp(batch, batch.position());
    if (size > buffer.capacity()) {
      writeTo(segment, batch.duplicate());
    } else {
      buffer.put(batch.duplicate());
    }
    segment.add(size, lastOffset, maxTimestamp, indexIntervalBytes);
  }

  private void flush(Segment segment) throws IOException {
    writeTo(segment, buffer.flip());
    buffer.clear();
  }

  private void writeTo(Segment segment, ByteBuffer bytes) throws IOException {
    check.run(bytes.remaining());
    unforcedBytes += bytes.remaining();
    Disk.File file = segment.file().acquire();
    try {
      file.write(bytes, file.size());
      if (unforcedBytes >= FORCE_BYTES) {
        file.force();
        unforcedBytes = 0;
      }
    } finally {
      segment.file().release();
    }
  }

  /// Completes the segment and makes it durable. Empty if the source may stay as it is.
  public Optional<Segment> finish() throws IOException {
    Segment segment = target;
    if (segment == null) {
      return Optional.empty();
    }
    flush(segment);
    for (AbortedTransaction each : aborted) {
      segment
          .transactionIndex()
          .append(
              new EndedTransaction(
                  each.producerId(),
                  each.firstOffset(),
                  each.lastOffset(),
                  true,
                  each.lastStableOffset()));
    }
    segment.seal();
    segment.force(true);
    segment.markNameDurable();
    segment.markDurable();
    return Optional.of(segment);
  }

  /// Deletes the files written so far.
  public void discard() throws IOException {
    if (target != null) {
      target.deleteFiles();
    }
  }
}
