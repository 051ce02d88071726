package io.millrace.host;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// File system access. Paths are absolute or relative to the working directory; the simulator
/// treats them as names.
///
/// As on a real file system, there are two kinds of fsync: [File#force] makes the content of a file
/// durable, and [#forceDirectory] the entries of a directory.
///
/// Writes and operations that create a directory entry throw a [DiskFullException] if there is no
/// space. A failed fsync throws a different exception, whatever the cause. Operations that need a
/// file descriptor throw a [ShortageException] if none is available.
public interface Disk {
  /// The alignment that [OpenMode#CREATE_DIRECT] requires.
  int DIRECT_BLOCK_BYTES = 4096;

  /// Opens a file for reading and writing.
  ///
  /// Throws `NoSuchFileException` (for [OpenMode#EXISTING]), `FileAlreadyExistsException` (for
  /// [OpenMode#CREATE_NEW]), `AccessDeniedException` and other IO errors.
  File open(Path path, OpenMode mode) throws IOException;

  /// Opens a file for reading only.
  File openReadOnly(Path path) throws IOException;

  /// Opens a file read-only, bypassing the page cache where the file system supports it. Reads
  /// return what is really on disk, and evict nothing from the cache.
  default File openUncached(Path path) throws IOException {
    return openReadOnly(path);
  }

  boolean exists(Path path) throws IOException;

  boolean isDirectory(Path path) throws IOException;

  /// The size of a file in bytes.
  long size(Path path) throws IOException;

  /// Returns the sorted file names (without the directory). Names that Millrace cannot have created
  /// may be omitted.
  List<String> list(Path directory) throws IOException;

  /// Creates a directory and its missing parents.
  void createDirectories(Path directory) throws IOException;

  /// Renames a file or directory, atomically, replacing a file that has the new name.
  void rename(Path from, Path to) throws IOException;

  /// Creates a hard link. Returns false if that is not possible between these two directories.
  default boolean link(Path existing, Path second) throws IOException {
    return false;
  }

  /// Deletes a file or an empty directory; nothing happens if it does not exist.
  void delete(Path path) throws IOException;

  /// Makes creations, renames and deletions in a directory durable.
  void forceDirectory(Path directory) throws IOException;

  /// Returns the usable and total size of the file system that holds `path`.
  Space space(Path path) throws IOException;

  /// A name that is the same for all paths on one file system, if that is known.
  default String fileSystemOf(Path path) throws IOException {
    return path.toString();
  }

  /// Locks the file `path` for this process, creating it if needed. Returns empty if another
  /// process (or another node in this one) holds the lock.
  Optional<Lock> tryLock(Path path) throws IOException;

  /// Whether [#open] expects the file to exist.
  enum OpenMode {
    EXISTING,
    CREATE_NEW,
    CREATE_IF_MISSING,

    /// As [#CREATE_NEW], for secrets: only the user of this process may read or write the file.
    CREATE_PRIVATE,

    /// Like [#CREATE_NEW], bypassing the page cache where the file system supports it. The
    /// position, length and memory address of every write must be multiples of
    /// [#DIRECT_BLOCK_BYTES].
    CREATE_DIRECT,

    /// Like [#EXISTING], for writes as with [#CREATE_DIRECT]. Other handles of the file see them.
    /// Without direct IO in the file system, opening or writing fails.
    EXISTING_DIRECT;

    /// Whether a missing file is created.
    public boolean creates() {
      return this != EXISTING && this != EXISTING_DIRECT;
    }
  }

  /// An open file. Positions are byte positions from the start. Safe for use by several tasks at
  /// once.
  interface File extends Closeable {
    /// Reads from `position` until `target` is full or the file ends. Returns the number of bytes
    /// read, or -1 if `position` is at or beyond the end.
    int read(ByteBuffer target, long position) throws IOException;

    /// Whether [Disk#openUncached] had to open this file through the page cache.
    default boolean isCachedInstead() {
      return false;
    }

    /// Writes all of `source` at `position`.
    void write(ByteBuffer source, long position) throws IOException;

    /// Writes all of `sources`, one after the other, at `position`. Wrappers delegate this, so that
    /// the pieces are written with one call and without a copy.
    default void write(List<ByteBuffer> sources, long position) throws IOException {
      ByteBuffer joined =
          ByteBuffer.allocate(sources.stream().mapToInt(ByteBuffer::remaining).sum());
      sources.forEach(joined::put);
      write(joined.flip(), position);
    }

    long size() throws IOException;

    /// Truncates the file to `size` bytes.
    void truncate(long size) throws IOException;

    /// Makes all written bytes durable. If this throws, the content on disk is unknown: the owner
    /// must not retry, but take the log directory offline.
    void force() throws IOException;

    /// Runs `use` with the underlying file of the host, which stays open during the call. Wrappers
    /// delegate this, so that sockets can send the file without copying it. `use` may run in a
    /// [Lane].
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

  /// A held file lock.
  interface Lock extends Closeable {
    @Override
    void close() throws IOException;
  }

  /// Free and total bytes of a file system.
  record Space(long usableBytes, long totalBytes) {}
}
