package io.millrace.storage.recovery;

import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.host.Host;
import io.millrace.storage.checkpoint.DirectoryCheckpoint;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.flush.Journal;
import io.millrace.storage.flush.JournalFrame;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replays the [Journal] into the segments, after a crash and before a log is opened. The segments
/// then hold every acknowledged record again. If the disk is full, the replay is repeated later.
public final class JournalReplay {
  private static final Logger LOG = LoggerFactory.getLogger(JournalReplay.class);

  /// The maximum number of segments open at the same time.
  private static final int MAX_OPEN = 256;

  /// The memory for runs. Each time it is full, every segment is opened and written.
  private static final long MAX_RUN_BYTES =
      Math.clamp(Runtime.getRuntime().maxMemory() / 16, 4 << 20, 128 << 20);

  private final Host host;
  private final Disk disk;
  private final Path directory;

  /// Invalidates all entries up to a frame for segments below `end`.
  private record Cut(long sequence, long end) {}

  /// The invalidations of each log, by directory name.
  private final Map<String, List<Cut>> cuts = new TreeMap<>();

  /// The generation of the checkpoint before the last frame.
  private long lastGeneration;

  private final LinkedHashMap<Path, Disk.File> open = new LinkedHashMap<>(16, 0.75f, true);
  private final Set<Path> written = new LinkedHashSet<>();
  private final TreeSet<Path> missing = new TreeSet<>();

  /// Consecutive entries of one segment, which share a write.
  private record Run(long baseOffset, int position, ByteArrayOutputStream bytes) {}

  /// The open run of each log, by the name of its directory.
  private final Map<String, Run> runs = new LinkedHashMap<>();

  private long runBytes;

  private JournalReplay(Host host, Path directory) {
    this.host = host;
    this.disk = host.disk();
    this.directory = directory;
  }

  /// Brings the segments of a log directory up to date, durably, and removes the journal. Returns
  /// the segments that were written to.
  ///
  /// @param generationWithoutJournal from the last checkpoint: see [DirectoryCheckpoint.Content]
  public static Set<Path> run(Host host, Path directory, long generationWithoutJournal)
      throws IOException {
    Disk disk = host.disk();
    List<Part> parts = new ArrayList<>();
    JournalReplay replay = new JournalReplay(host, directory);
    try {
      for (int i = 0; i < Journal.FILES; i++) {
        Path path = directory.resolve(Journal.FILE + i);
        if (disk.exists(path)) {
          parts.add(Part.of(i, disk.openReadOnly(path)));
        }
      }
      if (parts.isEmpty()) {
        return Set.of();
      }
      parts.sort(Comparator.comparingLong(Part::firstSequence));
      replay.replay(parts, generationWithoutJournal);
    } finally {
      for (Part part : parts) {
        part.file().close();
      }
    }
    Journal.delete(disk, directory, parts.getFirst().number());
    return replay.written;
  }

  /// One of the files.
  ///
  /// @param firstSequence the sequence number of its first frame; `Long.MAX_VALUE` if it has none
  private record Part(int number, Disk.File file, long firstSequence) {
    static Part of(int number, Disk.File file) throws IOException {
      JournalFrame.Stored first = JournalFrame.read(file, 0);
      return new Part(number, file, first == null ? Long.MAX_VALUE : first.sequence());
    }
  }

  private interface Visitor {
    void frame(JournalFrame.Stored frame) throws IOException;
  }

  private void replay(List<Part> parts, long generationWithoutJournal) throws IOException {
    forEach(parts, this::note);
    // A version without journal support may have written a checkpoint after the last frame. It may
    // also have truncated logs.
    if (generationWithoutJournal > lastGeneration) {
      LOG.warn(
          "{}: the journal is not used: an earlier version has written to the logs after it",
          directory);
      return;
    }
    try {
      writeAll(parts);
    } catch (DiskFullException e) {
      writeWithOwnSpace(parts);
    }
    SegmentTails.forceAll(host, written);
  }

  private void writeAll(List<Part> parts) throws IOException {
    try {
      forEach(parts, this::write);
      writeRuns();
    } finally {
      runs.clear();
      runBytes = 0;
      close(0);
    }
  }

  /// Replays on a full disk, with the space that the journal itself can give up: the unused ends of
  /// its files, and the older file once its entries are in the segments.
  private void writeWithOwnSpace(List<Part> parts) throws IOException {
    long remaining = 0;
    for (Part part : parts) {
      long used = forEach(part, _ -> {});
      truncate(part, used);
      remaining += used;
    }
    try {
      writeAll(parts.subList(0, parts.size() - 1));
      SegmentTails.forceAll(host, written);
      for (Part older : parts.subList(0, parts.size() - 1)) {
        truncate(older, 0);
      }
      writeAll(List.of(parts.getLast()));
    } catch (DiskFullException e) {
      throw new DiskFullException(
          "%s is full, and acknowledged records are still to be written from its journal. They are safe there. Free up to %d MB"
              .formatted(directory, Math.ceilDiv(remaining, 1 << 20)),
          e);
    }
  }

  private void truncate(Part part, long size) throws IOException {
    try (Disk.File file =
        disk.open(directory.resolve(Journal.FILE + part.number()), Disk.OpenMode.EXISTING)) {
      file.truncate(size);
      file.force();
    }
  }

  /// Visits the frames of all files in order. A file's last frame is followed by stale frames from
  /// an earlier pass, which have lower sequence numbers.
  private static void forEach(List<Part> parts, Visitor visitor) throws IOException {
    for (Part part : parts) {
      var _ = forEach(part, visitor);
    }
  }

  /// Returns the position after the last frame.
  private static long forEach(Part part, Visitor visitor) throws IOException {
    long position = 0;
    long next = part.firstSequence();
    JournalFrame.Stored frame = JournalFrame.read(part.file(), position);
    while (frame != null && frame.sequence() == next) {
      position += frame.sizeInBytes();
      next++;
      visitor.frame(frame);
      frame = JournalFrame.read(part.file(), position);
    }
    return position;
  }

  private void note(JournalFrame.Stored frame) {
    lastGeneration = frame.checkpointGeneration();
    for (JournalFrame.Entry entry = frame.next(); entry != null; entry = frame.next()) {
      if (entry.isVoid()) {
        cuts.computeIfAbsent(entry.log(), _ -> new ArrayList<>())
            .add(new Cut(frame.sequence(), entry.baseOffset()));
      }
    }
  }

  private void write(JournalFrame.Stored frame) throws IOException {
    for (JournalFrame.Entry entry = frame.next(); entry != null; entry = frame.next()) {
      if (!entry.log().isEmpty() && !isInvalidated(entry, frame.sequence())) {
        collect(entry);
      }
    }
    if (runBytes > MAX_RUN_BYTES) {
      writeRuns();
    }
  }

  private boolean isInvalidated(JournalFrame.Entry entry, long sequence) {
    return cuts.getOrDefault(entry.log(), List.of()).stream()
        .anyMatch(cut -> sequence <= cut.sequence() && entry.baseOffset() < cut.end());
  }

  private void collect(JournalFrame.Entry entry) throws IOException {
    Run run = runs.get(entry.log());
    if (run == null
        || run.baseOffset() != entry.baseOffset()
        || run.position() + run.bytes().size() != entry.position()) {
      if (run != null) {
        write(entry.log(), run);
      }
      run = new Run(entry.baseOffset(), entry.position(), new ByteArrayOutputStream());
      runs.put(entry.log(), run);
    }
    ByteBuffer bytes = entry.bytes();
    run.bytes().write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
    runBytes += bytes.remaining();
  }

  private void writeRuns() throws IOException {
    for (Map.Entry<String, Run> run : runs.entrySet()) {
      write(run.getKey(), run.getValue());
    }
    runs.clear();
    runBytes = 0;
  }

  /// Writes a run to its segment. Does nothing if the segment was deleted, or ends before the run:
  /// then the log was being truncated.
  private void write(String log, Run run) throws IOException {
    Path path = directory.resolve(log).resolve(LogNames.file(run.baseOffset(), LogNames.LOG));
    Disk.File segment = segment(path);
    if (segment != null && run.position() <= segment.size()) {
      segment.write(ByteBuffer.wrap(run.bytes().toByteArray()), run.position());
      written.add(path);
    }
  }

  private Disk.@Nullable File segment(Path path) throws IOException {
    Disk.File known = open.get(path);
    if (known != null || missing.contains(path)) {
      return known;
    }
    close(MAX_OPEN - 1);
    try {
      Disk.File opened = disk.open(path, Disk.OpenMode.EXISTING);
      open.put(path, opened);
      return opened;
    } catch (NoSuchFileException e) {
      missing.add(path);
      return null;
    }
  }

  /// Closes the least recently used segments until only `count` are open.
  private void close(int count) throws IOException {
    var files = open.values().iterator();
    while (open.size() > count) {
      files.next().close();
      files.remove();
    }
  }
}
