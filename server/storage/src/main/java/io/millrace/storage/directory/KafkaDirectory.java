package io.millrace.storage.directory;

import io.millrace.host.Disk;
import io.millrace.protocol.ShellWord;
import io.millrace.storage.checkpoint.DirectoryCheckpoint;
import io.millrace.storage.health.LogDirectoryException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Recognises a log directory of Apache Kafka, which has the same layout as ours, before anything
/// is written there. Once Millrace has started on a directory, Kafka no longer starts on it.
public final class KafkaDirectory {
  /// The file that marks a directory with an unfinished import.
  public static final String UNFINISHED_IMPORT = "millrace-import-unfinished";

  /// Files that Kafka creates and Millrace does not.
  private static final List<String> MARKS =
      List.of(
          "__cluster_metadata-0/quorum-state",
          "bootstrap.checkpoint",
          ".kafka_cleanshutdown",
          "cleaner-offset-checkpoint");

  /// The second line of a properties file written by Java, such as Kafka's `meta.properties`.
  private static final Pattern JAVA_DATE =
      Pattern.compile("(?m)^#\\w{3} \\w{3} \\d{2} \\d{2}:\\d{2}:\\d{2} .*\\d{4}\\s*$");

  /// Kafka with ZooKeeper wrote version 0, with the broker's id.
  private static final Pattern OF_ZOOKEEPER = Pattern.compile("(?m)^(version=0|broker\\.id=.*)$");

  private static final int MAX_META_BYTES = 4096;

  private KafkaDirectory() {}

  /// Throws [LogDirectoryException], with advice for the operator, if one of `directories` is
  /// Kafka's. The directories need not exist, and nothing is changed.
  public static void refuse(Disk disk, Collection<Path> directories) throws LogDirectoryException {
    for (Path directory : directories) {
      refuseUnfinished(disk, directory);
      Optional<String> mark = markOf(disk, directory);
      if (mark.isPresent()) {
        throw new LogDirectoryException(
            "%s is a log directory of Apache Kafka, as its %s shows, and was left as it is: name another directory (--data or log.dirs). 'bin/millrace import --from %s --to NEW-DIRECTORY' takes over what it holds"
                .formatted(directory, mark.get(), ShellWord.of(directory.toString())));
      }
    }
  }

  private static void refuseUnfinished(Disk disk, Path directory) throws LogDirectoryException {
    boolean isUnfinished;
    try {
      isUnfinished = disk.exists(directory.resolve(UNFINISHED_IMPORT));
    } catch (IOException unreadable) {
      return;
    }
    if (isUnfinished) {
      throw new LogDirectoryException(
          "%s holds an import that was not finished: run the same 'bin/millrace import' again, which starts over, or name another directory"
              .formatted(directory));
    }
  }

  /// Whether Kafka has written to a directory, and Millrace has not.
  public static boolean isKafkas(Disk disk, Path directory) {
    return markOf(disk, directory).isPresent();
  }

  /// Returns the file that identifies a directory as Kafka's. Empty if it is not Kafka's, or if it
  /// cannot be read: opening it will then report the error.
  private static Optional<String> markOf(Disk disk, Path directory) {
    try {
      if (!disk.exists(directory) || disk.exists(directory.resolve(DirectoryCheckpoint.FILE))) {
        return Optional.empty();
      }
      for (String mark : MARKS) {
        if (disk.exists(directory.resolve(mark))) {
          return Optional.of(mark);
        }
      }
      Path file = directory.resolve(MetaProperties.FILE);
      if (disk.exists(file)) {
        String meta = beginningOf(disk, file);
        boolean isKafkas = JAVA_DATE.matcher(meta).find() || OF_ZOOKEEPER.matcher(meta).find();
        return isKafkas ? Optional.of(MetaProperties.FILE) : Optional.empty();
      }
      // Kafka and Millrace both create these files, so they decide only if nothing else identifies
      // the owner.
      for (String shared : OffsetCheckpoint.ALL) {
        if (disk.exists(directory.resolve(shared))) {
          return Optional.of(shared);
        }
      }
      return Optional.empty();
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }

  private static String beginningOf(Disk disk, Path file) throws IOException {
    try (Disk.File opened = disk.openReadOnly(file)) {
      ByteBuffer bytes = ByteBuffer.allocate(MAX_META_BYTES);
      opened.read(bytes, 0);
      return StandardCharsets.UTF_8.decode(bytes.flip()).toString();
    }
  }
}
