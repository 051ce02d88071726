package io.millrace.storage.recovery;

import io.millrace.host.Disk;
import io.millrace.protocol.record.TornWrite;
import io.millrace.storage.file.PartlyReadableFile;
import io.millrace.storage.flush.FrameCorrection;
import io.millrace.storage.flush.Journal;
import io.millrace.storage.flush.JournalFrame;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Finds the readable frames in one file of a [Journal], also behind unreadable ones.
final class JournalFile implements Closeable {
  private static final int SEARCH_BYTES = 1 << 20;

  private final int number;
  private final PartlyReadableFile file;
  private final long size;
  private final @Nullable Found first;

  private final ByteBuffer window = ByteBuffer.allocate(SEARCH_BYTES).limit(0);
  private long windowPosition;
  private final Map<String, LastEntry> lastEntries = new TreeMap<>();

  record LastEntry(JournalFrame.Header header, JournalFrame.Place place) {
    LastEntry orLater(LastEntry other) {
      return header.sequence() > other.header.sequence() ? this : other;
    }
  }

  /// A readable frame.
  ///
  /// @param end the position after it
  /// @param isCorrected whether one of its bytes is wrong ([FrameCorrection])
  /// @param invalidations its entries that invalidate earlier ones
  record Found(
      JournalFile file,
      long position,
      long end,
      JournalFrame.Header header,
      boolean isCorrected,
      List<JournalFrame.Place> invalidations) {
    long sequence() {
      return header.sequence();
    }

    /// Reads the frame again, because the frames of a journal do not fit in memory together.
    JournalFrame.Stored read() throws IOException {
      JournalFrame.Stored frame =
          isCorrected
              ? FrameCorrection.read(file.file, position)
              : JournalFrame.read(file.file, position);
      if (frame == null) {
        throw new IOException(
            "%s%d has changed at byte %d while it was read"
                .formatted(Journal.FILE, file.number, position));
      }
      return frame;
    }
  }

  JournalFile(int number, PartlyReadableFile file) throws IOException {
    this.number = number;
    this.file = file;
    this.size = file.size();
    this.first = readOrCorrect(0);
  }

  /// For each log, its newest entry in the frames read so far.
  Map<String, LastEntry> lastEntries() {
    return lastEntries;
  }

  int number() {
    return number;
  }

  Disk.File bytes() {
    return file;
  }

  /// The frame at the beginning of the file; null if there is no readable one.
  @Nullable Found first() {
    return first;
  }

  /// Whether an unreadable sector may hide a frame at `position`.
  boolean isUnreadableAt(long position) throws IOException {
    int before = file.failedReads();
    return JournalFrame.read(file, position) == null && file.failedReads() > before;
  }

  /// Whether the file begins with a block of zeros, as a released one does.
  boolean beginsWithZeros() throws IOException {
    ByteBuffer block = ByteBuffer.allocate(Disk.DIRECT_BLOCK_BYTES);
    file.read(block, 0);
    return TornWrite.isZero(block, 0, block.capacity());
  }

  /// Returns the frames of a journal from sequence number `from` on. Lower numbers belong to an
  /// earlier pass over the file.
  List<Found> frames(long journalId, long from) throws IOException {
    List<Found> frames = new ArrayList<>();
    Found next = first;
    long position = 0;
    long lowest = from;
    while (true) {
      if (next == null || next.header().journalId() != journalId || next.sequence() < lowest) {
        next = search(position, journalId, lowest, !frames.isEmpty());
      }
      if (next == null) {
        return frames;
      }
      frames.add(next);
      position = next.end();
      lowest = next.sequence() + 1;
      next = readOrCorrect(position);
    }
  }

  private @Nullable Found readOrCorrect(long position) throws IOException {
    JournalFrame.Stored intact = JournalFrame.read(file, position);
    return intact != null
        ? found(position, intact, false)
        : found(position, FrameCorrection.read(file, position), true);
  }

  private @Nullable Found found(
      long position, JournalFrame.@Nullable Stored frame, boolean isCorrected) {
    if (frame == null) {
      return null;
    }
    for (JournalFrame.Entry entry : frame.entries()) {
      lastEntries.merge(
          entry.place().log(), new LastEntry(frame.header(), entry.place()), LastEntry::orLater);
    }
    List<JournalFrame.Place> invalidations =
        frame.entries().stream()
            .map(JournalFrame.Entry::place)
            .filter(JournalFrame.Place::isInvalidation)
            .toList();
    return new Found(
        this,
        position,
        position + frame.header().sizeInBytes(),
        frame.header(),
        isCorrected,
        invalidations);
  }

  /// Returns the first intact frame after `from`. The search passes over records, which may look
  /// like frames: the journal's id tells them apart, since no client knows it. Frames without an id
  /// must at least have a sequence number that the skipped bytes can explain.
  ///
  /// @param isContinued whether a frame with the sequence number `lowest` is expected at `from`
  private @Nullable Found search(long from, long journalId, long lowest, boolean isContinued)
      throws IOException {
    // Only small journals, and those of data format 2, do not pad their frames.
    boolean isAligned = journalId != JournalFrame.NO_ID && size > SEARCH_BYTES;
    int step = isAligned ? Disk.DIRECT_BLOCK_BYTES : 1;
    for (long at = from - from % step + step; fill(at); at += step) {
      JournalFrame.Header header = JournalFrame.Header.at(window, (int) (at - windowPosition));
      if (header != null
          && header.journalId() == journalId
          && header.sequence() >= lowest
          && (!isContinued || header.sequence() - lowest <= at - from)) {
        Found found = found(at, JournalFrame.read(file, at), false);
        if (found != null) {
          return found;
        }
      }
    }
    return null;
  }

  /// Brings the start of a frame at `position` into the window. Returns false if the file ends.
  private boolean fill(long position) throws IOException {
    if (position + JournalFrame.PREFIX_BYTES > size) {
      return false;
    }
    if (position < windowPosition
        || position + JournalFrame.PREFIX_BYTES > windowPosition + window.limit()) {
      file.read(window.clear(), position);
      window.flip();
      windowPosition = position;
    }
    return true;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
