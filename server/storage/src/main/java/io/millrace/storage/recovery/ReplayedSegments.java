package io.millrace.storage.recovery;

import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.storage.checkpoint.JournalLoss;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.PartlyReadableFile;
import io.millrace.storage.flush.FrameSummary;
import io.millrace.storage.flush.JournalFrame;
import io.millrace.storage.producer.LogFiles;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the entries of a journal to their segments, and notes in a log's [JournalLoss] what is
/// missing between them. Every step can be repeated after a crash.
final class ReplayedSegments implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(ReplayedSegments.class);

  /// The maximum number of segments open at the same time.
  private static final int MAX_OPEN = 256;

  /// The memory for runs. Each time it is full, every segment is opened and written.
  private static final long MAX_RUN_BYTES =
      Math.clamp(Runtime.getRuntime().maxMemory() / 16, 4 << 20, 128 << 20);

  private final Disk disk;
  private final Path directory;
  private final boolean mayLackFrames;
  private final LinkedHashMap<Path, Disk.File> open = new LinkedHashMap<>(16, 0.75f, true);
  private final Set<Path> written = new LinkedHashSet<>();
  private final TreeSet<Path> missing = new TreeSet<>();

  /// Consecutive entries of one segment, which share a write.
  private record Run(JournalFrame.Place start, boolean isDoubtful, ByteArrayOutputStream bytes) {
    boolean isContinuedBy(JournalFrame.Place next) {
      return next.baseOffset() == start.baseOffset()
          && next.position() == start.position() + bytes.size();
    }
  }

  /// The open run of each log, by the name of its directory.
  private final Map<String, Run> runs = new LinkedHashMap<>();

  private long runBytes;

  /// @param mayLackFrames whether the journal is damaged
  ReplayedSegments(Disk disk, Path directory, boolean mayLackFrames) {
    this.disk = disk;
    this.directory = directory;
    this.mayLackFrames = mayLackFrames;
  }

  /// The segments that hold data of the journal, and have to be forced.
  Set<Path> written() {
    return written;
  }

  /// Writes an entry, now or in [#flush].
  ///
  /// @param isDoubtful whether the entry may have been invalidated. It then replaces no other data
  void add(JournalFrame.Entry entry, boolean isDoubtful) throws IOException {
    JournalFrame.Place place = entry.place();
    Run run = runs.get(place.log());
    if (run == null || !run.isContinuedBy(place) || run.isDoubtful() != isDoubtful) {
      if (run != null) {
        write(run);
      }
      run = new Run(place, isDoubtful, new ByteArrayOutputStream());
      runs.put(place.log(), run);
    }
    ByteBuffer bytes = entry.bytes();
    run.bytes().write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
    runBytes += bytes.remaining();
    if (runBytes > MAX_RUN_BYTES) {
      flush();
    }
  }

  /// Notes an entry whose data cannot be read. Nothing is lost if it has reached its segment.
  void addUnreadable(FrameSummary.Item item) throws IOException {
    JournalFrame.Place place = item.place();
    Disk.File segment = segment(place);
    if (segment == null) {
      return;
    }
    if (item.dataIn(PartlyReadableFile.of(disk, segment, pathOf(place)), place.position())
        != null) {
      written.add(pathOf(place));
    } else {
      JournalLoss.inSegment(place.baseOffset(), item.nextOffset())
          .addTo(disk, directory.resolve(place.log()));
    }
  }

  void flush() throws IOException {
    for (Run run : runs.values()) {
      write(run);
    }
    runs.clear();
    runBytes = 0;
  }

  /// Writes a run to its segment, unless the segment was deleted.
  private void write(Run run) throws IOException {
    JournalFrame.Place place = run.start();
    Disk.File segment = segment(place);
    if (segment == null) {
      return;
    }
    byte[] bytes = run.bytes().toByteArray();
    if (run.isDoubtful()
        && hasOtherData(
            PartlyReadableFile.of(disk, segment, pathOf(place)), place.position(), bytes)) {
      return;
    }
    if (place.position() > segment.size() && !tryNoteGap(place)) {
      return;
    }
    try {
      segment.write(ByteBuffer.wrap(bytes), place.position());
    } catch (IOException e) {
      if (e instanceof DiskFullException || !tryLeaveBadSectors(segment, place, bytes.length)) {
        throw e;
      }
      Objects.requireNonNull(segment(place)).write(ByteBuffer.wrap(bytes), place.position());
    }
    written.add(pathOf(place));
  }

  /// Replaces a segment by a copy with zeros for its bad sectors, and closes it. Returns false if
  /// it has none.
  private boolean tryLeaveBadSectors(Disk.File segment, JournalFrame.Place place, int count)
      throws IOException {
    PartlyReadableFile damaged = PartlyReadableFile.of(disk, segment, pathOf(place));
    long damageEnd = damaged.findDamageEnd();
    if (damageEnd == 0) {
      return false;
    }
    // Zeros at the end would look like a write that never happened.
    JournalLoss.inSegment(
            place.baseOffset(), damageEnd > place.position() + count ? JournalLoss.UNKNOWN : 0)
        .addTo(disk, directory.resolve(place.log()));
    damaged.replaceByCopy();
    open.remove(pathOf(place));
    segment.close();
    return true;
  }

  /// A file has zeros where nothing has reached the disk.
  private static boolean hasOtherData(Disk.File segment, int position, byte[] bytes)
      throws IOException {
    ByteBuffer present = ByteBuffer.allocate(bytes.length);
    segment.read(present, position);
    for (int i = 0; i < bytes.length; i++) {
      if (present.get(i) != 0 && present.get(i) != bytes[i]) {
        return true;
      }
    }
    return false;
  }

  /// Notes that a segment ends before an entry. Returns false if the log was being truncated, and
  /// the entry must not be written.
  private boolean tryNoteGap(JournalFrame.Place place) throws IOException {
    Path log = directory.resolve(place.log());
    if (disk.exists(log.resolve(LogNames.BEING_TRUNCATED))) {
      if (mayLackFrames) {
        JournalLoss.OF_END.addTo(disk, log);
      }
      return false;
    }
    // If the journal is whole, the segment has lost its end, and with it what bypassed the journal.
    JournalLoss.inSegment(place.baseOffset(), mayLackFrames ? 0 : JournalLoss.UNKNOWN)
        .addTo(disk, log);
    return true;
  }

  private Path pathOf(JournalFrame.Place place) {
    return directory.resolve(place.log()).resolve(LogNames.file(place.baseOffset(), LogNames.LOG));
  }

  private Disk.@Nullable File segment(JournalFrame.Place place) throws IOException {
    Path path = pathOf(place);
    Disk.File known = open.get(path);
    if (known != null || missing.contains(path)) {
      return known;
    }
    closeDownTo(MAX_OPEN - 1);
    try {
      open.put(path, disk.open(path, Disk.OpenMode.EXISTING));
    } catch (NoSuchFileException e) {
      if (mayLackFrames || !wasActive(place)) {
        missing.add(path);
        return null;
      }
      LOG.warn("{} was missing, and is written again from the journal", path);
      open.put(path, disk.open(path, Disk.OpenMode.CREATE_IF_MISSING));
      disk.forceDirectory(directory.resolve(place.log()));
    }
    return open.get(path);
  }

  /// Whether no later segment follows a missing one. Retention and compaction never delete the last
  /// segment, and a truncation invalidates its entries.
  private boolean wasActive(JournalFrame.Place place) throws IOException {
    Path log = directory.resolve(place.log());
    return disk.exists(log)
        && !disk.exists(log.resolve(LogNames.BEING_TRUNCATED))
        && LogFiles.listed(disk, log).segments().stream()
            .allMatch(base -> base < place.baseOffset());
  }

  /// Closes the least recently used segments until only `count` are open.
  private void closeDownTo(int count) throws IOException {
    var files = open.values().iterator();
    while (open.size() > count) {
      files.next().close();
      files.remove();
    }
  }

  @Override
  public void close() throws IOException {
    closeDownTo(0);
  }
}
