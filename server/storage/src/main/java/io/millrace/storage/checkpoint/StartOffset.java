package io.millrace.storage.checkpoint;

import io.millrace.host.Disk;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// The file `start-offset` of a log whose first segment begins with deleted records. It keeps them
/// deleted where no checkpoint has the log, for example after it was moved to another disk by hand.
public final class StartOffset {
  private static final String FILE = "start-offset";

  private StartOffset() {}

  /// The offset; 0 if it is not known.
  public static long read(Disk disk, Path log) throws IOException {
    return OffsetFile.read(disk, log.resolve(FILE));
  }

  public static void write(Disk disk, Path log, long offset) throws IOException {
    try {
      OffsetFile.write(disk, log.resolve(FILE), offset);
    } catch (NoSuchFileException e) {
      // The log was deleted or moved meanwhile.
    }
  }

  /// Durably removes the file: the log may begin below its offset now.
  public static void forget(Disk disk, Path log) throws IOException {
    try {
      disk.delete(log.resolve(FILE));
      disk.forceDirectory(log);
    } catch (NoSuchFileException e) {
      // as above
    }
  }
}
