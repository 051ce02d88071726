package io.millrace.host.store;

import io.millrace.host.Disk;
import io.millrace.host.Disk.OpenMode;
import io.millrace.host.DiskFullException;
import io.millrace.host.Host;
import io.millrace.host.Store;
import io.millrace.host.StoreAddress;
import io.millrace.host.StoreKeys;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// A store in a directory, which several processes may share. An object is the file that its key
/// names, so a copy of a bucket is a valid store. A put writes a file in `~uploads`, whose name is
/// no key, and renames it.
///
/// The first put creates the directory, but not its parent. Once `~uploads` was seen, its absence
/// means that the file system was unmounted, and calls fail instead of finding the store empty.
///
/// Wrap it in a [TimedStore], which checks the arguments and adds the timeout.
public final class DirectoryStore implements Store {
  /// An older upload was interrupted. Deleting one that is still in progress only fails its put.
  private static final Duration LEFTOVER_AGE = Duration.ofHours(1);

  private static final Duration SWEEP_INTERVAL = Duration.ofMinutes(10);

  /// How often a put creates its folder, which a concurrent deletion removes while it is empty.
  private static final int MAX_RENAME_ATTEMPTS = 20;

  private final Host host;
  private final Disk disk;
  private final StoreAddress address;
  private final Path root;
  private final Path uploads;
  private volatile boolean wasSeen;
  private volatile long nextSweepNanos;

  public DirectoryStore(Host host, StoreAddress address) {
    this.host = host;
    this.disk = host.disk();
    this.address = address;
    this.root = Path.of(address.path());
    this.uploads = root.resolve("~uploads");
    this.nextSweepNanos = host.clock().nanos();
  }

  @Override
  public void put(String key, ByteBuffer content) throws IOException, InterruptedException {
    try {
      if (!checkMounted()) {
        disk.createDirectories(root);
        disk.forceDirectory(parent(root));
        // Last, because it says that the root is durable.
        disk.createDirectories(uploads);
        wasSeen = true;
      }
      sweepIfDue();
      Path upload =
          uploads.resolve(
              host.clock().wallMs() + "-" + Long.toHexString(host.entropy().nextLong()));
      try {
        write(upload, content);
        publish(upload, root.resolve(key));
      } catch (IOException | InterruptedException e) {
        discard(upload, e);
        throw e;
      }
    } catch (IOException e) {
      throw failure("write " + key, e);
    }
  }

  private void write(Path upload, ByteBuffer content) throws IOException, InterruptedException {
    try (Disk.File file = disk.open(upload, OpenMode.CREATE_NEW)) {
      file.write(content.duplicate(), 0);
      file.force();
    }
    // After a timeout the caller may have reused the buffer while it was being written.
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  private void publish(Path upload, Path target) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        disk.createDirectories(parent(target));
        disk.rename(upload, target);
        break;
      } catch (NoSuchFileException | FileAlreadyExistsException e) {
        if (attempt == MAX_RENAME_ATTEMPTS || !disk.exists(upload)) {
          throw e;
        }
      }
    }
    // All levels, since another process may have created one and died before its fsync.
    for (Path folder = parent(target); folder.startsWith(root); folder = parent(folder)) {
      forceIfPresent(folder);
    }
  }

  private void discard(Path upload, Exception cause) {
    try {
      disk.delete(upload);
    } catch (IOException e) {
      cause.addSuppressed(e); // a later sweep deletes it
    }
  }

  private void sweepIfDue() throws IOException {
    long now = host.clock().nanos();
    if (now - nextSweepNanos < 0) {
      return;
    }
    nextSweepNanos = now + SWEEP_INTERVAL.toNanos();
    long oldestMs = host.clock().wallMs() - LEFTOVER_AGE.toMillis();
    for (String name : disk.list(uploads)) {
      if (name.matches("[0-9]{1,18}-\\p{XDigit}+")
          && Long.parseLong(name.substring(0, name.indexOf('-'))) < oldestMs) {
        disk.delete(uploads.resolve(name));
      }
    }
  }

  @Override
  public ByteBuffer get(String key, long position, int length) throws IOException {
    Path path = root.resolve(key);
    try {
      checkMounted();
      if (disk.exists(path) && !disk.isDirectory(path)) {
        return read(path, position, length);
      }
    } catch (NoSuchFileException e) {
      // It was deleted just now.
    } catch (IOException e) {
      throw failure("read " + key, e);
    }
    throw new NoSuchFileException(key, null, "no such object in " + address);
  }

  private ByteBuffer read(Path path, long position, int length) throws IOException {
    try (Disk.File file = disk.openReadOnly(path)) {
      ByteBuffer bytes = ByteBuffer.allocate(Math.clamp(file.size() - position, 0, length));
      file.read(bytes, position);
      return bytes.flip();
    }
  }

  /// The token is the last key of the previous page.
  @Override
  public Page list(String prefix, String token) throws IOException {
    List<Entry> entries = new ArrayList<>();
    try {
      checkMounted();
      collect("", prefix, token.isEmpty() ? List.of() : List.of(token.split("/", -1)), entries);
    } catch (IOException e) {
      throw failure("list objects", e);
    }
    return new Page(entries, entries.size() < StoreKeys.MAX_KEYS ? "" : entries.getLast().key());
  }

  /// Walks a folder in the order of its names until the page is full.
  ///
  /// @param folder empty, or ending in a slash
  /// @param after the parts of the token below this folder; empty if the token is not in it
  private void collect(String folder, String prefix, List<String> after, List<Entry> entries)
      throws IOException {
    for (String name : namesIn(root.resolve(folder))) {
      if (entries.size() == StoreKeys.MAX_KEYS) {
        return;
      }
      String key = folder + name;
      int order = after.isEmpty() ? 1 : name.compareTo(after.getFirst());
      boolean matches = key.startsWith(prefix);
      if (order < 0 || !(matches || prefix.startsWith(key + "/")) || !StoreKeys.isKey(name)) {
        continue;
      }
      Path path = root.resolve(key);
      if (disk.isDirectory(path)) {
        collect(
            key + "/", prefix, order == 0 ? after.subList(1, after.size()) : List.of(), entries);
      } else if (matches && order > 0) {
        try {
          entries.add(new Entry(key, disk.size(path)));
        } catch (NoSuchFileException e) {
          // It was deleted just now.
        }
      }
    }
  }

  private List<String> namesIn(Path folder) throws IOException {
    try {
      return disk.list(folder);
    } catch (NoSuchFileException e) {
      return List.of();
    }
  }

  @Override
  public void delete(List<String> keys) throws IOException {
    try {
      checkMounted();
      Set<Path> folders = new LinkedHashSet<>();
      for (String key : keys) {
        Path path = root.resolve(key);
        if (disk.exists(path) && !disk.isDirectory(path)) {
          disk.delete(path);
          folders.add(parent(path));
        }
      }
      for (Path folder : folders) {
        forceIfPresent(folder);
        prune(folder);
      }
    } catch (IOException e) {
      throw failure("delete objects", e);
    }
  }

  /// Removes a folder and its parents as far as they are empty.
  private void prune(Path folder) throws IOException {
    try {
      for (Path empty = folder; !empty.equals(root); empty = parent(empty)) {
        // A folder may be a symbolic link, which deleting would remove even if it has entries.
        if (!namesIn(empty).isEmpty()) {
          return;
        }
        disk.delete(empty);
      }
    } catch (DirectoryNotEmptyException e) {
      // A put came in between.
    }
  }

  private void forceIfPresent(Path folder) throws IOException {
    try {
      disk.forceDirectory(folder);
    } catch (NoSuchFileException e) {
      // Its last object was deleted just now.
    }
  }

  /// Fails if the file system seems to be missing. Returns false if nothing was ever put here.
  private boolean checkMounted() throws IOException {
    boolean wasSeenBefore = wasSeen;
    if (disk.isDirectory(uploads)) {
      wasSeen = true;
      return true;
    }
    if (wasSeenBefore) {
      throw new IOException("its content has disappeared; check that the file system is mounted");
    }
    if (!disk.isDirectory(parent(root))) {
      throw new IOException("there is no directory " + parent(root) + "; mount or create it");
    }
    if (disk.exists(root) && !disk.isDirectory(root)) {
      throw new IOException("it is a file; name a directory");
    }
    return false;
  }

  private static Path parent(Path path) {
    return Objects.requireNonNull(path.getParent());
  }

  private IOException failure(String action, IOException cause) {
    String reason =
        switch (cause) {
          case AccessDeniedException e ->
              "access to " + e.getFile() + " is denied; let this user read and write the directory";
          case DiskFullException e -> "the file system is full; free or add space";
          case NoSuchFileException e ->
              e.getFile() + " has disappeared; check that the file system is mounted";
          case FileAlreadyExistsException e ->
              e.getFile() + " is a file where a folder is needed; move it away";
          default -> String.valueOf(cause.getMessage());
        };
    return new IOException("cannot " + action + " in " + address + ": " + reason, cause);
  }

  @Override
  public void close() {}
}
