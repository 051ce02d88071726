package io.millrace.storage.flush;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.storage.recovery.JournalReplay;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Makes small appends to many logs durable with one write and one force. The data is also in the
/// segments, which are forced later. After a crash, [JournalReplay] rewrites it to the segments.
///
/// Two files are written alternately, each from its beginning. Since their bytes are overwritten, a
/// force has no file system metadata to write. Before a file is reused, the segments that have data
/// in it must be forced: see [#turn].
public final class Journal {
  public static final String FILE = "millrace-journal-";
  public static final int FILES = 2;

  /// The step by which a file grows on its first pass.
  private static final int GROWTH = 1 << 20;

  /// The part of a file reserved for [#forget]. It has space for hundreds of logs, so that logs can
  /// be truncated and deleted when the disk is full.
  private static final int MAX_SPARE_BYTES = 64 << 10;

  private static final ByteBuffer ZEROS = ByteBuffer.allocate(64 << 10).asReadOnlyBuffer();

  /// The maximum size of one write.
  private static final int MAX_FRAME_BYTES = 512 << 10;

  private final Disk disk;
  private final Path directory;
  private final int fileBytes;
  private final int frameBytes;
  private final int spareBytes;
  private final LongSupplier checkpointGeneration;

  /// Held while the journal is written and forced. May be taken under the lock of a log.
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final List<Half> halves = new ArrayList<>();

  @GuardedBy("lock")
  private int current;

  @GuardedBy("lock")
  private @Nullable JournalFrame frame;

  @GuardedBy("lock")
  private long sequence;

  /// One of the two files.
  private static final class Half {
    private final Disk.File file;
    private long size;
    private long position;

    /// The position up to which the file may hold records, from this pass or an earlier one.
    private long used;

    /// The logs whose segments have to be forced before the file is reused.
    private final Set<FlushedLog> logs = new LinkedHashSet<>();

    /// The directories of the logs that have entries in it.
    private final Set<Path> directories = new HashSet<>();

    Half(Disk.File file) {
      this.file = file;
    }

    void append(ByteBuffer bytes) throws IOException {
      long end = position + bytes.remaining();
      used = Math.max(used, end);
      file.write(bytes, position);
      file.force();
      if (position == 0) {
        directories.clear(); // the old content is no longer readable
      }
      position = end;
    }

    /// Erases the first frame first. If it survived a crash and a later frame did not, invalidated
    /// entries would be replayed.
    void erase() throws IOException {
      for (long from = 0; from < used; ) {
        long to = from == 0 ? Math.min(used, ZEROS.capacity() / 16) : used;
        while (from < to) {
          int count = (int) Math.min(ZEROS.capacity(), to - from);
          file.write(ZEROS.slice(0, count), from);
          from += count;
        }
        file.force();
      }
      used = 0;
      directories.clear();
    }

    /// Ensures space for `bytes` more, growing the file by a large step if necessary.
    void makeRoom(int bytes, int fileBytes) throws IOException {
      long end = position + bytes;
      if (end > size) {
        grow(Math.max(end, Math.min(fileBytes, end + GROWTH)));
      }
    }

    private void grow(long newSize) throws IOException {
      while (size < newSize) {
        int count = (int) Math.min(ZEROS.capacity(), newSize - size);
        file.write(ZEROS.slice(0, count), size);
        size += count;
      }
    }
  }

  /// @param fileBytes the size of each file
  /// @param checkpointGeneration the generation of the last checkpoint of the log directory
  public Journal(Disk disk, Path directory, int fileBytes, LongSupplier checkpointGeneration) {
    this.disk = disk;
    this.directory = directory;
    this.fileBytes = fileBytes;
    this.frameBytes = Math.min(MAX_FRAME_BYTES, fileBytes / 4);
    this.spareBytes = Math.min(MAX_SPARE_BYTES, fileBytes / 16);
    this.checkpointGeneration = checkpointGeneration;
  }

  /// The maximum number of log bytes in one write. The names of the logs take part of this space.
  int maxBytes() {
    return frameBytes;
  }

  /// Whether the current file has space for another frame. If not, call [#turn] first.
  public boolean hasSpace() {
    lock.lock();
    try {
      return halves.isEmpty() || halves.get(current).position + frameBytes <= fileBytes;
    } finally {
      lock.unlock();
    }
  }

  /// Switches to the other file. Returns the logs whose segments must be forced before the current
  /// file is reused, that is, before the next call.
  public List<FlushedLog> turn() {
    lock.lock();
    try {
      Half full = halves.get(current);
      if (!halves.get((current + 1) % FILES).logs.isEmpty()) {
        throw broken("the file to be overwritten has logs that were never handed out to be forced");
      }
      List<FlushedLog> logs = List.copyOf(full.logs);
      full.logs.clear();
      current = (current + 1) % FILES;
      halves.get(current).position = 0;
      return logs;
    } finally {
      lock.unlock();
    }
  }

  /// Whether the files hold any records.
  boolean isUsed() {
    lock.lock();
    try {
      return halves.stream().anyMatch(half -> half.used > 0);
    } finally {
      lock.unlock();
    }
  }

  /// Like [#turn], but also overwrites the other file with zeros.
  List<FlushedLog> eraseAndTurn() throws IOException {
    lock.lock();
    try {
      // The older file first: after a turn that is the current one, until its first frame.
      if (halves.get(current).position == 0) {
        halves.get(current).erase();
      }
      halves.get((current + 1) % FILES).erase();
      return turn();
    } finally {
      lock.unlock();
    }
  }

  /// Makes the tails of logs durable. Returns the flushes that were written: the others did not
  /// fit, or their logs were truncated or closed meanwhile. Throws a [DiskFullException], leaving
  /// the journal unchanged, if it must grow and cannot.
  public List<Flush> write(List<Flush> flushes) throws IOException {
    lock.lock();
    try {
      JournalFrame next = open();
      List<Flush> written = new ArrayList<>(flushes.size());
      for (Flush flush : flushes) {
        if (next.put(flush.unflushed())) {
          written.add(flush);
        }
      }
      if (!written.isEmpty()) {
        ByteBuffer bytes = finish(next);
        halves.get(current).makeRoom(bytes.remaining() + spareBytes, fileBytes);
        Half half = append(bytes);
        for (Flush flush : written) {
          half.logs.add(flush.log());
          half.directories.add(flush.unflushed().directory());
        }
      }
      return written;
    } finally {
      lock.unlock();
    }
  }

  /// Durably invalidates all entries of the log in a directory, because the log was truncated or
  /// its directory name is about to be reused. No flush of the log that began before this call is
  /// written after it.
  public void forget(Path log) throws IOException {
    lock.lock();
    try {
      if (forgetSegments(log, Long.MAX_VALUE)) {
        halves.forEach(half -> half.directories.remove(log));
      }
    } finally {
      lock.unlock();
    }
  }

  /// Invalidates the entries for the segments of a log that begin below `offset`.
  void forgetBelow(Path log, long offset) throws IOException {
    lock.lock();
    try {
      forgetSegments(log, offset);
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private boolean forgetSegments(Path log, long end) throws IOException {
    if (halves.stream().noneMatch(half -> half.directories.contains(log))) {
      return false;
    }
    JournalFrame next = open();
    next.putForgotten(log, end);
    ByteBuffer bytes = finish(next);
    halves.get(current).makeRoom(bytes.remaining(), fileBytes);
    append(bytes);
    return true;
  }

  @GuardedBy("lock")
  private JournalFrame open() throws IOException {
    JournalFrame known = frame;
    if (known == null) {
      try {
        for (int i = 0; i < FILES; i++) {
          halves.add(new Half(disk.open(directory.resolve(FILE + i), Disk.OpenMode.CREATE_NEW)));
          halves.get(i).grow(spareBytes);
        }
      } catch (DiskFullException e) {
        delete();
        throw e;
      }
      disk.forceDirectory(directory);
      known = new JournalFrame(frameBytes);
      frame = known;
    }
    known.clear();
    return known;
  }

  @GuardedBy("lock")
  private ByteBuffer finish(JournalFrame next) {
    return next.finish(sequence + 1, checkpointGeneration.getAsLong());
  }

  /// The sequence number advances only after a successful write, because replay stops at a gap.
  @GuardedBy("lock")
  private Half append(ByteBuffer bytes) throws IOException {
    Half half = halves.get(current);
    if (half.position + bytes.remaining() > half.size) {
      throw broken(
          "a frame ends at %d in a file of %d bytes"
              .formatted(half.position + bytes.remaining(), half.size));
    }
    half.append(bytes);
    sequence++;
    return half;
  }

  private IllegalStateException broken(String problem) {
    return new IllegalStateException("the journal of " + directory + ": " + problem);
  }

  /// Durably deletes the files. All segments must have been forced.
  void delete() throws IOException {
    lock.lock();
    try {
      for (Half half : halves) {
        half.file.close();
      }
      if (!halves.isEmpty()) {
        // After a turn, the current file is the older one until its first frame is written.
        int older = halves.get(current).position == 0 ? current : (current + 1) % FILES;
        halves.clear();
        delete(disk, directory, older);
      }
    } finally {
      lock.unlock();
    }
  }

  /// Removes the older file first. If a crash left only that one, entries that the newer one
  /// invalidates would be replayed over later records.
  public static void delete(Disk disk, Path directory, int older) throws IOException {
    for (int i = 0; i < FILES; i++) {
      disk.delete(directory.resolve(FILE + (older + i) % FILES));
      disk.forceDirectory(directory);
    }
  }
}
