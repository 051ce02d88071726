package io.millrace.storage.producer;

import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.protocol.record.TimestampType;
import io.millrace.storage.segment.EndMarker;
import java.util.Arrays;

/// The state of one idempotent producer in a log: its epoch, its transaction, and its last batches.
/// The batches are used to detect duplicates. Guarded by the lock of the log.
public final class ProducerState {
  /// The number of batches that are remembered: as many as an idempotent producer has in flight
  /// (KIP-98).
  public static final int WINDOW = 5;

  static final short NO_EPOCH = RecordBatches.NO_PRODUCER_EPOCH;
  static final int NO_SEQUENCE = RecordBatches.NO_SEQUENCE;
  private static final int BATCH_ELEMENTS = 4;

  /// Half of all sequence numbers.
  private static final int MAX_RETRY_DISTANCE = 1 << 30;

  private final long producerId;
  private short epoch;
  private int coordinatorEpoch = -1;
  private long currentTransactionFirstOffset = -1;

  /// The maximum timestamp of the last batch.
  private long lastTimestamp = -1;

  /// When this node last appended for the producer, or loaded its state. The expiry of producers
  /// uses this, because clients choose the timestamps of records.
  private long lastSeenMs;

  /// The window is a ring of `count` batches, with the youngest at `youngest`. A batch takes four
  /// elements: last offset, timestamp, last sequence with offset delta, and [#origin]. The ring
  /// begins with space for one batch, which is all that a short-lived producer may ever write.
  private long[] window = new long[BATCH_ELEMENTS];

  private int count;
  private int youngest = -1;

  /// Whether the log has had every sequence of this epoch from 0 to the last one.
  private boolean isGapless;

  /// Whether the producer has sent sequence number 0 again since its last append. Not stored.
  private boolean mayHaveRestarted;

  ProducerState(long producerId, short epoch) {
    this.producerId = producerId;
    this.epoch = epoch;
  }

  public long producerId() {
    return producerId;
  }

  public short epoch() {
    return epoch;
  }

  int coordinatorEpoch() {
    return coordinatorEpoch;
  }

  /// The first offset of the open transaction, -1 if there is none.
  public long currentTransactionFirstOffset() {
    return currentTransactionFirstOffset;
  }

  boolean isInTransaction() {
    return currentTransactionFirstOffset >= 0;
  }

  void beginTransaction(long firstOffset) {
    currentTransactionFirstOffset = firstOffset;
  }

  /// Ends the transaction. If the marker has a new epoch, sequences start at 0 again (KIP-890).
  void endTransaction(EndMarker marker, long timestamp) {
    moveTo(marker.producerEpoch());
    coordinatorEpoch = marker.coordinatorEpoch();
    currentTransactionFirstOffset = -1;
    lastTimestamp = timestamp;
  }

  void restoreTransaction(int epochOfCoordinator, long firstOffset) {
    coordinatorEpoch = epochOfCoordinator;
    currentTransactionFirstOffset = firstOffset;
  }

  long lastTimestamp() {
    return lastTimestamp;
  }

  void setLastTimestamp(long timestamp) {
    lastTimestamp = timestamp;
  }

  long lastSeenMs() {
    return lastSeenMs;
  }

  void seenAt(long nowMs) {
    lastSeenMs = nowMs;
  }

  public int batchCount() {
    return count;
  }

  /// The last sequence number; -1 if no batch is known, or if the last batch had none, like those
  /// of coordinators.
  int lastSequence() {
    return count == 0 ? NO_SEQUENCE : lastSequenceAt(youngest);
  }

  /// The last offset, -1 if no batch is known.
  long lastOffset() {
    return count == 0 ? -1 : lastOffsetAt(youngest);
  }

  /// The slot of a remembered batch, for the accessors below. Index 0 is the oldest batch.
  public int slot(int index) {
    return (youngest - (count - 1 - index) + WINDOW) % WINDOW;
  }

  public int lastSequenceAt(int slot) {
    return (int) (window[slot * BATCH_ELEMENTS + 2] >> 32);
  }

  public long lastOffsetAt(int slot) {
    return window[slot * BATCH_ELEMENTS];
  }

  int offsetDeltaAt(int slot) {
    return (int) window[slot * BATCH_ELEMENTS + 2];
  }

  public long timestampAt(int slot) {
    return window[slot * BATCH_ELEMENTS + 1];
  }

  /// The checksum and leader epoch of a batch. After an undelete, they tell its retry from a new
  /// batch with the same sequence numbers.
  static long origin(int crc, int leaderEpoch) {
    return (long) crc << 32 | Math.max(0, leaderEpoch);
  }

  /// 0 if the batch comes from a snapshot of Kafka or of an earlier version.
  long originAt(int slot) {
    return window[slot * BATCH_ELEMENTS + 3];
  }

  /// Whether a batch has the content of a remembered one.
  ///
  /// @param slot of the remembered batch with the same sequence numbers, or -1
  boolean isRetriedBy(BatchCursor batch, int slot) {
    if (slot < 0) {
      return false;
    }
    long origin = originAt(slot);
    return origin == 0
        ? timestampAt(slot) == batch.maxTimestamp()
        : isRetry(batch, (int) (origin >> 32), timestampAt(slot));
  }

  /// Whether a batch would have been stored with this checksum and maximum timestamp.
  private static boolean isRetry(BatchCursor batch, int storedCrc, long storedTimestamp) {
    if (batch.timestampType() != TimestampType.LOG_APPEND_TIME) {
      return (int) batch.crc() == storedCrc;
    }
    long now = batch.maxTimestamp();
    batch.setLogAppendTime(storedTimestamp);
    boolean isSame = (int) batch.crc() == storedCrc;
    batch.setLogAppendTime(now);
    return isSame;
  }

  int leaderEpochAt(int slot) {
    return (int) originAt(slot);
  }

  /// The leader epoch of the last batch, of which there must be one.
  public int lastLeaderEpoch() {
    return leaderEpochAt(youngest);
  }

  /// Completes the batch that was added last.
  void setOrigin(long origin) {
    window[youngest * BATCH_ELEMENTS + 3] = origin;
  }

  public long firstOffsetAt(int slot) {
    return lastOffsetAt(slot) - offsetDeltaAt(slot);
  }

  /// The slot of the batch with this epoch and exactly these sequences, -1 if it is not remembered.
  int findDuplicate(short batchEpoch, int baseSequence, int lastSequence) {
    if (batchEpoch != epoch) {
      return -1;
    }
    for (int i = 0; i < count; i++) {
      int slot = slot(i);
      if (lastSequenceAt(slot) == lastSequence
          && RecordBatches.incrementSequence(baseSequence, offsetDeltaAt(slot)) == lastSequence) {
        return slot;
      }
    }
    return -1;
  }

  /// Whether a batch with these sequence numbers was certainly appended before the remembered ones.
  /// After a leader change, a client sends new batches to the new leader while responses from the
  /// old one are outstanding. Its later retries may be any number of batches old.
  boolean isBeforeWindow(short batchEpoch, int baseSequence, int lastSequence) {
    if (batchEpoch != epoch || !isGapless || mayHaveRestarted || count == 0) {
      return false;
    }
    int oldest = slot(0);
    int first = lastSequenceAt(oldest) - offsetDeltaAt(oldest);
    // Sequence numbers wrap around to 0. Those far below the window come after it.
    return baseSequence <= lastSequence
        && lastSequence < first
        && first - lastSequence < MAX_RETRY_DISTANCE;
  }

  /// Whether the timestamps of all remembered batches are above this one.
  boolean isNewerThan(long timestamp) {
    for (int i = 0; i < count; i++) {
      if (timestampAt(slot(i)) <= timestamp) {
        return false;
      }
    }
    return true;
  }

  /// Stops taking old sequence numbers for retries, until the producer continues in order.
  void noteRestart() {
    mayHaveRestarted = true;
  }

  boolean mayHaveRestarted() {
    return mayHaveRestarted;
  }

  boolean isGapless() {
    return isGapless;
  }

  void restoreGapless(boolean value) {
    isGapless = value;
  }

  /// Whether a batch with this epoch and `baseSequence` follows the last one. As in Kafka, a
  /// producer whose epoch is unknown may continue with any sequence number.
  boolean isNext(short batchEpoch, int baseSequence) {
    if (epoch == NO_EPOCH) {
      return true;
    }
    if (batchEpoch != epoch) {
      return baseSequence == 0;
    }
    int last = lastSequence();
    return baseSequence == (last == NO_SEQUENCE ? 0 : RecordBatches.incrementSequence(last, 1));
  }

  /// Adds a batch. A new epoch starts with an empty window, and so do sequence numbers that go
  /// back.
  void add(short batchEpoch, int lastSequence, long lastOffset, int offsetDelta, long timestamp) {
    moveTo(batchEpoch);
    int baseSequence = lastSequence - offsetDelta;
    if (baseSequence >= 0 && baseSequence <= lastSequence() && !isNext(batchEpoch, baseSequence)) {
      count = 0;
    }
    if (count == 0) {
      isGapless = lastSequence == offsetDelta;
    }
    mayHaveRestarted = false;
    youngest = (youngest + 1) % WINDOW;
    count = Math.min(count + 1, WINDOW);
    int at = youngest * BATCH_ELEMENTS;
    if (at >= window.length) {
      window = Arrays.copyOf(window, WINDOW * BATCH_ELEMENTS);
    }
    window[at] = lastOffset;
    window[at + 1] = timestamp;
    window[at + 2] = (long) lastSequence << 32 | Integer.toUnsignedLong(offsetDelta);
    lastTimestamp = timestamp;
  }

  /// Returns a copy with only the batches that end below `offset`, and without a transaction.
  public ProducerState below(long offset) {
    ProducerState copy = new ProducerState(producerId, epoch);
    for (int i = 0; i < count && lastOffsetAt(slot(i)) < offset; i++) {
      int slot = slot(i);
      copy.add(
          epoch, lastSequenceAt(slot), lastOffsetAt(slot), offsetDeltaAt(slot), timestampAt(slot));
      copy.setOrigin(originAt(slot));
    }
    copy.isGapless = isGapless;
    return copy;
  }

  private void moveTo(short newEpoch) {
    if (newEpoch != epoch) {
      epoch = newEpoch;
      count = 0;
    }
  }
}
