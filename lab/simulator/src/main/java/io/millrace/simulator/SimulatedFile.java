package io.millrace.simulator;

import io.millrace.host.Disk;
import io.millrace.simulator.DiskFaults.Operation;
import io.millrace.simulator.Inode.FileInode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.NonWritableChannelException;
import java.nio.file.Path;

/// An open file of a simulated disk.
final class SimulatedFile implements Disk.File {
  enum Access {
    READ,
    UNCACHED,
    CACHED_INSTEAD,
    WRITE,

    /// Writes reach the disk at once, ahead of earlier ones that are in the page cache.
    DIRECT
  }

  private final SimulatedDisk disk;
  private final FileInode inode;
  private final String name;
  private final Access access;
  private final int generation;
  private boolean closed;

  SimulatedFile(SimulatedDisk disk, FileInode inode, String name, Access access, int generation) {
    this.disk = disk;
    this.inode = inode;
    this.name = name;
    this.access = access;
    this.generation = generation;
    inode.opened();
    disk.noteOpenFiles(1);
  }

  @Override
  public boolean isCachedInstead() {
    return access == Access.CACHED_INSTEAD;
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    checkPosition(position);
    disk.mayYield();
    checkOpen();
    disk.checkFault(Operation.READ, name);
    if (!inode.bytes().isReadable(position, target.remaining())) {
      throw DiskFaults.error(name);
    }
    int count =
        access == Access.UNCACHED
            ? inode.bytes().readUncached(target, position)
            : inode.bytes().read(target, position);
    disk.trace("read", name, count);
    return count;
  }

  @Override
  public void write(ByteBuffer source, long position) throws IOException {
    checkPosition(position);
    disk.mayYield();
    disk.writeDelay();
    disk.awaitThaw(name);
    checkWritable();
    disk.trace("write", name, Trace.fingerprint(source) ^ position);
    ByteBuffer part = source.duplicate();
    boolean fails = disk.faults().fails(Operation.WRITE, Path.of(name));
    if (fails) {
      part.limit(part.position() + disk.faults().written(part.remaining()));
    }
    try {
      writePages(part, position);
      if (fails) {
        throw disk.fault(Operation.WRITE, name);
      }
      if (access == Access.DIRECT) {
        inode.bytes().writeThrough(position, position + source.remaining());
      }
    } finally {
      source.position(part.position());
    }
  }

  private void writePages(ByteBuffer source, long position) throws IOException {
    try {
      inode.bytes().write(source, position);
    } catch (IOException e) {
      // The real disk names the file, too.
      throw e.getClass() == IOException.class ? DiskFaults.error(name) : e;
    }
  }

  @Override
  public long size() throws IOException {
    checkOpen();
    return inode.bytes().size();
  }

  @Override
  public void truncate(long size) throws IOException {
    disk.mayYield();
    checkWritable();
    disk.checkFault(Operation.WRITE, name);
    if (size % Disk.DIRECT_BLOCK_BYTES != 0 && !inode.bytes().isReadable(size, 1)) {
      throw DiskFaults.error(name); // XFS reads the block to clear its rest.
    }
    disk.trace("truncate", name, size);
    inode.bytes().truncate(size);
  }

  @Override
  public void force() throws IOException {
    checkOpen();
    disk.force(name, () -> inode.bytes().force(), () -> inode.bytes().forgetDirty());
  }

  @Override
  public void close() {
    if (!closed && disk.isAlive(generation)) {
      closed = true;
      inode.closed();
      disk.noteOpenFiles(-1);
    }
  }

  private void checkOpen() throws IOException {
    if (closed) {
      throw new ClosedChannelException();
    }
    disk.checkAlive(generation);
  }

  private void checkWritable() throws IOException {
    checkOpen();
    if (access != Access.WRITE && access != Access.DIRECT) {
      throw new NonWritableChannelException();
    }
  }

  private static void checkPosition(long position) {
    if (position < 0) {
      throw new IllegalArgumentException("negative position " + position);
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
