package io.millrace.scenarios.planted;

import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/// A disk that does not always do what it is told.
final class PlantedDisk implements Disk {
  private static final String LOG = ".log";

  private final Disk real;
  private final PlantedBug bug;
  private final SplittableRandom random;

  PlantedDisk(Disk real, PlantedBug bug, SplittableRandom random) {
    this.real = real;
    this.bug = bug;
    this.random = random;
  }

  private boolean strikes(PlantedBug which, int oneIn) {
    return bug == which && random.nextInt(oneIn) == 0;
  }

  @Override
  public File open(Path path, OpenMode mode) throws IOException {
    return new PlantedFile(real.open(path, mode), path.toString().endsWith(LOG));
  }

  @Override
  public File openReadOnly(Path path) throws IOException {
    return new PlantedFile(real.openReadOnly(path), path.toString().endsWith(LOG));
  }

  @Override
  public void forceDirectory(Path directory) throws IOException {
    if (bug != PlantedBug.NO_DIRECTORY_FSYNC) {
      try {
        real.forceDirectory(directory);
      } catch (IOException e) {
        ignoreOr(e);
      }
    }
  }

  private void ignoreOr(IOException failure) throws IOException {
    if (bug != PlantedBug.IGNORES_FSYNC_ERRORS) {
      throw failure;
    }
  }

  private final class PlantedFile implements File {
    private final File file;
    private final boolean isLog;

    PlantedFile(File file, boolean isLog) {
      this.file = file;
      this.isLog = isLog;
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      int start = target.position();
      int count = file.read(target, position);
      if (count > 0 && isLog && strikes(PlantedBug.READS_WRONG_BITS, 100)) {
        int at = start + random.nextInt(count);
        target.put(at, (byte) (target.get(at) ^ 4));
      }
      return count;
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      if (isLog && strikes(PlantedBug.LOSES_WRITES, 100)) {
        file.write(ByteBuffer.allocate(source.remaining()), position);
        source.position(source.limit());
        return;
      }
      try {
        file.write(source, position);
      } catch (DiskFullException e) {
        if (bug != PlantedBug.IGNORES_FULL_DISKS) {
          throw e;
        }
        source.position(source.limit());
      }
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
      if (bug != PlantedBug.NO_FSYNC) {
        try {
          file.force();
        } catch (IOException e) {
          ignoreOr(e);
        }
      }
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }

  @Override
  public boolean exists(Path path) throws IOException {
    return real.exists(path);
  }

  @Override
  public boolean isDirectory(Path path) throws IOException {
    return real.isDirectory(path);
  }

  @Override
  public long size(Path path) throws IOException {
    return real.size(path);
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    return real.list(directory);
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    real.createDirectories(directory);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    real.rename(from, to);
  }

  @Override
  public void delete(Path path) throws IOException {
    real.delete(path);
  }

  @Override
  public Space space(Path path) throws IOException {
    return real.space(path);
  }

  @Override
  public Optional<Lock> tryLock(Path path) throws IOException {
    return real.tryLock(path);
  }
}
