package io.millrace.storage.log;

import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.host.LostWrites;
import io.millrace.protocol.TopicPartition;
import io.millrace.storage.file.SmallFile;
import io.millrace.storage.producer.LogFiles;
import io.millrace.storage.producer.ProducerReplay;
import io.millrace.storage.producer.ProducerSnapshot;
import io.millrace.storage.producer.ProducerState;
import io.millrace.storage.producer.ProducerStates;
import io.millrace.storage.segment.DamagedBatchException;
import io.millrace.storage.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The producer snapshot at the first segment of a tiered log. The local part of such a log may be
/// seconds long, so its batches alone cannot rebuild the producers after a crash, a truncation or a
/// move. The snapshot stands for the batches that are only in the store.
record StartSnapshot(LogHome home, TopicPartition partition, Path path, GuardedState guarded) {
  private static final Logger LOG = LoggerFactory.getLogger(StartSnapshot.class);

  /// Returns the producers as of an offset of the local log; empty if there are none.
  Optional<ByteBuffer> producersAt(long offset) throws IOException {
    if (guarded.ask(state -> state.producers().isEmpty())) {
      return Optional.empty();
    }
    ProducerStates states = replayTo(offset);
    return states.isEmpty() ? Optional.empty() : Optional.of(ProducerSnapshot.encode(states));
  }

  /// See [LogReshaping#producersBelow].
  Optional<ByteBuffer> producersBelow(long offset, int maxCount) {
    return guarded.ask(
        state -> {
          List<ProducerState> all =
              state.producers().all().stream()
                  .filter(each -> each.batchCount() > 0 && each.lastOffsetAt(each.slot(0)) < offset)
                  .toList();
          if (all.size() > maxCount) {
            LOG.warn(
                "A new replica of {} learns of only {} of the {} producers with deleted batches. If it leads, it may store a retry of the others again",
                path,
                maxCount,
                all.size());
          }
          List<ProducerState> recent =
              all.stream()
                  .skip(Math.max(0, all.size() - maxCount))
                  .map(each -> each.below(offset))
                  .toList();
          return recent.isEmpty() ? Optional.empty() : Optional.of(ProducerSnapshot.encode(recent));
        });
  }

  ProducerStates replayTo(long offset) throws IOException {
    return replay(offset, loaded -> loaded.runUpTo(offset, (_, _) -> {}));
  }

  /// See [ProducerReplay#runTail].
  ProducerStates replayTail(long offset, long maxBytes) throws IOException {
    return replay(offset, loaded -> loaded.runTail(offset, maxBytes));
  }

  private interface Replay {
    void run(ProducerReplay loaded) throws IOException;
  }

  private ProducerStates replay(long offset, Replay replay) throws IOException {
    ProducerStates states = guarded.ask(state -> state.producers().emptyCopy());
    try {
      replay.run(load(offset, states));
    } catch (DamagedBatchException e) {
      // Without a repair, every later replay would fail too.
      home.damages().add(partition, e.segmentOffset());
      throw e;
    }
    return states;
  }

  private ProducerReplay load(long offset, ProducerStates states) throws IOException {
    List<Segment> segments = guarded.ask(state -> state.segments().toList());
    LogFiles files = LogFiles.listed(disk(), path);
    files.ignoreSnapshotsBelow(segments.getFirst().baseOffset());
    return new ProducerReplay(disk(), path, segments, home.host().clock().wallMs(), states)
        .load(files, offset);
  }

  /// Prepares the snapshot for a new first segment. Takes no lock meanwhile, since it may have to
  /// read all earlier segments. Returns the content if that is not on stable storage yet.
  Optional<ByteBuffer> prepare(long offset) throws IOException {
    ProducerStates states = guarded.ask(state -> state.producers().emptyCopy());
    if (ProducerSnapshot.read(disk(), path, offset, states, 0)) {
      Path snapshot = ProducerSnapshot.path(path, offset);
      try (Disk.File file = disk().open(snapshot, Disk.OpenMode.EXISTING)) {
        // The fsync of an earlier attempt may have failed.
        var _ = LostWrites.rewrite(disk(), snapshot, 0, file.size());
        file.force();
      }
      disk().forceDirectory(path);
      return Optional.empty();
    }
    try {
      return producersAt(offset);
    } catch (DamagedBatchException e) {
      LOG.warn("{} keeps no producer state for offset {}: {}", path, offset, e.getMessage());
      return Optional.empty();
    }
  }

  /// Stores what [#prepare] has returned. A full disk must not keep segments from being deleted.
  void write(long offset, ByteBuffer content, long freedBytes) throws IOException {
    try {
      home.reserve()
          .logFiles()
          .whileFreeing(
              path,
              freedBytes,
              () -> SmallFile.replace(disk(), ProducerSnapshot.path(path, offset), content));
    } catch (DiskFullException e) {
      LOG.warn("{} has no space for the producer state at offset {}", path, offset);
    }
  }

  /// Deletes the snapshots of deleted segments.
  void removeBelow(long offset) throws IOException {
    LogFiles.listed(disk(), path).removeSnapshotsBelow(offset);
  }

  private Disk disk() {
    return home.host().disk();
  }
}
