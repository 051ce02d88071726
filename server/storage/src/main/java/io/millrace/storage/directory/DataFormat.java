package io.millrace.storage.directory;

import io.millrace.host.Disk;
import io.millrace.host.LaterFormatException;
import io.millrace.storage.file.SmallFile;
import io.millrace.storage.health.LogDirectoryException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Optional;

/// The file `millrace-format` of a data directory: the number of the newest data format that a node
/// may have written there. The changelog lists the formats. Formats 1 to 3 have no such file.
public final class DataFormat {
  public static final String FILE = "millrace-format";

  /// The format that this version writes. It is raised once per release that stores anything which
  /// the release before would misread.
  public static final int CURRENT = 4;

  private static final int UNMARKED = 3;

  private DataFormat() {}

  /// Throws [LaterFormatException] if a later version has used the directory, and
  /// [LogDirectoryException] if that cannot be told. The directory need not exist, and nothing is
  /// changed.
  public static void check(Disk disk, Path directory) throws IOException {
    LaterFormatException.check(directory, read(disk, directory), CURRENT);
  }

  /// Checks all directories of a node, before any of them is opened.
  public static void checkAll(Disk disk, Collection<Path> directories) throws IOException {
    for (Path directory : directories) {
      try {
        check(disk, directory);
      } catch (LaterFormatException | LogDirectoryException e) {
        throw e;
      } catch (IOException unreadable) {
        // Opening the directory reports that, and takes only this one offline.
      }
    }
  }

  /// Marks a directory with the current format, durably, unless it has that mark.
  static void mark(Disk disk, Path directory) throws IOException {
    if (read(disk, directory) < CURRENT) {
      SmallFile.replace(disk, directory.resolve(FILE), CURRENT + "\n");
    }
  }

  private static int read(Disk disk, Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    Optional<String> text = SmallFile.readText(disk, file).map(String::strip);
    if (text.isEmpty()) {
      return UNMARKED;
    }
    if (!text.get().matches("[0-9]{1,9}")) {
      throw new LogDirectoryException(
          file
              + " is damaged: it does not hold the number of a data format. Delete it if no later"
              + " version of Millrace has used the directory");
    }
    return Integer.parseInt(text.get());
  }
}
