package io.millrace.storage.file;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.host.ForwardingDisk;
import io.millrace.host.Lane;
import io.millrace.host.ShortageException;
import io.millrace.host.Tasks;
import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The disk of a log directory, with a count of pending calls. Fsyncs are counted separately: no
/// log lock is held during one, so a hanging fsync blocks less than a hanging read or write.
///
/// Each disk has its own [Lane]s, so that a slow one delays no other, and small calls pass the
/// readers of old records.
public final class WatchedDisk extends ForwardingDisk {
  private static final int LANE_WIDTH = 16;
  private static final int SMALL_READ_BYTES = 32 << 10;

  private final Lane largeReadLane;
  private final Lane sendLane;
  private final Lane callLane;
  private final Lane forceLane;
  private final PendingCalls forces = new PendingCalls();
  private final PendingCalls others = new PendingCalls();
  private volatile Consumer<IOException> failedForces = _ -> {};
  private volatile Runnable creations = () -> {};

  public WatchedDisk(Disk disk, Tasks tasks) {
    super(disk);
    this.largeReadLane = tasks.newLane(LANE_WIDTH);
    this.sendLane = tasks.newLane(LANE_WIDTH);
    this.callLane = tasks.newLane(LANE_WIDTH);
    this.forceLane = tasks.newLane(LANE_WIDTH);
  }

  @CanIgnoreReturnValue
  private static <T> T call(PendingCalls pending, Lane lane, Lane.Work<T, IOException> work)
      throws IOException {
    return lane.run(
        () -> {
          PendingCalls.Tick call = pending.begin();
          try {
            return work.run();
          } finally {
            call.end();
          }
        });
  }

  /// A local file system responds from memory, so these calls take no lane. A remote one may hang.
  private <T> T query(Lane.Work<T, IOException> work) throws IOException {
    return call(others, Lane.INLINE, work);
  }

  private static void run(PendingCalls pending, Lane lane, Helpers.Job job) throws IOException {
    call(
        pending,
        lane,
        () -> {
          job.run();
          return true;
        });
  }

  /// Reports each failed fsync from now on. A second attempt could succeed without writing
  /// anything, so that must not be left to the callers.
  public void onFailedForce(Consumer<IOException> listener) {
    failedForces = listener;
  }

  /// Reports each call from now on that may create a file or a directory.
  public void onCreation(Runnable listener) {
    creations = listener;
  }

  private void runForce(Helpers.Job force) throws IOException {
    try {
      run(forces, forceLane, force);
    } catch (FileSystemException
        | ClosedChannelException
        | ShortageException
        | DiskFullException
        | InterruptedIOException e) {
      throw e; // The fsync has not begun.
    } catch (IOException e) {
      failedForces.accept(e);
      throw e;
    }
  }

  public PendingCalls forces() {
    return forces;
  }

  public PendingCalls others() {
    return others;
  }

  @Override
  public File open(Path path, OpenMode mode) throws IOException {
    if (mode.creates()) {
      creations.run();
    }
    return call(others, callLane, () -> new WatchedFile(super.open(path, mode)));
  }

  @Override
  public File openReadOnly(Path path) throws IOException {
    return call(others, callLane, () -> new WatchedFile(super.openReadOnly(path)));
  }

  @Override
  public File openUncached(Path path) throws IOException {
    return call(others, callLane, () -> new WatchedFile(super.openUncached(path)));
  }

  @Override
  public boolean exists(Path path) throws IOException {
    return query(() -> super.exists(path));
  }

  @Override
  public boolean isDirectory(Path path) throws IOException {
    return query(() -> super.isDirectory(path));
  }

  @Override
  public long size(Path path) throws IOException {
    return query(() -> super.size(path));
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    return query(() -> super.list(directory));
  }

  @Override
  public Space space(Path path) throws IOException {
    return query(() -> super.space(path));
  }

  @Override
  public String fileSystemOf(Path path) throws IOException {
    return query(() -> super.fileSystemOf(path));
  }

  @Override
  public Optional<Lock> tryLock(Path path) throws IOException {
    return query(() -> super.tryLock(path));
  }

  @Override
  public boolean link(Path existing, Path second) throws IOException {
    return call(others, callLane, () -> super.link(existing, second));
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    creations.run();
    run(others, callLane, () -> super.createDirectories(directory));
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    run(others, callLane, () -> super.rename(from, to));
  }

  @Override
  public void delete(Path path) throws IOException {
    run(others, callLane, () -> super.delete(path));
  }

  @Override
  public void forceDirectory(Path directory) throws IOException {
    runForce(() -> super.forceDirectory(directory));
  }

  private final class WatchedFile implements File {
    private final File file;

    WatchedFile(File file) {
      this.file = file;
    }

    @Override
    public boolean isCachedInstead() {
      return file.isCachedInstead();
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      return call(
          others,
          target.remaining() > SMALL_READ_BYTES ? largeReadLane : callLane,
          () -> file.read(target, position));
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      run(others, callLane, () -> file.write(source, position));
    }

    @Override
    public void write(List<ByteBuffer> sources, long position) throws IOException {
      run(others, callLane, () -> file.write(sources, position));
    }

    @Override
    public void truncate(long size) throws IOException {
      run(others, callLane, () -> file.truncate(size));
    }

    @Override
    public void force() throws IOException {
      runForce(file::force);
    }

    @Override
    public long size() throws IOException {
      return query(file::size);
    }

    /// Not counted, because a dedicated task may wait for a slow client here. It takes a lane,
    /// because the kernel reads the pages again that it has evicted since they were verified.
    @Override
    public void lend(Borrower use) throws IOException {
      sendLane.run(
          () -> {
            file.lend(use);
            return true;
          });
    }

    @Override
    public void close() throws IOException {
      run(others, Lane.INLINE, file::close);
    }

    @Override
    public String toString() {
      return file.toString();
    }
  }
}
