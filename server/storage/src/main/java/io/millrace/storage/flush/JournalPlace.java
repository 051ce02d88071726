package io.millrace.storage.flush;

import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.host.DurableDirectories;
import io.millrace.protocol.Uuid;
import io.millrace.storage.file.SmallFile;
import io.millrace.storage.health.LogDirectoryException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Where the [Journal] of a log directory is: in that directory, or below `log.journal.dir`.
///
/// While a journal elsewhere may have records, the file `millrace-journal-place` of the log
/// directory has three lines: the journal's id, its directory, and the log directory. So a start
/// finds the journal whatever the settings say by then, and notices if it is gone.
public record JournalPlace(Path logDirectory, Path directory) {
  public static final String FILE = Journal.FILE + "place";

  /// An empty journal file in the log directory. A version that does not know [#FILE] removes it,
  /// and so shows that the journal elsewhere is outdated.
  private static final String WITNESS = Journal.FILE + 1;

  /// An empty file that exists while a journal in the log directory may have records. Its name
  /// differs from theirs, so that it outlasts their removal.
  public static final String IN_USE = "millrace-needs-journal";

  private static final Logger LOG = LoggerFactory.getLogger(JournalPlace.class);

  /// A journal that a crash has left.
  ///
  /// @param id [JournalFrame#NO_ID] if it is in the log directory, where any journal is the right
  ///   one
  public record Left(JournalPlace place, long id) {}

  public static JournalPlace in(Path logDirectory) {
    return new JournalPlace(logDirectory, logDirectory);
  }

  /// The name depends on the path too, because a copy of a log directory has the same id. Its
  /// ending keeps it from looking like a partition.
  public static JournalPlace below(Path root, Path logDirectory, Uuid directoryId) {
    String name = "journal-%s-%x.d".formatted(directoryId, nameOf(logDirectory).hashCode());
    return new JournalPlace(logDirectory, root.toAbsolutePath().resolve(name));
  }

  private static String nameOf(Path path) {
    return path.toAbsolutePath().normalize().toString();
  }

  public boolean isApart() {
    return !directory.equals(logDirectory);
  }

  /// Creates the directory, durably, and removes a journal that is no longer needed. Call after the
  /// replay.
  public void prepare(Disk disk) throws IOException {
    if (!isApart()) {
      return;
    }
    boolean isRootNew = !disk.exists(SmallFile.directoryOf(directory));
    try {
      DurableDirectories.create(disk, directory);
    } catch (DiskFullException e) {
      throw new DiskFullException("no space for " + directory + " (log.journal.dir)");
    } catch (FileSystemException e) {
      throw new LogDirectoryException(
          "cannot create %s (%s). Choose another log.journal.dir".formatted(directory, e));
    }
    if (isRootNew) {
      LOG.warn("Created log.journal.dir {}. Check that its disk is mounted", directory.getParent());
    }

    Journal.delete(disk, directory, 0);
  }

  /// Makes a small write, which returns only if the journal's own disk responds.
  public void probe(Disk disk) {
    Path file = directory.resolve("probe");
    try {
      SmallFile.replace(disk, file, "\n");
      disk.delete(file);
    } catch (IOException e) {
      LOG.debug("cannot write {}", file, e); // The journal reports its own errors.
    }
  }

  /// Names the log directory for a message about its disks.
  public String describe() {
    return isApart()
        ? logDirectory + " (or its journal in " + directory + ")"
        : logDirectory.toString();
  }

  /// Records the place, durably, before the journal gets its first frame.
  void mark(Disk disk, long id) throws IOException {
    if (isApart()) {
      disk.open(logDirectory.resolve(WITNESS), Disk.OpenMode.CREATE_IF_MISSING).close();
      disk.forceDirectory(logDirectory);
      SmallFile.replace(
          disk,
          logDirectory.resolve(FILE),
          id + "\n" + nameOf(directory) + "\n" + nameOf(logDirectory) + "\n");
    } else {
      disk.open(logDirectory.resolve(IN_USE), Disk.OpenMode.CREATE_IF_MISSING).close();
      disk.forceDirectory(logDirectory);
    }
  }

  /// Records, durably, that all records of the journal are forced in their segments.
  public void unmark(Disk disk) throws IOException {
    if (isApart()) {
      disk.delete(logDirectory.resolve(FILE));
      disk.forceDirectory(logDirectory);
      disk.delete(logDirectory.resolve(WITNESS));
    } else if (isInUse(disk)) {
      disk.delete(logDirectory.resolve(IN_USE));
      disk.forceDirectory(logDirectory);
    }
  }

  /// Whether a journal in the log directory was in use when the last process ended.
  public boolean isInUse(Disk disk) throws IOException {
    return !isApart() && disk.exists(logDirectory.resolve(IN_USE));
  }

  /// Finds the journal to replay. Throws a [LogDirectoryException] if it cannot be reached, or
  /// belongs to the directory that this one is a copy of.
  public static Left find(Disk disk, Path logDirectory) throws IOException {
    Path file = logDirectory.resolve(FILE);
    List<String> lines =
        SmallFile.readText(disk, file).map(text -> text.lines().toList()).orElse(null);
    if (lines == null) {
      return new Left(in(logDirectory), JournalFrame.NO_ID);
    }
    String remedy =
        "Copy the files of its journal into " + logDirectory + ", and delete " + FILE + " there";
    Left left;
    try {
      left =
          new Left(
              new JournalPlace(logDirectory, Path.of(lines.get(1))), Long.parseLong(lines.get(0)));
      if (!lines.get(2).equals(nameOf(logDirectory))) {
        throw new LogDirectoryException(
            "%s was copied or moved from %s without a clean shutdown, and its last records are in %s. %s. If both paths are one directory, use the earlier path instead"
                .formatted(logDirectory, lines.get(2), lines.get(1), remedy));
      }
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new LogDirectoryException(file + " is damaged. " + remedy);
    }
    Path witness = logDirectory.resolve(WITNESS);
    if (!disk.exists(witness) || disk.size(witness) > 0) {
      throw new LogDirectoryException(
          "An earlier version has used %s after a crash, without the last records, which are in %s. They may conflict with newer ones. To start without them, delete %s"
              .formatted(logDirectory, left.place.directory, file));
    }
    if (!disk.isDirectory(left.place.directory)) {
      throw new LogDirectoryException(
          "The last records of %s are in its journal, but %s is missing. Mount that disk. If it is lost, create that directory: other replicas then repair the logs"
              .formatted(logDirectory, left.place.directory));
    }
    return left;
  }
}
