package io.millrace.storage;

import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A disk that fails when told to.
public final class FaultyDisk implements Disk {
  private final Disk disk;
  public volatile boolean failsForce;
  public volatile boolean failsWrite;
  public volatile boolean isFull;
  public volatile long mostUsableBytes = Long.MAX_VALUE;
  public final AtomicInteger forces = new AtomicInteger();

  /// Counts down with each operation that needs space. The operation that reaches zero finds the
  /// disk full; later ones succeed again.
  public final AtomicInteger untilFull = new AtomicInteger(Integer.MAX_VALUE);

  public FaultyDisk(Disk disk) {
    this.disk = disk;
  }

  /// Runs once, just before a file is opened for reading.
  public final AtomicReference<@Nullable Event> beforeRead = new AtomicReference<>();

  /// A concurrent action.
  public interface Event {
    void run() throws IOException;
  }

  /// Whether there is space for a new file of this name, and in the directory with this name.
  public volatile Predicate<Path> hasRoomFor = _ -> true;

  private void takeRoom() throws DiskFullException {
    if (untilFull.decrementAndGet() == 0 || isFull) {
      throw new DiskFullException("No space left on device");
    }
  }

  @Override
  public File open(Path path, OpenMode mode) throws IOException {
    if (mode.creates() && !disk.exists(path)) {
      takeRoom();
      if (!hasRoomFor.test(path)) {
        throw new DiskFullException("No space left on device");
      }
    }
    return new FaultyFile(disk.open(path, mode));
  }

  @Override
  public File openReadOnly(Path path) throws IOException {
    Event event = beforeRead.getAndSet(null);
    if (event != null) {
      event.run();
    }
    return disk.openReadOnly(path);
  }

  @Override
  public boolean exists(Path path) throws IOException {
    return disk.exists(path);
  }

  @Override
  public boolean isDirectory(Path path) throws IOException {
    return disk.isDirectory(path);
  }

  @Override
  public long size(Path path) throws IOException {
    return disk.size(path);
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    return disk.list(directory);
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    if (!disk.exists(directory)) {
      takeRoom();
    }
    disk.createDirectories(directory);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    takeRoom();
    disk.rename(from, to);
  }

  @Override
  public void delete(Path path) throws IOException {
    disk.delete(path);
  }

  @Override
  public void forceDirectory(Path directory) throws IOException {
    disk.forceDirectory(directory);
  }

  @Override
  public Space space(Path path) throws IOException {
    Space space = disk.space(path);
    long most = hasRoomFor.test(path) ? mostUsableBytes : 0;
    return new Space(Math.min(space.usableBytes(), most), space.totalBytes());
  }

  @Override
  public Optional<Lock> tryLock(Path path) throws IOException {
    return disk.tryLock(path);
  }

  private final class FaultyFile implements File {
    private final File file;

    FaultyFile(File file) {
      this.file = file;
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      return file.read(target, position);
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      if (failsWrite) {
        throw new IOException("Input/output error");
      }
      // Overwriting needs no new space.
      if (position + source.remaining() > file.size()) {
        try {
          takeRoom();
        } catch (DiskFullException e) {
          file.write(source.slice(source.position(), source.remaining() / 2), position);
          throw e;
        }
      }
      file.write(source, position);
    }

    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public void truncate(long size) throws IOException {
      file.truncate(size);
    }

    @Override
    public void force() throws IOException {
      forces.incrementAndGet();
      if (failsForce) {
        throw new IOException("Input/output error");
      }
      file.force();
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
