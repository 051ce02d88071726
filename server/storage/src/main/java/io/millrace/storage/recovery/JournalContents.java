package io.millrace.storage.recovery;

import io.millrace.host.Disk;
import io.millrace.storage.file.PartlyReadableFile;
import io.millrace.storage.flush.FrameSummary;
import io.millrace.storage.flush.Journal;
import io.millrace.storage.flush.JournalFrame;
import io.millrace.storage.flush.JournalHead;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The frames of a [Journal] that a replay needs, in their order, and the damage among them.
///
/// Frames have consecutive sequence numbers, and each was durable before the next was written. So a
/// missing number is damage if a later frame or the [JournalHead] shows that it was written. A
/// missing frame is usually *summarized* by them. If not, it is *unknown*, and may have concerned
/// any log.
public final class JournalContents implements Closeable {
  private final Disk disk;
  private final Path directory;
  private final List<JournalFile> files = new ArrayList<>();
  private final List<Frame> frames = new ArrayList<>();
  private final SortedSet<String> damagedFiles = new TreeSet<>();
  private JournalHead.@Nullable Content head;

  /// The last frame of a file that was either released or damaged at its beginning; 0 if none was.
  private long maybeReleasedUpTo;

  private @Nullable Frame afterUnknown;

  /// The last unknown frame that may hold an invalidation; 0 if there is none.
  private long doubtfulUpTo;

  private boolean lacksInvalidation;
  private boolean isEndUnknown;

  /// A frame of which at least the summary is known.
  sealed interface Frame {
    long sequence();

    long checkpointGeneration();

    /// The entries that invalidate earlier ones.
    List<JournalFrame.Place> invalidations();

    record Whole(JournalFile.Found found) implements Frame {
      @Override
      public long sequence() {
        return found.sequence();
      }

      @Override
      public long checkpointGeneration() {
        return found.header().checkpointGeneration();
      }

      @Override
      public List<JournalFrame.Place> invalidations() {
        return found.invalidations();
      }
    }

    record Summarized(FrameSummary summary) implements Frame {
      @Override
      public long sequence() {
        return summary.sequence();
      }

      @Override
      public long checkpointGeneration() {
        return summary.checkpointGeneration();
      }

      @Override
      public List<JournalFrame.Place> invalidations() {
        return summary.items().stream()
            .map(FrameSummary.Item::place)
            .filter(JournalFrame.Place::isInvalidation)
            .toList();
      }
    }
  }

  private JournalContents(Disk disk, Path directory) {
    this.disk = disk;
    this.directory = directory;
  }

  /// Reads the journal of a log directory, and changes nothing.
  ///
  /// @param checkpointGeneration that of the directory's checkpoint
  public static JournalContents read(Disk disk, Path directory, long checkpointGeneration)
      throws IOException {
    JournalContents contents = new JournalContents(disk, directory);
    try {
      contents.readFiles(checkpointGeneration);
      return contents;
    } catch (IOException | RuntimeException e) {
      contents.close();
      throw e;
    }
  }

  private void readFiles(long checkpointGeneration) throws IOException {
    for (int i = 0; i < Journal.FILES; i++) {
      Path path = directory.resolve(Journal.FILE + i);
      if (disk.exists(path)) {
        files.add(new JournalFile(i, PartlyReadableFile.open(disk, path)));
      }
    }

    Optional<Long> id =
        files.stream()
            .map(JournalFile::first)
            .filter(Objects::nonNull)
            .map(first -> first.header().journalId())
            .findFirst();
    Optional<JournalHead.Content> stored = JournalHead.read(disk, directory);
    if (stored.isEmpty()
        && id.orElse(JournalFrame.NO_ID) != JournalFrame.NO_ID
        && disk.exists(directory.resolve(JournalHead.FILE))) {
      damagedFiles.add(JournalHead.FILE);
    }
    if (files.isEmpty() && !isRecent(stored, checkpointGeneration)) {
      return;
    }
    // An earlier version leaves the head of another journal in place.
    JournalHead.Content own = stored.filter(each -> each.id() == id.orElse(each.id())).orElse(null);
    head = own;
    if (own == null) {
      List<JournalFile.Found> found = findWithoutHead(id.orElse(JournalFrame.NO_ID));
      arrange(found, found.isEmpty() ? 0 : found.getFirst().sequence(), List.of());
    } else {
      arrange(find(own), own.firstLive(), own.summaries());
    }
    checkEnd();
  }

  /// After a loss of power the head may not know the last frames. So a bad sector where the next
  /// frame would be is not taken for the end.
  private void checkEnd() throws IOException {
    JournalFile.Found last = null;
    if (!frames.isEmpty()) {
      if (!(frames.getLast() instanceof Frame.Whole(JournalFile.Found found))) {
        return;
      }
      last = found;
    }
    for (JournalFile file : files) {
      if (file.isUnreadableAt(last != null && last.file() == file ? last.end() : 0)) {
        isEndUnknown = true;
        damagedFiles.add(Journal.FILE + file.number());
      }
    }
  }

  /// Whether unknown frames may follow the last one.
  boolean isEndUnknown() {
    return isEndUnknown;
  }

  /// Whether a head without its files shows that they were lost. An earlier version deletes the
  /// files and leaves the head, but it also writes checkpoints.
  private static boolean isRecent(Optional<JournalHead.Content> head, long checkpointGeneration) {
    return head.stream()
        .flatMap(each -> each.summaries().stream())
        .anyMatch(last -> last.checkpointGeneration() + 1 >= checkpointGeneration);
  }

  private List<JournalFile.Found> find(JournalHead.Content own) throws IOException {
    List<JournalFile.Found> found = new ArrayList<>();
    for (JournalFile file : files) {
      found.addAll(file.frames(own.id(), own.firstLive()));
    }
    return inOrder(found);
  }

  /// Without a head, a file whose first frame is unreadable may have been released, or a crash may
  /// have interrupted its next pass. It is certainly needed only if it continues the other file.
  private List<JournalFile.Found> findWithoutHead(long id) throws IOException {
    List<JournalFile.Found> found = new ArrayList<>();
    for (JournalFile file : files) {
      if (file.first() != null) {
        found.addAll(file.frames(id, 0));
      }
    }
    long lastLive = found.stream().mapToLong(JournalFile.Found::sequence).max().orElse(0);
    for (JournalFile file : files) {
      List<JournalFile.Found> rest = file.first() == null ? file.frames(id, 0) : List.of();
      if (rest.isEmpty()) {
        continue;
      }
      if (lastLive > 0 && rest.getFirst().sequence() > lastLive) {
        found.addAll(rest);
      } else if (lastLive == 0 || !file.beginsWithZeros()) {
        found.addAll(rest);
        maybeReleasedUpTo = Math.max(maybeReleasedUpTo, rest.getLast().sequence());
      }
    }
    return inOrder(found);
  }

  private static List<JournalFile.Found> inOrder(List<JournalFile.Found> found) {
    found.sort(Comparator.comparingLong(JournalFile.Found::sequence));
    return found;
  }

  /// Lists the frames from `first` on, with summaries in place of the missing ones.
  private void arrange(List<JournalFile.Found> found, long first, List<FrameSummary> last)
      throws IOException {
    long next = first;
    for (JournalFile.Found each : found) {
      if (next <= maybeReleasedUpTo) {
        next = each.sequence(); // A crash may have interrupted the erasure of that file.
      } else if (each.sequence() > next) {
        next = addSummarized(each.read().summaries(), next, each.sequence());
      }
      add(new Frame.Whole(each), next);
      next = each.sequence() + 1;
      if (each.isCorrected()) {
        damagedFiles.add(Journal.FILE + each.file().number());
      }
    }
    var _ = addSummarized(last, next, Long.MAX_VALUE);
  }

  /// Adds the summarized frames from `from` up to `to`. Returns the number after the last of them.
  private long addSummarized(List<FrameSummary> newestFirst, long from, long to) {
    long next = from;
    for (FrameSummary summary : newestFirst.reversed()) {
      if (summary.sequence() >= next && summary.sequence() < to) {
        add(new Frame.Summarized(summary), next);
        damagedFiles.add(Journal.FILE + summary.file());
        next = summary.sequence() + 1;
      }
    }
    return next;
  }

  private void add(Frame frame, long expectedSequence) {
    frames.add(frame);
    if (frame.sequence() > expectedSequence) {
      afterUnknown = frame;
      if (!(frame instanceof Frame.Summarized(FrameSummary summary))) {
        doubtfulUpTo = frame.sequence() - 1;
      } else if (summary.lastInvalidation() >= expectedSequence) {
        doubtfulUpTo = summary.lastInvalidation();
        lacksInvalidation = true;
      }
      files.forEach(file -> damagedFiles.add(Journal.FILE + file.number()));
    }
  }

  List<Frame> frames() {
    return frames;
  }

  public boolean isEmpty() {
    return frames.isEmpty();
  }

  /// The names of the files that are damaged or missing.
  public SortedSet<String> damagedFiles() {
    return damagedFiles;
  }

  /// The first frame after the last unknown one; null if no frame is unknown.
  @Nullable Frame afterUnknown() {
    return afterUnknown;
  }

  /// Whether an unknown frame may have invalidated the entries of this one.
  boolean isDoubtful(Frame frame) {
    return frame.sequence() <= Math.max(maybeReleasedUpTo, doubtfulUpTo);
  }

  /// Whether an unknown frame certainly held an invalidation.
  boolean lacksInvalidation() {
    return lacksInvalidation;
  }

  /// Whether frames may be missing, so that a segment can end before a later entry.
  boolean mayLackFrames() {
    return maybeReleasedUpTo > 0 || !damagedFiles.isEmpty();
  }

  /// Whether this is the journal with that id, as far as anything of it is left.
  public boolean hasId(long id) {
    return head != null
        ? head.id() == id
        : files.stream()
            .map(JournalFile::first)
            .anyMatch(first -> first != null && first.header().journalId() == id);
  }

  JournalHead.@Nullable Content head() {
    return head;
  }

  List<JournalFile> files() {
    return files;
  }

  /// The number of the file with the oldest frames, or of one without frames if there is one.
  int olderFile() {
    for (Frame frame : frames.reversed()) {
      if (frame instanceof Frame.Whole(JournalFile.Found newest)) {
        return (newest.file().number() + 1) % Journal.FILES;
      }
    }
    return 0;
  }

  @Override
  public void close() throws IOException {
    for (JournalFile file : files) {
      file.close();
    }
  }
}
