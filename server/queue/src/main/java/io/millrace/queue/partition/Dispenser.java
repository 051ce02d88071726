package io.millrace.queue.partition;

import io.millrace.coordinator.Now;
import io.millrace.coordinator.group.context.Refusal;
import io.millrace.host.Lane;
import io.millrace.protocol.QueueHeaders;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.BatchFilter;
import io.millrace.protocol.record.RecordScanner;
import io.millrace.queue.window.Acquired;
import io.millrace.queue.window.Acquisition;
import io.millrace.queue.window.QueueCounters;
import io.millrace.queue.window.QueuePolicy;
import io.millrace.queue.window.Window;
import io.millrace.storage.log.Decompression;
import io.millrace.storage.log.OffsetOutOfRangeException;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.log.Read;
import io.millrace.storage.segment.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the log into a window, and collects the batches of the records that a fetch acquires. The
/// log is read only as far as fetches need it.
///
/// A fetch alternates between steps under the partition's lock, which use the batches that it has
/// in memory, and reads without that lock. So a slow disk holds up neither acknowledgements nor the
/// status. Fetches take turns, or they would all read the same batches.
final class Dispenser {
  private static final Logger LOG = LoggerFactory.getLogger(Dispenser.class);

  /// How much one attempt reads, since other fetches wait for it.
  private static final long MAX_READ_BYTES = 4 << 20;

  /// The heap size up to which a window may grow even if memory is short.
  private static final long SMALL_WINDOW_BYTES = 64 << 10;

  private final String groupId;
  private final long groupHash;
  private final PartitionLog log;
  private final PartitionCore core;
  private final QueueServices services;
  private final Runnable onDownload;

  /// Held during a fetch, and taken before the partition's lock. It guards the following fields.
  private final ReentrantLock turn = new ReentrantLock();

  private int bytesPerRecord;
  private boolean isInvalidTimeLogged;

  /// The offsets that the current sweep has yet to visit.
  private long sweepFrom;

  private long sweepEnd;

  /// What a fetch does after a step.
  private sealed interface Next {
    record Load(long offset, long expectedBytes, boolean needsAborted) implements Next {}

    record Respond(Delivery delivery) implements Next {}
  }

  Dispenser(String groupId, PartitionLog log, PartitionCore core, QueueServices services) {
    this.groupId = groupId;
    this.groupHash = RecordScanner.hashOf(groupId);
    this.log = log;
    this.core = core;
    this.services = services;
    this.onDownload = () -> core.wakeAfter(_ -> {});
  }

  /// Acquires ready records below `end`.
  ///
  /// @param isSessionOpen is asked under the lock, so that no lock outlives its session
  Delivery acquire(Demand demand, long end, BooleanSupplier isSessionOpen) {
    turn.lock();
    try {
      return core.withWindow(
              (window, now) -> Optional.of(new Fetch(window, demand, end, isSessionOpen, now)),
              Optional::<Fetch>empty)
          .map(Fetch::run)
          .orElse(Delivery.NONE);
    } finally {
      turn.unlock();
    }
  }

  /// One attempt to get records.
  private final class Fetch {
    private final Demand demand;
    private final long end;
    private final BooleanSupplier isSessionOpen;
    private final Acquisition acquisition;
    private final BatchReader reader;
    private final Batches batches = new Batches(services.memory());

    /// The lowest offset that it may still take, because batches must ascend in a response.
    private long from;

    /// Whether the log has nothing more for this attempt.
    private boolean isLogExhausted;

    /// Whether the log has changed during a read, so that another attempt may succeed.
    private boolean isOutdated;

    private @Nullable Refusal failure;

    Fetch(Window window, Demand demand, long end, BooleanSupplier isSessionOpen, Now now) {
      this.demand = demand;
      this.end = end;
      this.isSessionOpen = isSessionOpen;
      this.acquisition = window.acquire(demand.memberId(), demand.records(), now);
      this.reader = new BatchReader(log, end);
      this.from = continueSweep(window);
    }

    Delivery run() {
      Delivery result = Delivery.NONE;
      try {
        while (true) {
          switch (core.withWindow(this::step, () -> new Next.Respond(Delivery.NONE))) {
            case Next.Load load -> load(load);
            case Next.Respond(Delivery delivery) -> {
              result = delivery;
              return delivery;
            }
          }
        }
      } finally {
        if (result.count() == 0 && acquisition.count() > 0) {
          batches.close();
          core.wakeAfter(window -> window.undo(acquisition));
        }
      }
    }

    private void load(Next.Load load) {
      isLogExhausted = true;
      try {
        Read<Boolean> read =
            reader
                .find(load.offset, load.expectedBytes)
                .then(
                    found ->
                        found.isPresent() && load.needsAborted
                            ? reader.readAborted().map(_ -> true)
                            : Read.ready(found.isPresent()));
        switch (read) {
          case Read.Ready<Boolean>(Boolean isLoaded) -> isLogExhausted = !isLoaded;
          case Read.Pending<Boolean> pending -> pending.whenDone(onDownload);
        }
      } catch (OffsetOutOfRangeException e) {
        LOG.debug("{} has lost records while they were read: {}", log.partition(), e.getMessage());
        isOutdated = true;

      } catch (IOException e) {
        // The log has reported the damage, and is being repaired.
        failure = new Refusal(ErrorCode.KAFKA_STORAGE_ERROR, String.valueOf(e.getMessage()));
      }
    }

    private Next step(Window window, Now now) {
      if (!isSessionOpen.getAsBoolean()) {
        return new Next.Respond(Delivery.NONE);
      } else if (failure != null && acquisition.count() == 0) {
        return new Next.Respond(Delivery.failed(failure));
      } else if (isLogExhausted) {
        return respond(isOutdated || failure != null, now);
      }
      long charged = window.heapBytes();
      while (acquisition.room() > 0) {
        // Many fetches may have begun while there was room.
        if (acquisition.count() > 0
            ? !services.memory().hasRoom()
            : services.memory().isOverdrawn()) {
          return respond(acquisition.count() > 0, now);
        }
        long ready = window.nextReady(from);
        boolean readsOn =
            window.nextUnread() < Math.min(ready, end)
                && window.hasRoom()
                && !lacksMemory(window, window.heapBytes() - charged);
        long offset = readsOn ? window.nextUnread() : ready;
        if (offset >= end) {
          return respond(window.nextReady(0) < end, now);
        } else if (!reader.isBuffered(offset)) {
          return reader.totalBytes() > MAX_READ_BYTES && (readsOn || acquisition.count() > 0)
              ? respond(true, now)
              : new Next.Load(
                  offset,
                  readsOn ? acquisition.room() * bytesPerRecord : 0,
                  window.policy().selection().readsCommitted());
        }
        BatchCursor batch = reader.buffered(offset);
        if (batch.baseOffset() > offset) {
          window.dropMissing(offset, batch.baseOffset() - 1);
        } else if (readsOn) {
          admit(window, batch, reader.isAborted(), now);
        } else if (fits(batch)) {
          take(window, batch, ready);
        } else {
          return respond(true, now);
        }
      }
      return respond(acquisition.count() > 0 || acquisition.hasLeftRecords(), now);
    }

    private boolean fits(BatchCursor batch) {
      return (demand.records().isFirst() && batches.sizeInBytes() == 0)
          || (long) batches.sizeInBytes() + batch.sizeInBytes() <= demand.maxBytes();
    }

    private void take(Window window, BatchCursor batch, long first) {
      // The batch may have been compacted since its records entered the window.
      BatchScan.forEachGap(batch, laneOf(batch), window::dropMissing);
      if (add(batch, acquisition.take(first, batch.lastOffset()), batches)) {
        reader.keepBuffer();
      }
      from = batch.nextOffset();
      sweepFrom = from;
    }

    private Next respond(boolean hasMore, Now now) {
      services.counters().add(QueueCounters.Event.DELIVERED, acquisition.count());
      return new Next.Respond(
          new Delivery(
              acquisition.finish(now),
              acquisition.count(),
              batches,
              undoing(acquisition),
              hasMore,
              acquisition.isAlone(),
              null));
    }
  }

  private Runnable undoing(Acquisition acquisition) {
    return () ->
        core.wakeAfter(
            window -> {
              window.undo(acquisition);
              services.counters().add(QueueCounters.Event.DELIVERED, -acquisition.count());
            });
  }

  /// Returns the offset at which a fetch begins: normally the lowest. Scheduled records become due
  /// all over the log, so fetches then sweep over it in turn. Otherwise a busy partition would read
  /// its first batches again for each record, and never reach the last ones.
  private long continueSweep(Window window) {
    if (!window.hasScheduledRecords() || window.nextReady(sweepFrom) >= sweepEnd) {
      sweepFrom = 0;
      sweepEnd = window.nextUnread();
    }
    return sweepFrom;
  }

  /// Whether the broker's limit keeps this window from growing.
  ///
  /// @param growth what the window has gained since its memory was last charged
  boolean lacksMemory(Window window, long growth) {
    return !services.memory().hasRoomForLargeWindows(growth)
        && window.heapBytes() > SMALL_WINDOW_BYTES
        && !window.isStarved();
  }

  private Lane laneOf(BatchCursor batch) {
    return Decompression.laneOf(batch, log.home().host().tasks());
  }

  private void admit(Window window, BatchCursor batch, boolean isAborted, Now now) {
    if (batch.isControl() || isAborted) {
      window.admit(List.of(), batch.nextOffset(), bytesPerRecord, now);
      return;
    }
    BatchScan.forEachGap(batch, laneOf(batch), window::dropMissing);
    long from = window.nextUnread();
    QueuePolicy.Selection selection = window.policy().selection();
    BatchScan scan =
        laneOf(batch).run(() -> BatchScan.of(batch, from, selection, groupHash, now.wallMs()));
    if (scan.invalidTimeAt() >= 0 && !isInvalidTimeLogged) {
      isInvalidTimeLogged = true;
      LOG.warn(
          "The header {} at offset {} of {} is not a time. Group {} gets such records at once",
          QueueHeaders.DELIVER_AT,
          scan.invalidTimeAt(),
          log.partition(),
          groupId);
    }
    if (!scan.records().isEmpty()) {
      bytesPerRecord = Math.ceilDiv(batch.sizeInBytes(), Math.max(1, batch.recordCount()));
    }
    window.admit(scan.records(), scan.end(), bytesPerRecord, now);
  }

  /// Sends a batch whole, unless less than half of it is acquired. Returns whether the response
  /// refers to the batch's buffer.
  private boolean add(BatchCursor batch, List<Acquired> acquired, Batches batches) {
    long count = 0;
    for (Acquired range : acquired) {
      count += range.last() - range.first() + 1;
    }
    if (count == 0) {
      return false;
    } else if (2 * count >= batch.recordCount()) {
      batches.add(batch);
      return true;
    }
    int[] next = {0};
    BatchFilter.Choice isAcquired =
        record -> {
          while (acquired.get(next[0]).last() < record.offset()) {
            next[0]++;
          }
          return record.offset() >= acquired.get(next[0]).first();
        };
    ByteBuffer excerpt =
        laneOf(batch).run(() -> BatchFilter.excerpt(batch, isAcquired, acquired.getLast().last()));
    batches.add(excerpt);
    // An excerpt that would not be smaller is the batch itself.
    return excerpt.remaining() >= batch.sizeInBytes();
  }

  /// Estimates the bytes that a fetch could get, up to `enough`.
  int availableBytes(long end, int enough) {
    if (core.withWindow((window, _) -> window.nextReady(0) < end, () -> false)) {
      return enough;
    }
    long from =
        core.withWindow((window, _) -> window.hasRoom() ? window.nextUnread() : end, () -> end);
    if (from >= end) {
      return 0;
    }
    try {
      return switch (log.read(from, enough, end, true)) {
        case Read.Ready<LogSlice>(LogSlice slice) -> {
          try (slice) {
            yield slice.isCut() ? enough : slice.sizeInBytes();
          }
        }
        case Read.Pending<LogSlice> pending -> {
          pending.whenDone(onDownload);
          yield 0;
        }
      };
    } catch (IOException | OffsetOutOfRangeException e) {
      return enough; // the fetch reports it
    }
  }
}
