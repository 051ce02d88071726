package io.millrace.storage.directory;

import io.millrace.host.Disk;
import io.millrace.host.ForwardingDisk;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.SmallFile;
import io.millrace.storage.flush.Journal;
import io.millrace.storage.health.DiskReserve;
import io.millrace.storage.health.LogFileLimit;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Enforces the [LogFileLimit] for every file in the directory of a log, so that no job has to ask.
/// Beyond the limit, a write fails as it does on a full disk.
///
/// Segments and the journal are exempt, because their records were admitted when they arrived. So
/// is the metadata log, for which the rest of the reserve is kept.
final class LimitedDisk extends ForwardingDisk {
  private static final Set<String> METADATA =
      Set.of("__cluster_metadata-0", "__cluster_metadata-quorum");

  private final Path root;

  /// Null during the replay of the journal, without which the node could not start.
  private volatile @Nullable DiskReserve reserve;

  LimitedDisk(Disk disk, Path root) {
    super(disk);
    this.root = root;
  }

  void limitBy(DiskReserve limit) {
    reserve = limit;
  }

  @Override
  public File open(Path path, OpenMode mode) throws IOException {
    File file = super.open(path, mode);
    DiskReserve limit = reserve;
    return limit != null && isLimited(path)
        ? new LimitedFile(file, SmallFile.directoryOf(path), limit)
        : file;
  }

  private boolean isLimited(Path path) {
    String name = String.valueOf(path.getFileName());
    return path.startsWith(root)
        && path.getNameCount() > root.getNameCount() + 1
        && !METADATA.contains(path.getName(root.getNameCount()).toString())
        && !name.endsWith(LogNames.LOG)
        && !name.startsWith(Journal.FILE);
  }

  private record LimitedFile(File file, Path log, DiskReserve reserve) implements File {
    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      admit(source.remaining(), position);
      file.write(source, position);
    }

    @Override
    public void write(List<ByteBuffer> sources, long position) throws IOException {
      admit(sources.stream().mapToLong(ByteBuffer::remaining).sum(), position);
      file.write(sources, position);
    }

    private void admit(long bytes, long position) throws IOException {
      if (!reserve.logFiles().admits(log, bytes) && position + bytes > file.size()) {
        throw reserve.refusal();
      }
      reserve.noteGrown(position, position + bytes);
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      return file.read(target, position);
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
      file.force();
    }

    @Override
    public void lend(Borrower use) throws IOException {
      file.lend(use);
    }

    @Override
    public void close() throws IOException {
      file.close();
    }

    @Override
    public String toString() {
      return file.toString();
    }
  }
}
