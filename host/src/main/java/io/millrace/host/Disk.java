package io.millrace.host;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Files. Paths are absolute or relative to the process; the simulator treats them as names.
///
/// Two barriers are separate, as on a real file system: [File#force] makes the bytes of a file
/// durable, [#forceDirectory] the names in a directory.
///
/// Whatever needs space throws a [DiskFullException] if there is none: writes, and the operations
/// that make a name. A barrier that fails throws another exception, whatever the reason. Whatever
/// needs a file descriptor throws a [ShortageException] if there is none.
public interface Disk {
  /// Opens a file for reading and writing.
  ///
  /// Throws `NoSuchFileException` (for [OpenMode#EXISTING]), `FileAlreadyExistsException` (for
  /// [OpenMode#CREATE_NEW]), `AccessDeniedException` and other IO errors.
  File open(Path path, OpenMode mode) throws IOException;

  /// Opens a file for reading only.
  File openReadOnly(Path path) throws IOException;

  /// Opens a file for reading only, past the page cache where the file system can do that. So the
  /// bytes are those that the disk has by now, and reading them drives nothing out of the cache.
  default File openUncached(Path path) throws IOException {
    return openReadOnly(path);
  }

  boolean exists(Path path) throws IOException;

  boolean isDirectory(Path path) throws IOException;

  /// The size of a file in bytes.
  long size(Path path) throws IOException;

  /// The file names (without directory) in a directory, sorted. Some may be missing that are no
  /// names of ours.
  List<String> list(Path directory) throws IOException;

  /// Creates a directory and its missing parents.
  void createDirectories(Path directory) throws IOException;

  /// Renames a file or directory, atomically, replacing a file that has the new name.
  void rename(Path from, Path to) throws IOException;

  /// Gives a file a second name, so that both names stand for the same bytes from then on. Returns
  /// false if that is not possible between these two directories.
  default boolean link(Path existing, Path second) throws IOException {
    return false;
  }

  /// Deletes a file or an empty directory; nothing happens if it does not exist.
  void delete(Path path) throws IOException;

  /// Makes creations, renames and deletions in a directory durable.
  void forceDirectory(Path directory) throws IOException;

  /// Bytes that can still be written to the file system that holds `path`, and its size.
  Space space(Path path) throws IOException;

  /// Takes the lock file `path` for this process, creating it if need be. Empty if another process
  /// (or another node of this one) holds it.
  Optional<Lock> tryLock(Path path) throws IOException;

  /// Whether [#open] expects the file to exist.
  enum OpenMode {
    EXISTING,
    CREATE_NEW,
    CREATE_IF_MISSING,

    /// As [#CREATE_NEW], for secrets: only the user of this process may read or write the file.
    CREATE_PRIVATE
  }

  /// An open file. Positions are byte positions from the start. Safe for use by several tasks at
  /// once.
  interface File extends Closeable {
    /// Reads from `position` until `target` is full or the file ends. Returns the number of bytes
    /// read, or -1 if `position` is at or beyond the end.
    int read(ByteBuffer target, long position) throws IOException;

    /// Writes all of `source` at `position`.
    void write(ByteBuffer source, long position) throws IOException;

    long size() throws IOException;

    /// Cuts the file off at `size` bytes.
    void truncate(long size) throws IOException;

    /// Makes all written bytes durable. If this throws, the content of the disk is unknown. The
    /// owner must not try again, but give up the log directory.
    void force() throws IOException;

    /// Runs `use` with the file of the host that stands behind this one, which stays open
    /// meanwhile. A wrapper passes this on, so that sockets can send the file without a copy.
    default void lend(Borrower use) throws IOException {
      use.accept(this);
    }

    @Override
    void close() throws IOException;
  }

  /// See [File#lend].
  @FunctionalInterface
  interface Borrower {
    void accept(File file) throws IOException;
  }

  /// A lock file that is held.
  interface Lock extends Closeable {
    @Override
    void close() throws IOException;
  }

  /// Free and total bytes of a file system.
  record Space(long usableBytes, long totalBytes) {}
}
