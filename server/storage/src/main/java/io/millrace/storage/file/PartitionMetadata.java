package io.millrace.storage.file;

import io.millrace.host.Disk;
import io.millrace.protocol.Uuid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.zip.CRC32C;

/// The file `partition.metadata` of a partition's directory, in Kafka's format: the id of its
/// topic. A third line, which Kafka does not read, has a checksum: a log with a damaged id would be
/// set aside as that of another topic.
public final class PartitionMetadata {
  private static final String PREFIX = "version: 0\ntopic_id: ";

  private PartitionMetadata() {}

  /// Writes the file of a new directory. It becomes durable with the first flush of the log
  /// ([#force]): an unreadable file, like a missing one, means that the log may belong to any topic
  /// id.
  public static void write(Disk disk, Path directory, Uuid topicId) throws IOException {
    byte[] text =
        (PREFIX + topicId + "\n" + checksumLine(topicId) + "\n").getBytes(StandardCharsets.UTF_8);
    BadSectors.change(
        disk,
        directory.resolve(LogNames.PARTITION_METADATA),
        Disk.OpenMode.CREATE_IF_MISSING,
        file -> file.write(ByteBuffer.wrap(text), 0));
  }

  public static void force(Disk disk, Path directory) throws IOException {
    Path path = directory.resolve(LogNames.PARTITION_METADATA);
    try (Disk.File file = disk.open(path, Disk.OpenMode.CREATE_IF_MISSING)) {
      file.force();
    }
  }

  /// The topic id; empty if the file is missing, torn or damaged.
  public static Optional<Uuid> read(Disk disk, Path directory) throws IOException {
    Optional<String> text =
        SmallFile.readDispensable(disk, directory.resolve(LogNames.PARTITION_METADATA));
    if (text.isEmpty() || !text.get().startsWith(PREFIX)) {
      return Optional.empty();
    }
    try {
      String[] lines = text.get().substring(PREFIX.length()).trim().split("\n", 2);
      Uuid id = Uuid.parse(lines[0].trim());
      return lines.length == 1 || checksumLine(id).startsWith(lines[1])
          ? Optional.of(id)
          : Optional.empty();
    } catch (IllegalArgumentException torn) {
      return Optional.empty();
    }
  }

  private static String checksumLine(Uuid topicId) {
    CRC32C crc = new CRC32C();
    crc.update(topicId.toString().getBytes(StandardCharsets.UTF_8));
    return "checksum: " + HexFormat.of().toHexDigits((int) crc.getValue());
  }
}
