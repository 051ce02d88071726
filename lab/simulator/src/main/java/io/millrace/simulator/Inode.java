package io.millrace.simulator;

import java.util.LinkedHashSet;
import java.util.Map;
import java.util.TreeMap;

/// The target of a directory entry in the simulated file system.
sealed interface Inode {

  /// A file. It takes space as long as it has a name or is open.
  final class FileInode implements Inode {
    private final DiskBudget budget;
    private final PagedBytes bytes;
    private boolean named = true;
    private int opens;

    FileInode(DiskBudget budget) {
      this.budget = budget;
      this.bytes = new PagedBytes(budget);
    }

    PagedBytes bytes() {
      return bytes;
    }

    void opened() {
      opens++;
    }

    void closed() {
      opens--;
      releaseIfUnused();
    }

    void unnamed() {
      named = false;
      releaseIfUnused();
    }

    private void releaseIfUnused() {
      if (!named && opens == 0) {
        bytes.truncate(0);
      }
    }

    /// Called when the process that had the file open is gone. The budget is recomputed.
    void processDied() {
      opens = 0;
      budget.take(bytes.allocatedBytes());
    }

    /// Keeps only the durable content. The file has a name, since otherwise it would not have been
    /// found. The budget is recomputed.
    void crash() {
      opens = 0;
      named = true;
      bytes.revert();
      budget.take(bytes.allocatedBytes());
    }
  }

  /// A directory, with its current entries and those that would survive a crash.
  final class DirectoryInode implements Inode {
    private final TreeMap<String, Inode> names = new TreeMap<>();
    private final TreeMap<String, Inode> durableNames = new TreeMap<>();

    /// Directories with which this one has exchanged files since the last force. A move is one
    /// transaction of the file system, so a force of one directory makes it durable in both.
    private final LinkedHashSet<DirectoryInode> movedBetween = new LinkedHashSet<>();

    Map<String, Inode> names() {
      return names;
    }

    void movedTo(DirectoryInode other) {
      if (other != this) {
        movedBetween.add(other);
        other.movedBetween.add(this);
      }
    }

    void force() {
      durableNames.clear();
      durableNames.putAll(names);
      while (!movedBetween.isEmpty()) {
        DirectoryInode other = movedBetween.removeFirst();
        other.movedBetween.remove(this);
        other.force();
      }
    }

    void crash() {
      names.clear();
      names.putAll(durableNames);
      movedBetween.clear();
      for (Inode inode : names.values()) {
        switch (inode) {
          case FileInode file -> file.crash();
          case DirectoryInode directory -> directory.crash();
        }
      }
    }
  }
}
