package io.millrace.storage.log;

import io.millrace.host.Disk;
import io.millrace.storage.producer.ProducerSnapshot;
import io.millrace.storage.producer.ProducerStates;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Writes the producer snapshots of a log in use ([ProducerSnapshot]), and deletes old ones. A part
/// of [LogState].
final class ProducerSnapshots {
  /// The number of appended bytes after which a snapshot is due. This limits the scan that rebuilds
  /// the producer state after a crash.
  private static final int BYTES_PER_SNAPSHOT = 64 << 20;

  private static final int KEPT = 3;

  private final Disk disk;
  private final Path directory;

  /// The offset of the last snapshot; -1 if there is none.
  private long lastOffset;

  private long bytesSinceLast;
  private boolean mayLastHaveProducers;

  /// The offsets of the snapshots that this process has written. Created with the first.
  private @Nullable ArrayDeque<Long> written;

  ProducerSnapshots(Disk disk, Path directory, long lastOffset, long bytesSinceLast) {
    this.disk = disk;
    this.directory = directory;
    this.lastOffset = lastOffset;
    this.mayLastHaveProducers = lastOffset >= 0;
    this.bytesSinceLast = bytesSinceLast;
  }

  long lastOffset() {
    return lastOffset;
  }

  void noteAppended(int bytes) {
    bytesSinceLast += bytes;
  }

  /// Whether enough was appended since the last snapshot.
  boolean isDue() {
    return bytesSinceLast >= BYTES_PER_SNAPSHOT;
  }

  /// Writes a snapshot as of the end of the log. It need not be durable: if a crash corrupts it,
  /// its checksum fails, and more batch headers are read instead. An empty one is written when it
  /// is due, to limit the scan once a first producer has come. It also replaces an earlier one,
  /// which may have a transaction open whose marker compaction removes.
  ///
  /// @param isPinned selects the old snapshots that stay
  void write(ProducerStates producers, long endOffset, LongPredicate isPinned) throws IOException {
    if ((producers.isEmpty() && !isDue() && !mayLastHaveProducers) || lastOffset == endOffset) {
      return;
    }
    ProducerSnapshot.write(disk, directory, endOffset, ProducerSnapshot.encode(producers));
    ArrayDeque<Long> kept = written;
    if (kept == null) {
      kept = written = new ArrayDeque<>(KEPT + 1);
      if (lastOffset >= 0) {
        kept.add(lastOffset);
      }
    }
    kept.add(endOffset);
    if (kept.size() > KEPT) {
      long oldest = kept.removeFirst();
      if (!isPinned.test(oldest)) {
        disk.delete(ProducerSnapshot.path(directory, oldest));
      }
    }
    lastOffset = endOffset;
    bytesSinceLast = 0;
    mayLastHaveProducers = !producers.isEmpty();
  }

  /// Notes that the log was truncated at `endOffset`, and that later snapshots were removed.
  void noteTruncated(long endOffset) {
    if (lastOffset > endOffset) {
      lastOffset = -1;
      mayLastHaveProducers = true;
    }
  }
}
