package io.millrace.simulator;

import io.millrace.simulator.Inode.DirectoryInode;
import io.millrace.simulator.Inode.FileInode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/// A copy of a directory tree of a simulated disk at one moment, like a snapshot of a file system.
public final class DiskBackup {
  private final TreeMap<String, DiskBackup> directories = new TreeMap<>();
  private final TreeMap<String, byte[]> files = new TreeMap<>();

  DiskBackup(DirectoryInode directory) {
    directory
        .names()
        .forEach(
            (name, inode) -> {
              switch (inode) {
                case DirectoryInode inner -> directories.put(name, new DiskBackup(inner));
                case FileInode file -> {
                  ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.bytes().size()));
                  file.bytes().read(bytes, 0);
                  files.put(name, bytes.array());
                }
              }
            });
  }

  /// Replaces the content of a directory by this copy, durably.
  void restoreTo(DirectoryInode directory, DiskBudget budget) throws IOException {
    directory.names().clear();
    for (Map.Entry<String, DiskBackup> each : directories.entrySet()) {
      DirectoryInode inner = new DirectoryInode();
      each.getValue().restoreTo(inner, budget);
      directory.names().put(each.getKey(), inner);
    }
    for (Map.Entry<String, byte[]> each : files.entrySet()) {
      FileInode file = new FileInode(budget);
      file.bytes().write(ByteBuffer.wrap(each.getValue()), 0);
      file.bytes().force();
      directory.names().put(each.getKey(), file);
    }
    directory.force();
  }
}
