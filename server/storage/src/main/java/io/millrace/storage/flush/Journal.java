package io.millrace.storage.flush;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.host.Entropy;
import io.millrace.storage.file.WriteBuffers;
import io.millrace.storage.recovery.JournalReplay;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Makes small appends to many logs durable with one write and one force. After a crash,
/// [JournalReplay] writes them to their segments. [Flusher] describes the whole path of a record.
///
/// Two files are written in turn, each from its beginning, with direct IO where the file system has
/// it. They grow with the load and are then overwritten in place, so a force has no file system
/// metadata to write. [JournalRecycling] decides when a file may be reused. The [JournalHead] says
/// which frames the files must have, so that damage is not mistaken for their end.
public final class Journal {
  public static final String FILE = "millrace-journal-";
  public static final int FILES = 2;

  /// The step by which a file grows, and the size to which an idle one shrinks.
  private static final int GROWTH = 1 << 20;

  /// The size up to which a file grows even if the disk has little space.
  private static final int MIN_FILE_BYTES = 8 << 20;

  /// The part of a file reserved for [#forget]. It has space for dozens of logs, so that logs can
  /// be truncated and deleted when the disk is full.
  private static final int MAX_SPARE_BYTES = 256 << 10;

  /// The same for thousands of logs: a disk of its own has no `disk.reserve.bytes`.
  private static final int MAX_SPARE_BYTES_APART = 16 << 20;

  /// A smaller file is not padded to blocks, which would fill it with a few frames.
  private static final int MIN_ALIGNED_FILE_BYTES = 64 << 10;

  private static final ByteBuffer ZEROS = WriteBuffers.essential(256 << 10).asReadOnlyBuffer();

  /// A round may have to wait until the disk has written one such piece.
  private static final int MIN_ERASE_BYTES = 128 << 10;

  /// Bounds the time that erasing a large file takes.
  private static final int MAX_ERASE_PIECES = 1024;

  /// The maximum size of one write.
  private static final int MAX_FRAME_BYTES = 2 << 20;

  private final Disk disk;
  private final Entropy entropy;
  private final JournalPlace place;
  private final Path directory;
  private final int blockBytes;
  private final int fileBytes;
  private final int frameBytes;
  private final int spareBytes;
  private final LongSupplier checkpointGeneration;

  /// Held while the current file is written and forced. May be taken under the lock of a log.
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final List<Half> halves = new ArrayList<>();

  @GuardedBy("lock")
  private int current;

  /// The frame for invalidations; null until the files are created.
  @GuardedBy("lock")
  private @Nullable JournalFrame frame;

  @GuardedBy("lock")
  private long id;

  @GuardedBy("lock")
  private long sequence;

  /// The sequence number of the last frame with an invalidation.
  @GuardedBy("lock")
  private long lastInvalidation;

  /// The sequence number of the first frame in the current file.
  @GuardedBy("lock")
  private long firstInCurrent = 1;

  @GuardedBy("lock")
  private final FrameSummary.History history = new FrameSummary.History();

  @GuardedBy("lock")
  private @Nullable JournalHead head;

  /// One of the two files. The current one is used under the lock, the other by [JournalRecycling].
  private static final class Half {
    private final Disk.File file;
    private long size;
    private long position;

    /// The position up to which the file may hold records, from this pass or an earlier one.
    private long used;

    /// The position up to which the file has been erased since its release.
    private long erased;

    /// Whether a replay would read the file.
    private boolean isLive;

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
      isLive = true;
      file.write(bytes, position);
      file.force();
      position = end;
    }

    void zero(long from, long to) throws IOException {
      for (long next = from; next < to; next += ZEROS.capacity()) {
        file.write(ZEROS.slice(0, (int) Math.min(ZEROS.capacity(), to - next)), next);
      }
    }

    /// Writes zeros in steps, so that no force of the other file has to wait for all of them.
    void erase(long from, long to) throws IOException {
      for (long next = from; next < to; next += GROWTH) {
        if (next > from) {
          file.force();
        }
        zero(next, Math.min(to, next + GROWTH));
      }
    }

    /// Ensures space for `bytes` more, and grows by a large step if there is none.
    void makeRoom(int bytes, int fileBytes) throws IOException {
      long end = position + bytes;
      if (end > size) {
        grow(Math.max(end, Math.min(fileBytes, end + GROWTH)));
      }
    }

    private void grow(long newSize) throws IOException {
      while (size < newSize) {
        long next = Math.min(newSize, size + ZEROS.capacity());
        zero(size, next);
        size = next;
      }
    }
  }

  /// Creates a journal whose files have at most `fileBytes` each. They are created by the first
  /// write.
  public Journal(
      Disk disk,
      Entropy entropy,
      JournalPlace place,
      int fileBytes,
      LongSupplier checkpointGeneration) {
    this.disk = disk;
    this.entropy = entropy;
    this.place = place;
    this.directory = place.directory();
    this.blockBytes = fileBytes < MIN_ALIGNED_FILE_BYTES ? 1 : Disk.DIRECT_BLOCK_BYTES;
    this.fileBytes = wholeBlocks(fileBytes);
    this.frameBytes = wholeBlocks(Math.min(MAX_FRAME_BYTES, fileBytes / 4));
    this.spareBytes =
        wholeBlocks(
            Math.min(place.isApart() ? MAX_SPARE_BYTES_APART : MAX_SPARE_BYTES, fileBytes / 16));
    this.checkpointGeneration = checkpointGeneration;
  }

  private int wholeBlocks(int bytes) {
    return bytes - bytes % blockBytes;
  }

  /// The most data that one entry may have.
  int maxEntryBytes() {
    return JournalFrame.maxEntryBytes(frameBytes);
  }

  /// The size up to which each file grows.
  int fileBytes() {
    return fileBytes;
  }

  JournalFrame newFrame() {
    return new JournalFrame(frameBytes, blockBytes);
  }

  /// Whether the current file has space for another frame. If not, [#turn] has to come first.
  ///
  /// @param mayGrow whether the disk has space for the file to reach its full size
  public boolean hasSpace(boolean mayGrow) {
    lock.lock();
    try {
      if (halves.isEmpty()) {
        return true;
      }
      Half half = halves.get(current);
      long limit = mayGrow ? fileBytes : Math.min(fileBytes, Math.max(half.size, MIN_FILE_BYTES));
      return half.position + frameBytes + history.newestBytes() <= limit;
    } finally {
      lock.unlock();
    }
  }

  /// Continues in the other file. Returns the logs whose segments have to be forced before
  /// [#releaseOther].
  public List<FlushedLog> turn() throws IOException {
    lock.lock();
    try {
      Half full = halves.get(current);
      if (other().isLive) {
        throw broken("the file to be overwritten has records that may not be in their segments");
      }

      List<FlushedLog> logs = List.copyOf(full.logs);
      full.logs.clear();
      current = (current + 1) % FILES;
      halves.get(current).position = 0;
      halves.get(current).erased = 0;
      firstInCurrent = sequence + 1;
      return logs;
    } finally {
      lock.unlock();
    }
  }

  private Half other() {
    lock.lock();
    try {
      return halves.get((current + 1) % FILES);
    } finally {
      lock.unlock();
    }
  }

  /// Invalidates the other file, durably: in the head, and for a replay without one by erasing its
  /// first frame. All its records must have been forced in their segments.
  public void releaseOther() throws IOException {
    releaseOther(true);
  }

  /// @param isReusedSoon whether the load is going to overwrite the file, so that it is not erased
  void releaseOther(boolean isReusedSoon) throws IOException {
    Half half;
    JournalHead known;
    long firstLive;
    lock.lock();
    try {
      half = other();
      known = Objects.requireNonNull(head);
      firstLive = firstInCurrent;
    } finally {
      lock.unlock();
    }
    known.releaseBefore(firstLive);
    half.zero(0, Math.min(half.used, Disk.DIRECT_BLOCK_BYTES));
    if (isReusedSoon) {
      // Nothing else would overwrite the end of the pass before.
      half.erase(half.position, half.used);
      half.used = half.position;
    }
    half.file.force();
    lock.lock();
    try {
      half.isLive = false;
      half.directories.clear();
    } finally {
      lock.unlock();
    }
  }

  Path directory() {
    return directory;
  }

  /// Whether the files hold any records, or are larger than an idle directory needs.
  boolean isUsed() {
    lock.lock();
    try {
      return halves.stream().anyMatch(half -> half.used > 0 || half.size > GROWTH + spareBytes);
    } finally {
      lock.unlock();
    }
  }

  /// Shrinks the other file to the size that the current one has needed, after [#releaseOther].
  void shrinkOther() throws IOException {
    Half half = released();
    long needed;
    lock.lock();
    try {
      needed = halves.get(current).position + GROWTH + spareBytes;
    } finally {
      lock.unlock();
    }
    if (half.size > needed) {
      half.file.truncate(needed);
      half.size = needed;
      half.used = Math.min(half.used, needed);
      half.file.force();
    }
  }

  boolean isOtherErased() {
    return released().used == 0;
  }

  /// Overwrites the next piece of the other file with zeros, after [#releaseOther].
  void erasePiece() throws IOException {
    Half half = released();
    long from = half.erased;
    int piece = Math.max(MIN_ERASE_BYTES, wholeBlocks(fileBytes / MAX_ERASE_PIECES));
    long to = Math.min(half.used, from + piece);
    half.zero(from, to);
    half.erased = to;
    if (to == half.used || to / GROWTH > from / GROWTH) {
      half.file.force();
    }
    if (to == half.used) {
      half.used = 0;
    }
  }

  private Half released() {
    lock.lock();
    try {
      if (other().isLive) {
        throw broken("the file to be erased has records that may not be in their segments");
      }
      return other();
    } finally {
      lock.unlock();
    }
  }

  /// Makes a round durable, except for the flushes that it marks as dropped. Throws a
  /// [DiskFullException], leaving the journal unchanged, if it must grow and cannot.
  ///
  /// @return the bytes by which the journal has grown
  long write(Round round) throws IOException {
    lock.lock();
    try {
      // Under the lock, so that no entry follows its own invalidation.
      int dropped = 0;
      for (Flush flush : round.flushes) {
        flush.isDropped = !flush.isReplayable();
        dropped += flush.isDropped ? 1 : 0;
      }
      if (dropped == round.flushes.size()) {
        return 0;
      } else if (dropped > 0) {
        round.frame.removeDropped();
      }
      var _ = open();
      long sizeBefore = halves.get(current).size;
      int summaryBytes = wholeBlocks(round.frame.items().summaryBytes() + blockBytes - 1);
      Half half = append(round.frame, history.newestBytes(), spareBytes + summaryBytes);
      for (Flush flush : round.flushes) {
        if (!flush.isDropped && flush.term.tryEnter(firstInCurrent)) {
          half.logs.add(flush.log);
          half.directories.add(flush.directory);
        }
      }
      return half.size - sizeBefore;
    } finally {
      lock.unlock();
    }
  }

  boolean hasEntries(Path log) {
    lock.lock();
    try {
      return halves.stream().anyMatch(half -> half.directories.contains(log));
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
    if (!hasEntries(log)) {
      return false;
    }
    JournalFrame next = open();
    next.putForgotten(log, end);
    // The disk may be full, so a large summary must not make the file grow.
    Half half = halves.get(current);
    long unused = half.size - half.position - spareBytes;
    append(next, Math.clamp(unused, 0, history.newestBytes()), 0);
    lastInvalidation = sequence;
    return true;
  }

  @GuardedBy("lock")
  private JournalFrame open() throws IOException {
    JournalFrame known = frame;
    if (known == null) {
      id = entropy.nextLong() | 1; // never NO_ID
      try {
        for (int i = 0; i < FILES; i++) {
          halves.add(
              new Half(
                  disk.open(
                      directory.resolve(FILE + i),
                      blockBytes == 1 ? Disk.OpenMode.CREATE_NEW : Disk.OpenMode.CREATE_DIRECT)));
          halves.get(i).grow(spareBytes);
        }
        head = JournalHead.open(disk, directory, id);
        head.releaseBefore(firstInCurrent);
        disk.forceDirectory(directory);
        place.mark(disk, id);
      } catch (DiskFullException e) {
        delete();
        throw e;
      }
      known = newFrame();
      frame = known;
    }
    known.clear();
    return known;
  }

  /// Writes a frame. The sequence number advances only after a successful write, because a gap is
  /// damage.
  ///
  /// @param summaryBytes see [JournalFrame#finish]
  /// @param roomBytes the space that must be left in the file after the frame
  @GuardedBy("lock")
  private Half append(JournalFrame next, int summaryBytes, int roomBytes) throws IOException {
    long generation = checkpointGeneration.getAsLong();
    ByteBuffer bytes = next.finish(id, sequence + 1, generation, history.bytes(), summaryBytes);
    Half half = halves.get(current);
    half.makeRoom(bytes.remaining() + roomBytes, fileBytes);
    int position = Math.toIntExact(half.position);
    half.append(bytes);
    sequence++;
    history.commit(next.items(), sequence, generation, current, position, lastInvalidation);
    Objects.requireNonNull(head).note(history.bytes());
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
      if (head != null) {
        head.close();
        head = null;
      }
      if (!halves.isEmpty()) {
        // After a turn, the current file is the older one until its first frame is written.
        int older = halves.get(current).position == 0 ? current : (current + 1) % FILES;
        halves.clear();
        place.unmark(disk);
        delete(disk, directory, older);
      }
    } finally {
      lock.unlock();
    }
  }

  /// Removes the head first, which would miss the other files, and then the older file. If a crash
  /// left only that one, entries that the newer one invalidates would be replayed over later
  /// records.
  public static void delete(Disk disk, Path directory, int older) throws IOException {
    disk.delete(directory.resolve(JournalHead.FILE));
    disk.forceDirectory(directory);
    for (int i = 0; i < FILES; i++) {
      disk.delete(directory.resolve(FILE + (older + i) % FILES));
      disk.forceDirectory(directory);
    }
  }
}
