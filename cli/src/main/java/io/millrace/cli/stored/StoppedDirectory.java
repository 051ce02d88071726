package io.millrace.cli.stored;

import io.millrace.host.Host;
import io.millrace.host.jdk.JdkHost;
import io.millrace.listeners.settings.LogLevels;
import io.millrace.protocol.TopicPartition;
import io.millrace.schema.text.Printable;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.offline.LogInspection;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// The files that a user names: a log directory or the directory of one partition, which no broker
/// uses. While this is open, no broker starts there. Nothing is written.
final class StoppedDirectory implements Closeable {
  private final Path logDirectory;
  private final Optional<TopicPartition> partition;
  private final boolean isWhole;
  private final @Nullable FileChannel lock;

  private StoppedDirectory(Path logDirectory, Optional<TopicPartition> partition, boolean isWhole)
      throws IOException {
    this.logDirectory = logDirectory;
    this.partition = partition;
    this.isWhole = isWhole;
    this.lock = lock(logDirectory);
  }

  /// Throws `IOException` with a message for the user if the directory cannot be looked at.
  static StoppedDirectory at(String given) throws IOException {
    Path path = path(given);
    if (!Files.isDirectory(path)) {
      throw new IOException("there is no directory " + path);
    }
    if (!Files.isReadable(path)) {
      throw new IOException(path + " may not be read by this user");
    }
    boolean isLogDirectory =
        Files.exists(path.resolve("meta.properties"))
            || LogDirectory.holdsPartitions(host().disk(), path);
    if (isLogDirectory) {
      return new StoppedDirectory(path, Optional.empty(), true);
    }
    Path parent = path.getParent();
    Optional<TopicPartition> partition =
        LogInspection.partitionOf(String.valueOf(path.getFileName()));
    if (parent == null || partition.isEmpty() || !hasSegments(path)) {
      throw new IOException(
          path
              + " holds no logs: name a directory of log.dirs, or that of one partition, such as"
              + " orders-0");
    }
    return new StoppedDirectory(parent, partition, false);
  }

  /// Reads a path as a user writes it. Throws `IOException` with a message for the user if it is
  /// none.
  static Path path(String given) throws IOException {
    try {
      return Path.of(given).toAbsolutePath().normalize();
    } catch (InvalidPathException e) {
      throw new IOException("'" + Printable.text(given) + "' is not a path", e);
    }
  }

  private static boolean hasSegments(Path path) throws IOException {
    try (DirectoryStream<Path> segments = Files.newDirectoryStream(path, "*.log*")) {
      for (Path file : segments) {
        if (file.getFileName().toString().matches("\\d{20}\\.log.*")) {
          return true;
        }
      }
      return false;
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
  }

  /// A running broker holds the lock exclusively. A shared lock needs no write permission.
  private static @Nullable FileChannel lock(Path directory) throws IOException {
    Path file = directory.resolve(LogInspection.LOCK_FILE);
    if (!Files.exists(file)) {
      return null;
    }
    FileChannel channel;
    try {
      channel = FileChannel.open(file, StandardOpenOption.READ);
    } catch (AccessDeniedException e) {
      throw new IOException(
          file + " may not be read by this user, so a broker may be running there", e);
    }
    boolean isHeld = false;
    try {
      FileLock held = channel.tryLock(0, Long.MAX_VALUE, true);
      isHeld = held != null;
    } catch (OverlappingFileLockException heldByThisProcess) {
      // It is in use.
    } finally {
      if (!isHeld) {
        channel.close();
      }
    }
    if (!isHeld) {
      throw new IOException("a broker is running on " + directory + ": stop it first");
    }
    return channel;
  }

  static Host host() {
    return new JdkHost(
        (task, failure) -> System.err.println("millrace: " + task + " failed: " + failure));
  }

  /// Opens the files. Recovery's log messages are suppressed, because nothing is actually repaired.
  LogInspection inspect() throws IOException {
    if (LoggerFactory.getILoggerFactory() instanceof LogLevels levels) {
      levels.set("io.millrace.storage", "ERROR");
    }
    return LogInspection.open(host(), logDirectory, isWhole);
  }

  /// The log directory; the parent, if a single partition was named.
  Path logDirectory() {
    return logDirectory;
  }

  /// The partition whose directory was named.
  Optional<TopicPartition> partition() {
    return partition;
  }

  @Override
  public void close() throws IOException {
    if (lock != null) {
      lock.close();
    }
  }
}
