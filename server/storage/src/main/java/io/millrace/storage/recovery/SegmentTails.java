package io.millrace.storage.recovery;

import io.millrace.host.Disk;
import io.millrace.host.Host;
import io.millrace.storage.checkpoint.CheckpointedLog;
import io.millrace.storage.file.Helpers;
import io.millrace.storage.file.LogNames;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/// After a crash, forces the active segments that have grown since the last checkpoint, several at
/// a time. Otherwise the recovery of each log would wait for the disk, one after the other.
public final class SegmentTails {
  /// The maximum number of segments forced at the same time.
  private static final int MAX_FORCING = 8;

  /// The state of a log's last checkpointed segment.
  public enum State {
    /// Bytes beyond the flushed point may be in the page cache only.
    UNFORCED,
    FORCED,
    /// The journal was replayed into it, and it is forced.
    REPLAYED
  }

  private final Host host;
  private final Path directory;

  /// The sizes in the checkpoint, until [#force] has succeeded.
  private final Map<Path, Integer> flushedSizes = new LinkedHashMap<>();

  private final Map<Path, State> states = new ConcurrentHashMap<>();

  public SegmentTails(Host host, Path directory, Collection<CheckpointedLog> logs) {
    this.host = host;
    this.directory = directory;
    for (CheckpointedLog log : logs) {
      if (!log.isExact() && !log.segments().isEmpty()) {
        flushedSizes.put(lastSegment(log), log.segments().getLast().sizeInBytes());
      }
    }
  }

  /// Forces the segments that have grown. Called before any log is opened.
  ///
  /// @param replayed the segments that [JournalReplay] has written and forced
  public void force(Set<Path> replayed) throws IOException {
    List<Path> grown = new ArrayList<>();
    for (Map.Entry<Path, Integer> each : flushedSizes.entrySet()) {
      if (replayed.contains(each.getKey())) {
        states.put(each.getKey(), State.REPLAYED);
      } else if (hasGrown(each.getKey(), each.getValue())) {
        grown.add(each.getKey());
      }
    }
    forceAll(host, grown);
    for (Path segment : grown) {
      states.put(segment, State.FORCED);
    }
    flushedSizes.clear();
  }

  private boolean hasGrown(Path segment, int flushedSize) {
    try (Disk.File file = host.disk().open(segment, Disk.OpenMode.EXISTING)) {
      return file.size() > flushedSize;
    } catch (IOException e) {
      return false; // Recovery hits the same error, which then takes only this log offline.
    }
  }

  /// Returns the state once: the log may be written to afterwards.
  public State take(CheckpointedLog log) {
    State state =
        states.isEmpty() || log.segments().isEmpty() ? null : states.remove(lastSegment(log));
    return state == null ? State.UNFORCED : state;
  }

  private Path lastSegment(CheckpointedLog log) {
    return directory
        .resolve(log.partition().toString())
        .resolve(LogNames.file(log.segments().getLast().baseOffset(), LogNames.LOG));
  }

  /// Forces segments that are not open.
  static void forceAll(Host host, Collection<Path> segments) throws IOException {
    if (segments.isEmpty()) {
      return;
    }
    Queue<IOException> failures = new ConcurrentLinkedQueue<>();
    List<Helpers.Job> jobs = new ArrayList<>();
    segments.forEach(segment -> jobs.add(() -> forceOne(host.disk(), segment)));
    Helpers helpers = new Helpers(host.tasks(), "log-recovery-", failures::add);
    helpers.begin(jobs, MAX_FORCING);
    helpers.stop();
    if (!failures.isEmpty()) {
      throw failures.remove();
    }
  }

  private static void forceOne(Disk disk, Path segment) throws IOException {
    try (Disk.File file = disk.open(segment, Disk.OpenMode.EXISTING)) {
      file.force();
    } catch (NoSuchFileException e) {
      // The log was deleted meanwhile.
    }
  }
}
