package io.millrace.storage.flush;

import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.storage.file.SmallFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The file `millrace-journal-head`, which says which frames the [Journal] must have. The journal's
/// own files cannot: a damaged first frame looks like a released file, and a damaged last frame
/// like an interrupted write. Data formats 2 and 3 have no such file.
///
/// The first block has magic "MRJH", the journal's id, the sequence number of the first frame that
/// is still needed, and a CRC32C. It is forced when it changes. The [FrameSummary]s of the last
/// frames follow. They are written after each frame is durable, and never forced: they are exact
/// after the end of the process, and may be older after a loss of power.
public final class JournalHead implements Closeable {
  public static final String FILE = Journal.FILE + "head";

  private static final int MAGIC = 0x4d524a48;
  private static final int CHECKED_BYTES = 4 + 8 + 8;
  private static final int SUMMARIES_POSITION = Disk.DIRECT_BLOCK_BYTES;

  private final Disk.File file;
  private final long id;

  /// The content of the file.
  ///
  /// @param firstLive the sequence number of the first frame that is still needed
  public record Content(long id, long firstLive, List<FrameSummary> summaries) {}

  private JournalHead(Disk.File file, long id) {
    this.file = file;
    this.id = id;
  }

  /// Opens the file, or creates it without content.
  public static JournalHead open(Disk disk, Path directory, long id) throws IOException {
    return new JournalHead(disk.open(directory.resolve(FILE), Disk.OpenMode.CREATE_IF_MISSING), id);
  }

  /// Records, durably, that the frames before `firstLive` are not needed.
  public void releaseBefore(long firstLive) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(CHECKED_BYTES + 4);
    bytes.putInt(MAGIC).putLong(id).putLong(firstLive);
    bytes.putInt(FrameSummary.checksumOf(bytes.slice(0, CHECKED_BYTES)));
    file.write(bytes.flip(), 0);
    file.force();
  }

  /// Records the summaries of the last frames, which are durable.
  void note(ByteBuffer summaries) throws IOException {
    try {
      file.write(summaries, SUMMARIES_POSITION);
    } catch (DiskFullException e) {
      // The frame is durable all the same. A replay then knows as little as after a loss of power.
    }
  }

  /// Empty if the file is missing or its first block is damaged.
  public static Optional<Content> read(Disk disk, Path directory) throws IOException {
    return SmallFile.readChecksummed(disk, directory.resolve(FILE))
        .filter(JournalHead::isIntact)
        .map(
            bytes ->
                new Content(
                    bytes.getLong(4),
                    bytes.getLong(12),
                    FrameSummary.readAll(
                        bytes.position(Math.min(SUMMARIES_POSITION, bytes.limit())))));
  }

  private static boolean isIntact(ByteBuffer bytes) {
    return bytes.limit() >= CHECKED_BYTES + 4
        && bytes.getInt(0) == MAGIC
        && bytes.getInt(CHECKED_BYTES) == FrameSummary.checksumOf(bytes.slice(0, CHECKED_BYTES));
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
