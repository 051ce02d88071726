package io.millrace.quorum;

import io.millrace.host.Disk;
import io.millrace.host.LaterFormatException;
import io.millrace.host.ShortageException;
import io.millrace.quorum.file.CheckedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The file `witness` of a voter, for [Witnesses]: magic, version, whether this voter has lost
/// entries, then node id, term and committed index of each other voter, CRC32C. A voter without a
/// readable file knows nothing about the others, like a new one.
final class WitnessFile {
  static final String NAME = "witness";

  private static final int MAGIC = 0x4d525749;
  private static final int VERSION = 1;
  private static final int HEADER_BYTES = 4 + 4 + 1;
  private static final int VOTER_BYTES = 4 + 8 + 8;

  record Content(boolean isBehind, SortedMap<Integer, Witnesses.Progress> known) {}

  private final Disk disk;
  private final Path directory;
  private volatile Content content;

  private WitnessFile(Disk disk, Path directory, Content content) {
    this.disk = disk;
    this.directory = directory;
    this.content = content;
  }

  static WitnessFile open(Disk disk, Path directory) throws IOException {
    Path path = directory.resolve(NAME);
    ByteBuffer bytes = disk.exists(path) ? read(disk, path) : null;
    TreeMap<Integer, Witnesses.Progress> known = new TreeMap<>();
    boolean isBehind = false;
    if (bytes != null
        && bytes.remaining() >= HEADER_BYTES
        && bytes.getInt() == MAGIC
        && bytes.getInt() == VERSION) {
      isBehind = bytes.get() != 0;
      while (bytes.remaining() >= VOTER_BYTES) {
        known.put(bytes.getInt(), new Witnesses.Progress(bytes.getLong(), bytes.getLong()));
      }
    }
    return new WitnessFile(disk, directory, new Content(isBehind, known));
  }

  /// A failed read may succeed later, so it does not make the voter forget that it has lost
  /// entries.
  private static @Nullable ByteBuffer read(Disk disk, Path path) throws IOException {
    try {
      return CheckedFile.read(disk, path, MAGIC, VERSION);
    } catch (ShortageException | LaterFormatException e) {
      throw e;
    } catch (IOException e) {
      throw new IOException(
          e.getMessage() + ". Check the disk. If only this file is damaged, delete it", e);
    }
  }

  Path path() {
    return directory.resolve(NAME);
  }

  Content content() {
    return content;
  }

  /// Replaces the file durably, unless its content is unchanged. Called by one task at a time.
  void write(Content next) throws IOException {
    if (next.equals(content)) {
      return;
    }
    ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + next.known().size() * VOTER_BYTES);
    bytes.putInt(MAGIC).putInt(VERSION).put((byte) (next.isBehind() ? 1 : 0));
    next.known()
        .forEach(
            (node, progress) ->
                bytes.putInt(node).putLong(progress.term()).putLong(progress.committedIndex()));
    CheckedFile.write(disk, directory, NAME, bytes.flip());
    content = next;
  }
}
