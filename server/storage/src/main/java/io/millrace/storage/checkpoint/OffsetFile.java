package io.millrace.storage.checkpoint;

import io.millrace.host.Disk;
import io.millrace.storage.file.SmallFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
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
    return decode(SmallFile.readDispensable(disk, file).orElse(""));
  }

  /// Reads a file with one or more such lines. Returns none if it is missing, and fails if it is
  /// damaged.
  static List<Long> readAll(Disk disk, Path file) throws IOException {
    List<Long> numbers = new ArrayList<>();
    Optional<String> text = SmallFile.readDispensable(disk, file);
    if (text.isPresent()) {
      for (String line : text.get().strip().split("\n", -1)) {
        OptionalLong number = line.contains(" ") ? decode(line + "\n") : OptionalLong.empty();
        numbers.add(number.orElseThrow(() -> new IOException(file + " is damaged")));
      }
    }
    return numbers;
  }

  static void writeAll(Disk disk, Path file, List<Long> numbers) throws IOException {

    SmallFile.replaceLazily(
        disk, file, numbers.stream().map(OffsetFile::encode).collect(Collectors.joining()));
  }

  private static OptionalLong decode(String text) {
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
