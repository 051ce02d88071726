package io.millrace.host.jdk;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.millrace.host.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The file systems of this machine.
final class JdkDisk implements Disk {
  /// The lock files that this process holds. The table is per process because POSIX locks are:
  /// closing any descriptor of a file drops the process's lock on it, so a second attempt must be
  /// rejected before it opens the file.
  private static final Set<Path> HELD_LOCKS = ConcurrentHashMap.newKeySet();

  private static final ByteBuffer PROBE =
      ByteBuffer.allocateDirect(2 * DIRECT_BLOCK_BYTES).alignedSlice(DIRECT_BLOCK_BYTES);

  @Override
  public File open(Path path, OpenMode mode) throws IOException {
    return switch (mode) {
      case EXISTING -> open(path, READ, WRITE);
      case CREATE_NEW -> open(path, READ, WRITE, CREATE_NEW);
      case CREATE_IF_MISSING -> open(path, READ, WRITE, CREATE);
      case CREATE_PRIVATE -> createPrivate(path);
      case CREATE_DIRECT -> createDirect(path);
      case EXISTING_DIRECT -> openDirect(path);
    };
  }

  private File openDirect(Path path) throws IOException {
    try {
      return open(path, WRITE, UncachedFile.direct());
    } catch (UnsupportedOperationException e) {
      throw new IOException(path + " cannot be opened for direct IO", e);
    }
  }

  /// Some file systems accept the flag and reject the writes, so one block is written as a probe.
  private File createDirect(Path path) throws IOException {
    File cached = open(path, READ, WRITE, CREATE_NEW);
    File direct = null;
    try {
      direct = open(path, READ, WRITE, UncachedFile.direct());
      direct.write(PROBE.slice(0, DIRECT_BLOCK_BYTES), 0);
      direct.truncate(0);
    } catch (IOException | UnsupportedOperationException e) {
      if (direct != null) {
        direct.close();
      }
      return cached;
    }
    cached.close();
    return direct;
  }

  private File createPrivate(Path path) throws IOException {
    if (!path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      return open(path, READ, WRITE, CREATE_NEW);
    }
    try {
      return new JdkFile(
          path,
          FileChannel.open(
              path,
              Set.of(READ, WRITE, CREATE_NEW),
              PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))));
    } catch (IOException e) {
      throw SystemErrors.translateOpening(e, path);
    }
  }

  @Override
  public File openReadOnly(Path path) throws IOException {
    return open(path, READ);
  }

  @Override
  public File openUncached(Path path) throws IOException {
    UncachedFile uncached = UncachedFile.open(path);
    return uncached == null ? new JdkFile(path, channel(path, READ), true) : uncached;
  }

  private File open(Path path, OpenOption... options) throws IOException {
    return new JdkFile(path, channel(path, options));
  }

  private static FileChannel channel(Path path, OpenOption... options) throws IOException {
    try {
      return FileChannel.open(path, options);
    } catch (IOException e) {
      throw SystemErrors.translateOpening(e, path);
    }
  }

  @Override
  public boolean exists(Path path) throws IOException {
    return attributes(path) != null;
  }

  @Override
  public boolean isDirectory(Path path) throws IOException {
    BasicFileAttributes found = attributes(path);
    return found != null && found.isDirectory();
  }

  /// Returns null if the file does not exist. [Files#exists] also returns false if the disk cannot
  /// be read, and an existing file would then be recreated.
  private static @Nullable BasicFileAttributes attributes(Path path) throws IOException {
    try {
      return path.getFileSystem()
          .provider()
          .readAttributesIfExists(path, BasicFileAttributes.class);
    } catch (FileSystemException e) {
      Path parent = path.getParent();
      if (parent != null && Files.isRegularFile(parent)) {
        return null; // a parent is a regular file
      }
      throw e;
    }
  }

  @Override
  public long size(Path path) throws IOException {
    return Files.size(path);
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      return names(directory, entries);
    } catch (IOException e) {
      throw SystemErrors.translateOpening(e, directory);
    }
  }

  /// Omits names that the charset of this process cannot represent. Millrace did not create them,
  /// and they cannot be converted back to a path.
  static List<String> names(Path directory, Iterable<Path> entries) throws IOException {
    List<String> names = new ArrayList<>();
    try {
      for (Path entry : entries) {
        String name = entry.getFileName().toString();
        if (isExact(directory, name, entry)) {
          names.add(name);
        }
      }
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
    Collections.sort(names);
    return names;
  }

  private static boolean isExact(Path directory, String name, Path entry) {
    try {
      return directory.resolve(name).equals(entry);
    } catch (InvalidPathException e) {
      return false;
    }
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    try {
      Files.createDirectories(directory);
    } catch (IOException e) {
      throw SystemErrors.translate(e, directory);
    }
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    try {
      Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw SystemErrors.translate(e, to);
    }
  }

  @Override
  public boolean link(Path existing, Path second) {
    try {
      Files.createLink(second, existing);
      return true;
    } catch (UnsupportedOperationException | IOException e) {
      return false; // another file system, no hard link support, or another user's file
    }
  }

  @Override
  public void delete(Path path) throws IOException {
    try {
      Files.deleteIfExists(path);
    } catch (IOException e) {
      throw SystemErrors.translate(e, path); // A copy-on-write file system needs space to delete.
    }
  }

  @Override
  public void forceDirectory(Path directory) throws IOException {
    JdkTask task = JdkTask.raise();
    try (FileChannel channel = channel(directory, READ)) {
      channel.force(true);
    } catch (IOException e) {
      throw SystemErrors.name(e, directory);
    } finally {
      JdkTask.lower(task);
    }
  }

  @Override
  public String fileSystemOf(Path path) throws IOException {
    return path.getFileSystem().supportedFileAttributeViews().contains("unix")
        ? "device " + Files.getAttribute(path, "unix:dev")
        : Files.getFileStore(path).toString();
  }

  @Override
  public Space space(Path path) throws IOException {
    // One system call each. A FileStore reads the list of all mounts first.
    java.io.File file = path.toFile();
    long total = file.getTotalSpace();
    long usable = file.getUsableSpace();
    if (total == 0 || usable == 0) { // which may mean that the call has failed
      FileStore store = Files.getFileStore(path);
      return new Space(store.getUsableSpace(), store.getTotalSpace());
    }
    return new Space(usable, total);
  }

  @Override
  public Optional<Lock> tryLock(Path path) throws IOException {
    Path absolute = path.toAbsolutePath().normalize();
    Path directory = absolute.getParent();
    Path name = absolute.getFileName();
    if (directory == null || name == null) {
      throw new IOException("not a file that could be locked: " + path);
    }
    Path key = directory.toRealPath().resolve(name);
    if (!HELD_LOCKS.add(key)) {
      return Optional.empty();
    }
    boolean held = false;
    JdkTask task = JdkTask.raise();
    try {
      FileChannel channel = FileChannel.open(key, WRITE, CREATE);
      try {
        held = lock(channel) != null;
      } finally {
        if (!held) {
          channel.close();
        }
      }
      return held ? Optional.of(new HeldLock(key, channel)) : Optional.empty();
    } finally {
      JdkTask.lower(task);
      if (!held) {
        HELD_LOCKS.remove(key);
      }
    }
  }

  private static @Nullable FileLock lock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock();
    } catch (OverlappingFileLockException e) {
      return null; // held by code of this process that does not go through this class
    }
  }

  private record HeldLock(Path key, FileChannel channel) implements Lock {
    @Override
    public void close() throws IOException {
      if (channel.isOpen()) {
        channel.close();
        HELD_LOCKS.remove(key);
      }
    }
  }
}
