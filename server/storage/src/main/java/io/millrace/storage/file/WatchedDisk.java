package io.millrace.storage.file;

import io.millrace.host.Disk;
import io.millrace.host.ForwardingDisk;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/// The disk of a log directory, with a count of pending calls. Fsyncs are counted separately: no
/// log lock is held during one, so a hanging fsync blocks less than a hanging read or write.
public final class WatchedDisk extends ForwardingDisk {
  private final PendingCalls forces = new PendingCalls();
  private final PendingCalls others = new PendingCalls();

  public WatchedDisk(Disk disk) {
    super(disk);
  }

  public PendingCalls forces() {
    return forces;
  }

  public PendingCalls others() {
    return others;
  }

  @Override
  public File open(Path path, OpenMode mode) throws IOException {
    PendingCalls.Tick call = others.begin();
    try {
      return new WatchedFile(super.open(path, mode));
    } finally {
      call.end();
    }
  }

  @Override
  public File openReadOnly(Path path) throws IOException {
    PendingCalls.Tick call = others.begin();
    try {
      return new WatchedFile(super.openReadOnly(path));
    } finally {
      call.end();
    }
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    PendingCalls.Tick call = others.begin();
    try {
      super.createDirectories(directory);
    } finally {
      call.end();
    }
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    PendingCalls.Tick call = others.begin();
    try {
      super.rename(from, to);
    } finally {
      call.end();
    }
  }

  @Override
  public void delete(Path path) throws IOException {
    PendingCalls.Tick call = others.begin();
    try {
      super.delete(path);
    } finally {
      call.end();
    }
  }

  @Override
  public void forceDirectory(Path directory) throws IOException {
    PendingCalls.Tick call = forces.begin();
    try {
      super.forceDirectory(directory);
    } finally {
      call.end();
    }
  }

  private final class WatchedFile implements File {
    private final File file;

    WatchedFile(File file) {
      this.file = file;
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      PendingCalls.Tick call = others.begin();
      try {
        return file.read(target, position);
      } finally {
        call.end();
      }
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      PendingCalls.Tick call = others.begin();
      try {
        file.write(source, position);
      } finally {
        call.end();
      }
    }

    @Override
    public void truncate(long size) throws IOException {
      PendingCalls.Tick call = others.begin();
      try {
        file.truncate(size);
      } finally {
        call.end();
      }
    }

    @Override
    public void force() throws IOException {
      PendingCalls.Tick call = forces.begin();
      try {
        file.force();
      } finally {
        call.end();
      }
    }

    @Override
    public long size() throws IOException {
      return file.size();
    }

    /// Not counted, because the borrower may wait for a slow client.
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
