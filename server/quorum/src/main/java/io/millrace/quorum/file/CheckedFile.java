package io.millrace.quorum.file;

import io.millrace.host.Disk;
import io.millrace.host.LaterFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Small files with a checksum at the end. A file is replaced atomically.
public final class CheckedFile {
  private static final int CHECKSUM_SIZE = 4;

  private CheckedFile() {}

  /// Replaces the file's content durably.
  public static void write(Disk disk, Path directory, String name, ByteBuffer content)
      throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(content.remaining() + CHECKSUM_SIZE);
    bytes.put(content.duplicate()).putInt(checksum(content)).flip();
    replace(disk, directory, name, bytes);
  }

  /// Like [#write], but without a checksum, for a file in the engine's format.
  public static void replace(Disk disk, Path directory, String name, ByteBuffer bytes)
      throws IOException {
    Path unfinished = directory.resolve(name + ".part");
    try (Disk.File file = disk.open(unfinished, Disk.OpenMode.CREATE_IF_MISSING)) {
      file.truncate(0);
      file.write(bytes, 0);
      file.force();
    }
    disk.rename(unfinished, directory.resolve(name));
    disk.forceDirectory(directory);
  }

  /// The content, which begins with a magic number and a version; null if the file is damaged.
  /// Throws [LaterFormatException] for a version above `version`.
  public static @Nullable ByteBuffer read(Disk disk, Path path, int magic, int version)
      throws IOException {
    ByteBuffer content = read(disk, path);
    if (content != null && content.remaining() >= 2 * Integer.BYTES && content.getInt(0) == magic) {
      LaterFormatException.check(path, content.getInt(Integer.BYTES), version);
    }
    return content;
  }

  /// The content; null if the file is damaged.
  public static @Nullable ByteBuffer read(Disk disk, Path path) throws IOException {
    ByteBuffer bytes = readAll(disk, path);
    int end = bytes.limit() - CHECKSUM_SIZE;
    return end >= 0 && bytes.getInt(end) == checksum(bytes.slice(0, end))
        ? bytes.slice(0, end)
        : null;
  }

  public static ByteBuffer readAll(Disk disk, Path path) throws IOException {
    try (Disk.File file = disk.openReadOnly(path)) {
      ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
      file.read(bytes, 0);
      return bytes.flip();
    }
  }

  private static int checksum(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.duplicate());
    return (int) crc.getValue();
  }
}
