package io.millrace.storage.log;

import io.millrace.host.Disk;
import io.millrace.storage.producer.LogFiles;
import io.millrace.storage.producer.ProducerReplay;
import io.millrace.storage.producer.ProducerStates;
import io.millrace.storage.segment.DamagedBatchException;
import io.millrace.storage.segment.EndedTransaction;
import io.millrace.storage.segment.LogSegments;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.TransactionIndex;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Rebuilds indexes of a log in use from its batches, after an index was found corrupt. Called
/// under the lock of the log. Readers see either the old index of a segment or the complete new
/// one.
final class IndexRebuild {
  private final Disk disk;
  private final Path directory;
  private final LogSegments segments;

  IndexRebuild(Disk disk, Path directory, LogSegments segments) {
    this.disk = disk;
    this.directory = directory;
    this.segments = segments;
  }

  /// Rebuilds the offset and time indexes, from the segment that holds `offset` on.
  void offsetsFrom(long offset, int indexIntervalBytes) throws IOException {
    for (int i = segments.indexOf(offset); i < segments.count(); i++) {
      Segment segment = segments.get(i);
      boolean isSealed = i < segments.count() - 1;
      int stop;
      try {
        stop = segment.rebuildIndexes(disk, directory, indexIntervalBytes, isSealed);
      } catch (NoSuchFileException e) {
        stop = 0; // deleted externally; another replica may have it
      }
      if (stop < segment.sizeInBytes()) {
        throw new DamagedBatchException(segment, stop);
      }
    }
  }

  /// Rebuilds the transaction indexes, from the segment that holds `offset` on.
  void transactionsFrom(long offset, long nowMs) throws IOException {
    int first = segments.indexOf(offset);
    Map<Long, List<EndedTransaction>> aborted = new LinkedHashMap<>();
    ProducerStates producers = new ProducerStates(Integer.MAX_VALUE);
    ProducerReplay replay =
        new ProducerReplay(disk, directory, segments.toList(), nowMs, producers)
            .load(LogFiles.listed(disk, directory), segments.get(first).baseOffset());
    replay.run(
        (segment, transaction) ->
            aborted
                .computeIfAbsent(segment.baseOffset(), base -> new ArrayList<>())
                .add(transaction));
    for (int i = first; i < segments.count(); i++) {
      Segment segment = segments.get(i);
      segment.transactionIndex().file().delete();
      TransactionIndex rebuilt = new TransactionIndex(disk, directory, segment.baseOffset(), 0);
      for (EndedTransaction transaction : aborted.getOrDefault(segment.baseOffset(), List.of())) {
        rebuilt.append(transaction);
      }
      rebuilt.file().writePending();
      segment.replaceTransactionIndex(rebuilt);
    }
  }
}
