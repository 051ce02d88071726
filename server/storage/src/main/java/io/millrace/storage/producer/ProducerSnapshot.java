package io.millrace.storage.producer;

import io.millrace.host.Disk;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.SmallFile;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Optional;
import java.util.zip.CRC32C;

/// Writes and reads the producer states of a log as of one offset, in Kafka's `<offset>.snapshot`
/// format (version 1): version, CRC32C of the rest, and for each producer its last batch.
///
/// Kafka keeps only the last batch of a producer there. If the producer retries an earlier one
/// after a restart, Kafka neither recognises nor accepts it. So a Millrace-specific section
/// follows, which Kafka's reader ignores. It has the earlier batches of each window, in the order
/// of the producers, and whether the sequences before them were appended. A last section, which
/// earlier versions ignore, has the [ProducerState#origin] of all batches.
public final class ProducerSnapshot {
  private static final short VERSION = 1;
  private static final int CHECKED_FROM = 6;
  private static final int PRODUCER_BYTES = 8 + 2 + 4 + 8 + 4 + 8 + 4 + 8;
  private static final int BATCH_BYTES = 4 + 8 + 4 + 8;

  /// Added to the number of a producer's earlier batches if its sequences have no gap.
  private static final int GAPLESS = 0x80;

  /// "MRPW", the beginning of the section with the windows.
  private static final int WINDOWS_MAGIC = 0x4d525057;

  /// "MRPO", the beginning of the section with the origins.
  private static final int ORIGINS_MAGIC = 0x4d52504f;

  private ProducerSnapshot() {}

  public static Path path(Path directory, long offset) {
    return directory.resolve(LogNames.file(offset, LogNames.SNAPSHOT));
  }

  /// Writes the snapshot as of `offset`.
  public static void write(Disk disk, Path directory, long offset, ByteBuffer snapshot)
      throws IOException {
    SmallFile.replaceLazily(disk, path(directory, offset), snapshot);
  }

  public static ByteBuffer encode(ProducerStates states) {
    return encode(states.all());
  }

  /// Encodes some producers, which are ordered from the least recently used.
  public static ByteBuffer encode(Collection<ProducerState> all) {
    int size =
        CHECKED_FROM
            + 4
            + all.size() * (PRODUCER_BYTES + 1 + BATCH_BYTES * (ProducerState.WINDOW - 1))
            + 4
            + 4
            + all.size() * 8 * ProducerState.WINDOW;
    ByteBuffer out = ByteBuffer.allocate(size);
    out.putShort(VERSION).putInt(0).putInt(all.size());
    for (ProducerState state : all) {
      encodeLast(state, out);
    }
    out.putInt(WINDOWS_MAGIC);
    for (ProducerState state : all) {
      int earlier = Math.max(0, state.batchCount() - 1);
      out.put((byte) (state.isGapless() ? earlier | GAPLESS : earlier));
      for (int i = 0; i < earlier; i++) {
        encodeBatch(state, state.slot(i), out);
      }
    }
    out.putInt(ORIGINS_MAGIC);
    for (ProducerState state : all) {
      for (int i = 0; i < state.batchCount(); i++) {
        out.putLong(state.originAt(state.slot(i)));
      }
    }
    out.flip();
    return out.putInt(2, checksum(out));
  }

  private static void encodeLast(ProducerState state, ByteBuffer out) {
    out.putLong(state.producerId()).putShort(state.epoch());
    int slot = state.batchCount() == 0 ? -1 : state.slot(state.batchCount() - 1);
    out.putInt(state.lastSequence())
        .putLong(state.lastOffset())
        .putInt(slot < 0 ? 0 : state.offsetDeltaAt(slot))
        .putLong(state.lastTimestamp())
        .putInt(state.coordinatorEpoch())
        .putLong(state.currentTransactionFirstOffset());
  }

  private static void encodeBatch(ProducerState state, int slot, ByteBuffer out) {
    out.putInt(state.lastSequenceAt(slot))
        .putLong(state.lastOffsetAt(slot))
        .putInt(state.offsetDeltaAt(slot))
        .putLong(state.timestampAt(slot));
  }

  private static int checksum(ByteBuffer snapshot) {
    CRC32C crc = new CRC32C();
    crc.update(snapshot.slice(CHECKED_FROM, snapshot.limit() - CHECKED_FROM));
    return (int) crc.getValue();
  }

  /// Reads a snapshot into `states`, which are empty. Returns false, and reads nothing, if the
  /// snapshot is missing, damaged or of an unknown version.
  public static boolean read(
      Disk disk, Path directory, long offset, ProducerStates states, long nowMs)
      throws IOException {
    Optional<ByteBuffer> content = SmallFile.readChecksummed(disk, path(directory, offset));
    return content.isPresent() && read(content.get(), states, nowMs);
  }

  /// The same for a snapshot that fills a buffer.
  public static boolean read(ByteBuffer content, ProducerStates states, long nowMs) {
    if (!isIntact(content)) {
      return false;
    }
    try {
      decode(content, states, nowMs);
      return true;
    } catch (BufferUnderflowException | IllegalArgumentException writtenWrong) {
      states.clear();
      return false;
    }
  }

  private static boolean isIntact(ByteBuffer content) {
    return content.limit() >= CHECKED_FROM + 4
        && content.getShort(0) == VERSION
        && content.getInt(2) == checksum(content);
  }

  private static void decode(ByteBuffer in, ProducerStates states, long nowMs) {
    in.position(CHECKED_FROM);
    int count = in.getInt();
    if (count < 0 || count > in.remaining() / PRODUCER_BYTES) {
      throw new IllegalArgumentException(count + " producers do not fit the snapshot");
    }
    int windows = in.position() + count * PRODUCER_BYTES;
    ByteBuffer earlier = in.slice(windows, in.limit() - windows);
    boolean hasWindows = earlier.remaining() >= 4 && earlier.getInt() == WINDOWS_MAGIC;
    ByteBuffer origins = hasWindows ? findOrigins(earlier.slice(), count) : ByteBuffer.allocate(0);
    for (int i = 0; i < count; i++) {
      ProducerState state = new ProducerState(in.getLong(), in.getShort());
      int window = hasWindows ? earlier.get() : 0;
      for (int j = 0; j < (window & ~GAPLESS & 0xff); j++) {
        state.add(
            state.epoch(),
            earlier.getInt(),
            earlier.getLong(),
            earlier.getInt(),
            earlier.getLong());
        decodeOrigin(origins, state);
      }
      decodeLast(in, origins, state);
      state.restoreGapless((window & GAPLESS) != 0);
      state.seenAt(nowMs);
      states.put(state);
    }
  }

  /// Skips the windows. Returns the origins after them, which may be missing.
  private static ByteBuffer findOrigins(ByteBuffer in, int producers) {
    for (int i = 0; i < producers; i++) {
      int batches = in.get() & ~GAPLESS & 0xff;
      in.position(in.position() + batches * BATCH_BYTES);
    }
    return in.remaining() >= 4 && in.getInt() == ORIGINS_MAGIC ? in : ByteBuffer.allocate(0);
  }

  private static void decodeOrigin(ByteBuffer origins, ProducerState state) {
    state.setOrigin(origins.hasRemaining() ? origins.getLong() : 0);
  }

  private static void decodeLast(ByteBuffer in, ByteBuffer origins, ProducerState state) {
    int sequence = in.getInt();
    long offset = in.getLong();
    int delta = in.getInt();
    long timestamp = in.getLong();
    if (offset >= 0) {
      state.add(state.epoch(), sequence, offset, delta, timestamp);
      decodeOrigin(origins, state);
    }
    state.setLastTimestamp(timestamp);
    state.restoreTransaction(in.getInt(), in.getLong());
  }
}
