package io.millrace.storage.directory;

import io.millrace.host.DiskFullException;
import io.millrace.storage.checkpoint.StartOffset;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.file.SmallFile;
import io.millrace.storage.health.DiskReserve;
import io.millrace.storage.log.OffsetOutOfRangeException;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.producer.AppendOrigin;
import io.millrace.storage.segment.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves the log of a replica to another directory of the node (KIP-113), while it is in use.
///
/// The copy is written batch by batch, like a follower's log, so it builds its own indexes, leader
/// epochs and producer states. Once it has caught up, the replica's role is suspended, [#complete]
/// copies the remainder, and [#adopt] replaces the log. The old log is authoritative until then,
/// and the new one afterwards. So after a crash there is always one complete log under the
/// partition's name. A leftover old log is set aside at the next start.
///
/// One task at a time may copy. Any other may ask for the progress, or cancel the move.
public final class LogMove {
  private static final Logger LOG = LoggerFactory.getLogger(LogMove.class);

  /// A size for [#copy] after which others may have the disk again.
  public static final int PIECE_BYTES = 1 << 20;

  private final PartitionLog source;
  private final LogDirectory from;
  private final LogDirectory target;
  private final PartitionLog copy;

  /// The number of ranges that a repair had put back into the source when the copy began.
  private volatile int restoredBefore;

  /// The number of truncations of the source when the copy began.
  private volatile int truncations;

  private volatile boolean hasCaughtUp;

  /// The controller is told of the new directory after the first flush.
  private volatile boolean mayBeAnnounced;

  private LogMove(PartitionLog source, LogDirectory from, LogDirectory target, PartitionLog copy) {
    this.source = source;
    this.from = from;
    this.target = target;
    this.copy = copy;
    this.restoredBefore = source.damage().restored().size();
    this.truncations = source.truncations();
    copy.attach(source::remote);
    // The copy may have the value of a key, so the source keeps the tombstones that it has not
    // read.
    source.reshaping().holds().put(holdName(), copy::logEndOffset);
  }

  /// The target has reached its limit for moves. The same step succeeds once it has more space.
  public static final class NoSpaceException extends IOException {
    private static final long serialVersionUID = 1L;

    NoSpaceException(DiskReserve reserve) {
      super(reserve.whyMovesWait().orElse("the target has too little space"));
    }
  }

  private String holdName() {
    return "move to " + target.path();
  }

  /// Begins to move a log from directory `from` to `target`, with an empty copy.
  public static LogMove begin(PartitionLog source, LogDirectory from, LogDirectory target)
      throws IOException {
    target.setAsideOldCopy(source.partition());
    return new LogMove(source, from, target, target.futures().create(source));
  }

  /// The log that is moved.
  public PartitionLog source() {
    return source;
  }

  /// The directory that the log is in until [#adopt].
  public LogDirectory from() {
    return from;
  }

  /// Whether the copy has reached the end of the source at least once.
  public boolean hasCaughtUp() {
    return hasCaughtUp
        && source.truncations() == truncations
        && source.damage().restored().size() == restoredBefore;
  }

  /// Copies some batches, about `maxBytes`. Returns their size: 0 if nothing is missing.
  public int copy(int maxBytes) throws IOException {
    while (true) {
      try {
        return copyNext(maxBytes);
      } catch (OffsetOutOfRangeException e) {
        // Retention or a truncation got there first. The next attempt accounts for that.
      }
    }
  }

  private int copyNext(int maxBytes) throws IOException {
    int cut = source.truncations();
    int restored = source.damage().restored().size();
    if (cut != truncations || restored != restoredBefore) {
      // The source was truncated, or a repair has put records back. That is rare, so it is not
      // worth finding out which of them were copied.
      restart();
      truncations = cut;
      restoredBefore = restored;
    }
    if (copy.logEndOffset() < source.logStartOffset()) {
      restart();
    }
    DiskReserve reserve = target.home().reserve();
    target.home().failure().throwIfHappened();
    if (copy.logEndOffset() < source.logEndOffset() && !reserve.admits(DiskReserve.Use.MOVED)) {
      throw new NoSpaceException(reserve);
    }
    ByteBuffer batches = read(maxBytes);
    // If the source was truncated during the read, the batches may not be the leader's. They are
    // copied again.
    if (batches.hasRemaining() && source.truncations() == truncations) {
      try (var _ =
          reserve
              .claimForMove(batches.remaining())
              .orElseThrow(() -> new NoSpaceException(reserve))) {
        copy.append(batches, 0, AppendOrigin.REPLICATION);
      }
    }
    copy.followLogStartOffset(source.logStartOffset());
    if (batches.limit() == 0) {
      hasCaughtUp = true;
    }
    return batches.limit();
  }

  /// Empties the copy. The source knows producers whose batches are deleted, or only in the store.
  private void restart() throws IOException {
    long start = source.logStartOffset();
    Optional<ByteBuffer> producers =
        source.remote() == null
            ? source.reshaping().producersBelow(start, Integer.MAX_VALUE)
            : source.reshaping().producersAt(start);
    // If retention has gone on meanwhile, the next step restarts the copy again.
    copy.restartAt(start, producers);
    hasCaughtUp = false;
  }

  private ByteBuffer read(int maxBytes) throws IOException {
    long end = source.logEndOffset();
    if (copy.logEndOffset() >= end) {
      return ByteBuffer.allocate(0);
    }
    try (LogSlice slice = source.readLocal(copy.logEndOffset(), maxBytes, end)) {
      ByteBuffer batches = ByteBuffer.allocate(slice.sizeInBytes());
      if (batches.hasRemaining()) {
        slice.file().read(batches, slice.position());
      }
      return batches.flip();
    }
  }

  /// Copies the rest, durably. The caller must prevent appends and truncations from now on.
  public void complete() throws IOException {
    while (copy(PIECE_BYTES) > 0) {
      // Only the records appended since the copy caught up are missing.
    }
    copyNotes();
    flush();
  }

  /// Makes the complete copy the partition's log, and returns it, open. Uses only the target's
  /// disk.
  public PartitionLog adopt() throws IOException {
    PartitionLog moved = target.adopt(copy, source.config());
    moved.inheritUndecided(copy);
    try {
      // Without a checkpoint, a start after a crash has to read all of the log.
      target.checkpoint();
    } catch (DiskFullException e) {
      LOG.debug("no space for the checkpoint after the move of {}", moved, e);
    }
    return moved;
  }

  /// Deletes the old log, after [#adopt] has succeeded.
  public void deleteSource() {
    try {
      from.deleteMovedLog(source.partition());
    } catch (IOException e) {
      // The next start sets aside what is left of the old log.
      LOG.warn("Cannot delete {}, which was moved to {}", source, target.path(), e);
    }
  }

  /// Forces what has been copied, so that [#complete] has little to wait for.
  public void flush() throws IOException {
    mayBeAnnounced = true;
    copy.flush();
  }

  /// Copies what the batches do not show: deletions, losses and removed tombstones.
  private void copyNotes() throws IOException {
    long purgedTo = source.reshaping().purged().get();
    if (purgedTo > 0) {
      copy.reshaping().purged().raise(purgedTo);
    }
    if (copy.logStartOffset() > copy.view().segments().first().baseOffset()) {
      // No checkpoint has the copy until after its rename.
      StartOffset.write(target.home().host().disk(), copy.path(), copy.logStartOffset());
    }
    Optional<String> beginning =
        SmallFile.readText(
            source.home().host().disk(), source.path().resolve(LogNames.BEGINNING_RESTORED));
    if (beginning.isPresent()) {
      SmallFile.replace(
          target.home().host().disk(),
          copy.path().resolve(LogNames.BEGINNING_RESTORED),
          beginning.get());
    }
    List<OffsetRange> lost = new ArrayList<>(source.damage().lostOffsets());
    // The copy may have passed these offsets before the source had them again.
    source.damage().restored().stream().skip(restoredBefore).forEach(lost::add);
    if (!lost.isEmpty()) {
      copy.damage().noteLost(lost);
    }
  }

  /// Cancels the move. The log stays where it is.
  public void cancel() throws IOException {
    source.reshaping().holds().remove(holdName());
    if (mayBeAnnounced) {
      target.futures().cancelled().add(source.topicId(), source.partition());
    }
    target.futures().discard(source.partition());
  }
}
