package io.millrace.client.fetch;

import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.BatchStatus;
import io.millrace.protocol.record.RecordBatches;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The readable part of a fetch response: its batches up to the first one that is not whole.
///
/// The header of a batch says where reading goes on, and no checksum covers its offset and its
/// length. So these are compared with what is known, and with the other batches.
///
/// @param next the offset after the last of them; where reading was if there is none
/// @param epoch that of the last of them; -1 if there is none
/// @param damage what is wrong with the first batch; null if that is whole
record Intact(ByteBuffer bytes, long next, int epoch, @Nullable Damage damage) {
  /// @param next where reading can go on
  record Damage(String problem, long next) {}

  /// Where reading is.
  ///
  /// @param from the next offset
  /// @param isBetween whether all before it was read, so that a batch begins there
  /// @param end the end of the partition when the node was about to read; -1 if it does not say
  record Place(long from, boolean isBetween, long end) {}

  static Intact of(ByteBuffer bytes, Place place) {
    BatchCursor batch = RecordBatches.over(bytes);
    Place now = place;
    int epoch = -1;
    int size = 0;
    String problem = null;
    while (problem == null && batch.next()) {
      problem = problem(batch, now);
      if (problem == null) {
        now = new Place(batch.nextOffset(), true, place.end);
        epoch = batch.partitionLeaderEpoch();
        size += batch.sizeInBytes();
      }
    }
    if (size > 0) {
      // The last one may be there in part. If it is damaged, the next answer begins with it.
      return new Intact(bytes.slice(bytes.position(), size), now.from, epoch, null);
    }
    if (problem == null) {
      problem =
          switch (batch.status()) {
            case COMPLETE, END -> "is not there";
            case INCOMPLETE -> "has a batch without its end";
            case CORRUPT_SIZE -> "has a batch of an impossible size";
            case LEGACY_MAGIC -> "is in the format of Apache Kafka before 0.11";
            case UNKNOWN_MAGIC -> "has a batch in the unknown format " + batch.magic();
          };
    }
    return new Intact(
        ByteBuffer.allocate(0), place.from, -1, new Damage(problem, nextIntact(bytes, place)));
  }

  /// Why a batch cannot come next; null if it can.
  private static @Nullable String problem(BatchCursor batch, Place place) {
    if (!batch.isCrcValid()) {
      return "has a batch without the checksum of its bytes";
    }
    // Records that came after the node has looked where the partition ends are in the batch itself.
    long span = batch.lastOffsetDelta() + 1L;
    boolean isPossible =
        batch.nextOffset() > place.from
            && (!place.isBetween || batch.baseOffset() >= place.from)
            && (place.end < 0 || batch.nextOffset() <= Math.max(place.end, place.from) + span)
            && !isContradicted(batch, place);
    return isPossible ? null : "has a batch with the wrong offset " + batch.baseOffset();
  }

  /// Whether a batch that leaves out offsets does not leave enough for the one behind it.
  private static boolean isContradicted(BatchCursor batch, Place place) {
    if (batch.baseOffset() <= place.from) {
      return false;
    }
    BatchCursor behind = RecordBatches.over(batch.buffer());
    return behind.moveTo(batch.position() + batch.sizeInBytes()) == BatchStatus.COMPLETE
        && behind.baseOffset() < batch.nextOffset()
        && behind.baseOffset() > place.from
        && behind.isCrcValid();
  }

  /// Looks for another batch that is whole. If there is none, the next offset has to be tried: the
  /// node may find what comes after the damage by its index.
  private static long nextIntact(ByteBuffer bytes, Place place) {
    BatchCursor batch = RecordBatches.over(bytes);
    // If the length is right, this finds it. What looks like a batch may be the content of one.
    if (batch.next() && isIntact(batch, batch.position() + batch.sizeInBytes(), place)) {
      return batch.baseOffset();
    }
    for (int at = bytes.position() + 1; at < bytes.limit(); at++) {
      if (isIntact(batch, at, place)) {
        return batch.baseOffset();
      }
    }
    return place.from + 1;
  }

  private static boolean isIntact(BatchCursor batch, int at, Place place) {
    return batch.moveTo(at) == BatchStatus.COMPLETE
        && batch.baseOffset() > place.from
        && problem(batch, place) == null;
  }
}
