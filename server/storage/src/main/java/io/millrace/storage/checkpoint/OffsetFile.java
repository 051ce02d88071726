package io.millrace.storage.checkpoint;

import io.millrace.host.Disk;
import io.millrace.storage.file.SmallFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.zip.CRC32C;

/// A file in a log's directory with one offset and its CRC32C, as text. Unless it is forced, it may
/// be missing, damaged or older after a power loss.
final class OffsetFile {
  private OffsetFile() {}

  /// Returns 0 if the file is missing or damaged. Earlier versions wrote no checksum.
  static long read(Disk disk, Path file) throws IOException {
    return find(disk, file).orElse(0);
  }

  static OptionalLong find(Disk disk, Path file) throws IOException {
    String text = SmallFile.readDispensable(disk, file).orElse("");
    try {
      long offset = Long.parseLong(text.strip().split(" ", -1)[0]);
      return text.equals(encode(offset)) || text.equals(offset + "\n")
          ? OptionalLong.of(Math.max(0, offset))
          : OptionalLong.empty();
    } catch (NumberFormatException missingOrDamaged) {
      return OptionalLong.empty();
    }
  }

  static void write(Disk disk, Path file, long offset) throws IOException {
    SmallFile.replaceLazily(disk, file, encode(offset));
  }

  static void writeDurably(Disk disk, Path file, long offset) throws IOException {
    SmallFile.replace(disk, file, encode(offset));
  }

  private static String encode(long offset) {
    CRC32C checksum = new CRC32C();
    checksum.update(Long.toString(offset).getBytes(StandardCharsets.US_ASCII));
    return offset + " " + Long.toHexString(checksum.getValue()) + "\n";
  }
}
