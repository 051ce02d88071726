package io.millrace.storage.checkpoint;

import io.millrace.host.Disk;
import io.millrace.storage.file.SmallFile;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file `compacted-to` of a log: the offset up to which it is compacted. Without it the whole
/// log counts as new, and is read once more.
///
/// It is in the directory of the log, so that it says nothing of another log with the same name. A
/// log that ends below the offset loses it, because other records may follow.
public final class CompactedOffset {
  private static final Logger LOG = LoggerFactory.getLogger(CompactedOffset.class);

  static final String FILE = "compacted-to";

  private CompactedOffset() {}

  /// The offset; 0 if it is not known.
  public static long read(Disk disk, Path log) {
    try {
      String text = SmallFile.readText(disk, log.resolve(FILE)).orElse("");
      return Math.max(0, Long.parseLong(text.strip()));
    } catch (NumberFormatException missingOrDamaged) {
      return 0;
    } catch (IOException e) {
      LOG.warn("{}: all of the log counts as not compacted: {}", log, e.toString());
      return 0;
    }
  }

  /// Need not be durable: with a part of the number, more than necessary is read.
  public static void write(Disk disk, Path log, long offset) throws IOException {
    SmallFile.replaceLazily(disk, log.resolve(FILE), offset + "\n");
  }

  public static void forget(Disk disk, Path log) throws IOException {
    disk.delete(log.resolve(FILE));
  }

  /// Forgets the offset, durably, if the log ends at `end` and that is below it.
  public static void forgetBeyond(Disk disk, Path log, long end) throws IOException {
    if (read(disk, log) > end) {
      forget(disk, log);
      disk.forceDirectory(log);
    }
  }
}
