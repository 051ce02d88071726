package io.millrace.storage.checkpoint;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.health.DirectoryFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Writes the checkpoints of a log directory ([DirectoryCheckpoint]). Keeps the last known states
/// of the logs that are not open yet.
public final class Checkpoints {
  /// Adds the states of the open logs to a checkpoint.
  public interface OpenLogs {
    void addTo(Next next) throws IOException;
  }

  /// Keeps a part of each checkpoint in a second file.
  public interface Copy {
    void update(List<CheckpointedLog> logs) throws IOException;
  }

  private final Disk disk;
  private final Path path;
  private final DirectoryFailure failure;
  private final OpenLogs openLogs;
  private final Copy copy;

  /// Held while a checkpoint is written; taken before the lock of any log.
  private final ReentrantLock writing = new ReentrantLock();

  /// Changed under `writing`.
  private final AtomicLong generation;

  /// Whether the directory is being closed.
  @GuardedBy("writing")
  private boolean isEnding;

  private volatile boolean hasChanged;

  /// Counts the checkpoints that have begun to query the logs.
  private final AtomicLong begun = new AtomicLong();

  /// The number of the last of them that is durable.
  @GuardedBy("writing")
  private long succeeded;

  /// Up to this number, checkpoints may describe files that a recovery has replaced.
  private final AtomicLong beforeRecovery = new AtomicLong(-1);

  /// Whether a log has changed since the last call of [#changes].
  private volatile boolean changedSinceLastPoll;

  private long changes;

  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final TreeMap<TopicPartition, CheckpointedLog> unopened = new TreeMap<>();

  /// Unopened logs whose topic was deleted and created again. The next checkpoint leaves them out.
  @GuardedBy("lock")
  private final Set<TopicPartition> replaced = new HashSet<>();

  /// Logs that are gone, but may still be in the last checkpoint.
  @GuardedBy("lock")
  private final Set<TopicPartition> gone = new HashSet<>();

  /// The directories of logs that have a marker file because there was no space for a checkpoint.
  private final Set<Path> marked = ConcurrentHashMap.newKeySet();

  /// Held while the file is written. May be taken under the lock of a log.
  private final ReentrantLock file = new ReentrantLock();

  /// Counts the calls of [#noteUntracedDeletions]. Changed under `file`.
  private final AtomicLong untraced = new AtomicLong();

  @GuardedBy("file")
  private boolean isMarkedUntraced;

  /// Whether the checkpoint at the start had the mark, which holds for the logs that are not open.
  private final boolean hadUntracedDeletions;

  private final boolean wereLogsOpen;

  public Checkpoints(
      Disk disk,
      Path path,
      DirectoryFailure failure,
      Optional<DirectoryCheckpoint.Content> last,
      OpenLogs openLogs,
      Copy copy) {
    this.disk = disk;
    this.path = path;
    this.failure = failure;
    this.openLogs = openLogs;
    this.copy = copy;
    this.generation = new AtomicLong(last.isPresent() ? last.get().generation() : 0);
    this.wereLogsOpen =
        last.isPresent() && last.get().logs().stream().anyMatch(log -> !log.isExact());
    this.hadUntracedDeletions = last.isPresent() && last.get().hasUntracedDeletions();
    if (last.isPresent()) {
      for (CheckpointedLog state : last.get().logs()) {
        unopened.put(state.partition(), state);
      }
    }
  }

  /// Whether the checkpoint at the start had logs that were not marked as closed.
  public boolean wereLogsOpen() {
    return wereLogsOpen;
  }

  /// Notes that a log is marked as [LogNames#BEING_TRUNCATED] until there is space for a
  /// checkpoint.
  public void noteMark(Path log) {
    marked.add(log);
  }

  public void forgetMark(Path log) {
    marked.remove(log);
  }

  public boolean hasMark(Path log) {
    return marked.contains(log);
  }

  /// Called before the files of deleted segments are removed although the last checkpoint may still
  /// contain these segments. Otherwise the next start would take them for lost.
  public void noteUntracedDeletions() throws IOException {
    file.lock();
    try {
      untraced.incrementAndGet();
      if (!isMarkedUntraced) {
        DirectoryCheckpoint.markUntracedDeletions(disk, path);
        isMarkedUntraced = true;
      }
    } catch (DiskFullException e) {
      // A copy-on-write file system needs space even for that, which only the removal can free.
    } finally {
      file.unlock();
    }
  }

  /// Whether first segments of the logs that are not open may have been deleted without a trace.
  public boolean hadUntracedDeletions() {
    return hadUntracedDeletions;
  }

  /// The number of checkpoints written so far.
  public long generation() {
    return generation.get();
  }

  public @Nullable CheckpointedLog state(TopicPartition partition) {
    lock.lock();
    try {
      return unopened.get(partition);
    } finally {
      lock.unlock();
    }
  }

  /// The logs that are not open, as far as they are known.
  public List<TopicPartition> unopened() {
    lock.lock();
    try {
      return List.copyOf(unopened.keySet());
    } finally {
      lock.unlock();
    }
  }

  /// The number of logs that are not open.
  public int countUnopened() {
    lock.lock();
    try {
      return unopened.size();
    } finally {
      lock.unlock();
    }
  }

  /// Adds the state of a log that came from another directory.
  public void put(CheckpointedLog state) {
    lock.lock();
    try {
      unopened.put(state.partition(), state);
    } finally {
      lock.unlock();
    }
  }

  /// Notes that a log is open. The next checkpoint asks the log itself for its state.
  public void noteOpened(TopicPartition partition) {
    lock.lock();
    try {
      unopened.remove(partition);
      replaced.remove(partition);
    } finally {
      lock.unlock();
    }
    noteChanged();
  }

  /// Notes that a log was deleted or set aside.
  public void noteGone(TopicPartition partition) {
    lock.lock();
    try {
      unopened.remove(partition);
      replaced.remove(partition);
      gone.add(partition);
    } finally {
      lock.unlock();
    }
    noteChanged();
  }

  /// Notes that a topic was deleted and created again while the node was down. All logs of the
  /// former topic are noted at once, so that one checkpoint forgets them all.
  public void noteReplaced(Uuid formerTopicId) {
    lock.lock();
    try {
      for (CheckpointedLog state : unopened.values()) {
        if (state.topicId().equals(formerTopicId) && replaced.add(state.partition())) {
          gone.add(state.partition());
        }
      }
    } finally {
      lock.unlock();
    }
  }

  /// Called before a new directory gets the name of a partition. Writes a checkpoint if the last
  /// one may still contain an earlier log of that name. Otherwise the new log would be mistaken for
  /// the earlier one after a crash.
  public void forgetGone(TopicPartition partition) throws IOException {
    boolean isKnown;
    lock.lock();
    try {
      isKnown = gone.contains(partition);
    } finally {
      lock.unlock();
    }
    if (isKnown) {
      write();
    }
  }

  /// Notes that the next checkpoint would differ from the last.
  public void noteChanged() {
    if (!hasChanged) {
      hasChanged = true;
    }
    requireStamp();
  }

  /// Makes [#changes] differ, without a new checkpoint.
  public void requireStamp() {
    if (!changedSinceLastPoll) {
      changedSinceLastPoll = true;
    }
  }

  /// Returns a counter that differs from the previous result if a log has changed since. Called by
  /// one task.
  public long changes() {
    if (changedSinceLastPoll) {
      changedSinceLastPoll = false;
      changes++;
    }
    return changes;
  }

  /// Writes a checkpoint if anything has changed. All changes noted before the call
  /// ([#noteChanged]) are durable on return. Throws a [DiskFullException] if the disk is full; the
  /// previous checkpoint then stays in effect.
  public void writeIfChanged() throws IOException {
    writeAfter(begun.get(), false);
  }

  /// Writes a checkpoint of all logs of the directory. It is durable on return.
  public void write() throws IOException {
    writeAfter(begun.get(), true);
  }

  /// Notes that a log has been opened with damage, so that it no longer matches the checkpoint.
  public void noteRecovered() {
    beforeRecovery.accumulateAndGet(begun.get(), Math::max);
    noteChanged();
  }

  /// Writes a checkpoint, unless one has been written since the last [#noteRecovered].
  public void writeIfRecovered() throws IOException {
    writeAfter(beforeRecovery.get(), true);
  }

  /// Does nothing if a checkpoint with a higher number is durable, so callers that wait share one.
  private void writeAfter(long number, boolean isForced) throws IOException {
    writing.lock();
    try {
      failure.throwIfHappened();
      // The final checkpoint has been or will be written, and supersedes this one.
      if (isEnding || succeeded > number || !(isForced || hasChanged)) {
        return;
      }
      hasChanged = false;
      long own = begun.incrementAndGet();
      Next next = next(false);
      openLogs.addTo(next);
      write(next);
      succeeded = own;
    } catch (DiskFullException e) {
      hasChanged = true;
      throw e;
    } catch (IOException e) {
      throw failure.happen(e);
    } finally {
      writing.unlock();
    }
  }

  /// Replaces a checkpoint that marks the logs as cleanly closed, because they will be written to
  /// from now on.
  public void begin() throws IOException {
    writing.lock();
    try {
      if (hasExact()) {
        Next next = next(false);
        try {
          write(next);
        } catch (DiskFullException e) {
          // A node must be able to start on a full disk, so that data can be deleted.
          DirectoryCheckpoint.overwrite(disk, path, content(next));
        }
      }
    } finally {
      writing.unlock();
    }
  }

  /// Begins the final checkpoint, for logs that are being closed. No other checkpoint is written
  /// from now on.
  public Next beginLast() {
    writing.lock();
    try {
      isEnding = true;
      return next(true);
    } finally {
      writing.unlock();
    }
  }

  public void writeLast(Next last) throws IOException {
    writing.lock();
    try {
      write(last);
    } finally {
      writing.unlock();
    }
  }

  private boolean hasExact() {
    lock.lock();
    try {
      for (CheckpointedLog state : unopened.values()) {
        if (state.isExact()) {
          return true;
        }
      }
      return false;
    } finally {
      lock.unlock();
    }
  }

  /// A checkpoint under construction. The open logs are listed after [#next]. In the other order, a
  /// log that is opened in between would be missing.
  ///
  /// @param gone logs that this checkpoint no longer contains
  /// @param untraced the number of untraced deletions that it reflects; -1 if it has logs from
  ///   before such deletions
  public record Next(
      Map<TopicPartition, CheckpointedLog> states, Set<TopicPartition> gone, long untraced) {
    public void add(CheckpointedLog state) {
      states.put(state.partition(), state);
    }
  }

  /// Begins a checkpoint with the logs that are not open. They may be opened and written to
  /// afterwards, unless it is the final checkpoint.
  private Next next(boolean isLast) {
    lock.lock();
    try {
      Map<TopicPartition, CheckpointedLog> states = new TreeMap<>();
      for (Map.Entry<TopicPartition, CheckpointedLog> each : unopened.entrySet()) {
        if (!replaced.contains(each.getKey())) {
          states.put(each.getKey(), isLast ? each.getValue() : each.getValue().inexact());
        }
      }
      return new Next(
          states,
          Set.copyOf(gone),
          hadUntracedDeletions && !states.isEmpty() ? -1 : untraced.get());
    } finally {
      lock.unlock();
    }
  }

  /// Takes the next generation.
  private DirectoryCheckpoint.Content content(Next next) {
    return new DirectoryCheckpoint.Content(
        generation.incrementAndGet(),
        List.copyOf(next.states().values()),
        true,
        next.untraced() != untraced.get());
  }

  @GuardedBy("writing")
  private void write(Next next) throws IOException {
    file.lock();
    try {
      DirectoryCheckpoint.Content content = content(next);
      DirectoryCheckpoint.write(disk, path, content);
      isMarkedUntraced = content.hasUntracedDeletions();
    } catch (DiskFullException e) {
      generation.decrementAndGet(); // counts only written checkpoints
      throw e;
    } finally {
      file.unlock();
    }
    lock.lock();
    try {
      gone.removeAll(next.gone());
    } finally {
      lock.unlock();
    }
    try {
      copy.update(List.copyOf(next.states().values()));
    } catch (DiskFullException e) {
      hasChanged = true; // Deletions must go on, and the next checkpoint tries again.
    }
  }
}
