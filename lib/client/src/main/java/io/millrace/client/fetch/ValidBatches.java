package io.millrace.client.fetch;

import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.BatchStatus;
import io.millrace.protocol.record.RecordBatches;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The valid prefix of a partition's fetched data: its batches up to the first incomplete or
/// corrupt one.
///
/// A batch header determines the next fetch offset, but the checksum covers neither its base offset
/// nor its length. So both are checked against the known offsets and the other batches.
///
/// @param next the offset after the last valid batch; the fetch offset if there is none
/// @param epoch the leader epoch of the last valid batch; -1 if there is none
/// @param damage what is wrong with the first batch; null if it is valid
record ValidBatches(ByteBuffer bytes, long next, int epoch, @Nullable Damage damage) {
  /// @param next the offset at which reading can resume
  record Damage(String problem, long next) {}

  /// The fetch position.
  ///
  /// @param from the next offset
  /// @param isBetween whether the preceding batch was read, so that `from` is a batch boundary
  /// @param end the partition's end offset just before the broker read; -1 if not reported
  record Position(long from, boolean isBetween, long end) {}

  static ValidBatches of(ByteBuffer bytes, Position expected) {
    BatchCursor batch = RecordBatches.over(bytes);
    Position now = expected;
    int epoch = -1;
    int size = 0;
    String problem = null;
    while (problem == null && batch.next()) {
      problem = problem(batch, now);
      if (problem == null) {
        now = new Position(batch.nextOffset(), true, expected.end);
        epoch = batch.partitionLeaderEpoch();
        size += batch.sizeInBytes();
      }
    }
    if (size > 0) {
      // The last batch may be partial. If it is corrupt, the next response starts with it.
      return new ValidBatches(bytes.slice(bytes.position(), size), now.from, epoch, null);
    }
    if (problem == null) {
      problem =
          switch (batch.status()) {
            case COMPLETE, END -> "is missing";
            case INCOMPLETE -> "has an incomplete batch";
            case CORRUPT_SIZE -> "has a batch with an invalid size";
            case LEGACY_MAGIC -> "is in the format of Apache Kafka before 0.11";
            case UNKNOWN_MAGIC -> "has a batch in the unknown format " + batch.magic();
          };
    }
    return new ValidBatches(
        ByteBuffer.allocate(0),
        expected.from,
        -1,
        new Damage(problem, nextIntact(bytes, expected)));
  }

  /// Returns why a batch cannot be the next one, or null if it can.
  private static @Nullable String problem(BatchCursor batch, Position expected) {
    if (!batch.isCrcValid()) {
      return "has a batch with a wrong checksum";
    }
    // Allow for records appended after the broker sampled the end offset: they are in this batch.
    long span = batch.lastOffsetDelta() + 1L;
    boolean isPossible =
        batch.nextOffset() > expected.from
            && (!expected.isBetween || batch.baseOffset() >= expected.from)
            && (expected.end < 0
                || batch.nextOffset() <= Math.max(expected.end, expected.from) + span)
            && !isContradicted(batch, expected);
    return isPossible ? null : "has a batch with the wrong offset " + batch.baseOffset();
  }

  /// Whether a batch skips offsets and thereby overlaps the valid batch after it.
  private static boolean isContradicted(BatchCursor batch, Position expected) {
    if (batch.baseOffset() <= expected.from) {
      return false;
    }
    BatchCursor behind = RecordBatches.over(batch.buffer());
    return behind.moveTo(batch.position() + batch.sizeInBytes()) == BatchStatus.COMPLETE
        && behind.baseOffset() < batch.nextOffset()
        && behind.baseOffset() > expected.from
        && behind.isCrcValid();
  }

  /// Returns the offset of the next valid batch. If there is none, returns the next offset: the
  /// broker's index may lead past the corruption.
  private static long nextIntact(ByteBuffer bytes, Position expected) {
    BatchCursor batch = RecordBatches.over(bytes);
    // Try the length field first, because a scan can mistake a batch's payload for a batch.
    if (batch.next() && isIntact(batch, batch.position() + batch.sizeInBytes(), expected)) {
      return batch.baseOffset();
    }
    for (int at = bytes.position() + 1; at < bytes.limit(); at++) {
      if (isIntact(batch, at, expected)) {
        return batch.baseOffset();
      }
    }
    return expected.from + 1;
  }

  private static boolean isIntact(BatchCursor batch, int at, Position expected) {
    return batch.moveTo(at) == BatchStatus.COMPLETE
        && batch.baseOffset() > expected.from
        && problem(batch, expected) == null;
  }
}
