package io.millrace.storage.offline;

import io.millrace.host.Disk;
import io.millrace.storage.file.SmallFile;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A dry-run disk: it shows the files of another disk, and keeps all changes in memory. The other
/// disk is only read.
///
/// So a log directory can be opened as a broker would open it, to see the outcome.
final class TrialDisk implements Disk {
  private static final Space SPACE = new Space(1L << 50, 1L << 50);

  /// An entry that overrides the entry of the same name on the real disk.
  private sealed interface Named {
    record Content(TrialFile file) implements Named {}

    record Directory() implements Named {}

    record Gone() implements Named {}
  }

  private final Disk real;
  private final ReentrantLock lock = new ReentrantLock();
  private final UnchangedFiles unchanged;

  /// By directory and name. Guarded by `lock`.
  private final Map<Path, TreeMap<String, Named>> names = new HashMap<>();

  TrialDisk(Disk real) {
    this.real = real;
    this.unchanged = new UnchangedFiles(real);
  }

  /// Closes the files of the other disk.
  void close() throws IOException {
    lock.lock();
    try {
      unchanged.close();
    } finally {
      lock.unlock();
    }
  }

  private static Path key(Path path) {
    return path.toAbsolutePath().normalize();
  }

  private @Nullable Named named(Path key) {
    Path name = key.getFileName();
    TreeMap<String, Named> siblings = name == null ? null : names.get(SmallFile.directoryOf(key));
    return siblings == null ? null : siblings.get(String.valueOf(name));
  }

  private void name(Path key, Named meaning) {
    names
        .computeIfAbsent(SmallFile.directoryOf(key), _ -> new TreeMap<>())
        .put(String.valueOf(key.getFileName()), meaning);
  }

  private @Nullable TrialFile file(Path key) throws IOException {
    return switch (named(key)) {
      case Named.Content content -> content.file();
      case Named.Directory _, Named.Gone _ -> null;
      case null -> {
        if (!real.exists(key) || real.isDirectory(key)) {
          yield null;
        }
        TrialFile file =
            new TrialFile(lock, unchanged, new UnchangedFiles.Range(key, 0), real.size(key));
        name(key, new Named.Content(file));
        yield file;
      }
    };
  }

  @Override
  public File open(Path path, OpenMode mode) throws IOException {
    lock.lock();
    try {
      TrialFile found = file(key(path));
      if (found != null) {
        if (mode.creates() && mode != OpenMode.CREATE_IF_MISSING) {
          throw new FileAlreadyExistsException(path.toString());
        }
        return found;
      }
      if (!mode.creates() || !isDirectory(SmallFile.directoryOf(key(path)))) {
        throw new NoSuchFileException(path.toString());
      }
      TrialFile created = new TrialFile(lock, unchanged, null, 0);
      name(key(path), new Named.Content(created));
      return created;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public File openReadOnly(Path path) throws IOException {
    return open(path, OpenMode.EXISTING);
  }

  @Override
  public boolean exists(Path path) throws IOException {
    lock.lock();
    try {
      return switch (named(key(path))) {
        case Named.Content _, Named.Directory _ -> true;
        case Named.Gone _ -> false;
        case null -> real.exists(path);
      };
    } finally {
      lock.unlock();
    }
  }

  @Override
  public boolean isDirectory(Path path) throws IOException {
    lock.lock();
    try {
      return switch (named(key(path))) {
        case Named.Directory _ -> true;
        case Named.Content _, Named.Gone _ -> false;
        case null -> real.isDirectory(path);
      };
    } finally {
      lock.unlock();
    }
  }

  @Override
  public long size(Path path) throws IOException {
    return openReadOnly(path).size();
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    lock.lock();
    try {
      if (!isDirectory(directory)) {
        throw new NoSuchFileException(directory.toString());
      }
      TreeSet<String> found = new TreeSet<>();
      if (real.isDirectory(directory)) {
        found.addAll(real.list(directory));
      }
      names
          .getOrDefault(key(directory), new TreeMap<>())
          .forEach(
              (name, meaning) -> {
                if (meaning instanceof Named.Gone) {
                  found.remove(name);
                } else {
                  found.add(name);
                }
              });
      return List.copyOf(found);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    lock.lock();
    try {
      for (Path each = key(directory); !exists(each); each = SmallFile.directoryOf(each)) {
        name(each, new Named.Directory());
      }
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    lock.lock();
    try {
      if (key(from).equals(key(to)) && exists(from)) {
        return;
      }
      if (isDirectory(from)) {
        name(key(to), new Named.Directory());
        for (String name : list(from)) {
          rename(from.resolve(name), to.resolve(name));
        }
      } else {
        TrialFile file = file(key(from));
        if (file == null) {
          throw new NoSuchFileException(from.toString());
        }
        name(key(to), new Named.Content(file));
      }
      name(key(from), new Named.Gone());
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void delete(Path path) throws IOException {
    lock.lock();
    try {
      if (!exists(path)) {
        return;
      }
      if (isDirectory(path) && !list(path).isEmpty()) {
        throw new DirectoryNotEmptyException(path.toString());
      }
      name(key(path), new Named.Gone());
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void forceDirectory(Path directory) {}

  @Override
  public Space space(Path path) {
    return SPACE;
  }

  @Override
  public Optional<Lock> tryLock(Path path) {
    return Optional.of(() -> {});
  }
}
