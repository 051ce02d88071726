package io.millrace.storage.checkpoint;

import io.millrace.host.Disk;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file `compacted-to` of a log: the offset up to which the log is compacted. Without the file,
/// the whole log counts as dirty and is read again.
///
/// The file is in the log's own directory, so that it never applies to another log with the same
/// name. It is dropped if the log ends below the offset, because different records may be appended
/// there.
public final class CompactedOffset {
  private static final Logger LOG = LoggerFactory.getLogger(CompactedOffset.class);

  static final String FILE = "compacted-to";

  private CompactedOffset() {}

  /// The offset; 0 if it is not known.
  public static long read(Disk disk, Path log) {
    try {
      return OffsetFile.read(disk, log.resolve(FILE));
    } catch (IOException e) {
      LOG.warn("{}: the whole log counts as dirty: {}", log, e.toString());
      return 0;
    }
  }

  /// Need not be durable: a damaged file only causes extra reading.
  public static void write(Disk disk, Path log, long offset) throws IOException {
    OffsetFile.write(disk, log.resolve(FILE), offset);
  }

  public static void forget(Disk disk, Path log) throws IOException {
    disk.delete(log.resolve(FILE));
  }

  /// Durably forgets the offset if the log end offset `end` is below it.
  public static void forgetBeyond(Disk disk, Path log, long end) throws IOException {
    if (read(disk, log) > end) {
      forget(disk, log);
      disk.forceDirectory(log);
    }
  }
}
