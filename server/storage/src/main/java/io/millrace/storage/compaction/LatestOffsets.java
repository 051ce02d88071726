package io.millrace.storage.compaction;

import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// The latest offset of each record key in a part of a log. An off-heap hash table of fixed size,
/// used by one task.
///
/// An entry takes [#SLOT_BYTES]: half of the key's hash, and the offset relative to the first
/// record. The other half of the hash selects the slot, so two keys collide only if about 90 bits
/// of their hashes agree.
final class LatestOffsets implements AutoCloseable {
  static final int SLOT_BYTES = 12;

  /// The key is not in the table.
  static final long NONE = -1;

  /// The maximum load factor. Above it, a lookup probes too many slots.
  private static final double MAX_LOAD = 0.8;

  private static final long MAX_OFFSETS = 0xffff_fffeL;

  private final Arena memory = Arena.ofConfined();
  private final ByteBuffer slots;
  private final int slotCount;
  private final int mostKeys;
  private final long firstOffset;
  private final KeyHash hash;
  private int keys;

  /// Allocates space for the keys of `records` records from `firstOffset` on, up to `mostBytes`.
  LatestOffsets(KeyHash hash, long firstOffset, long records, int mostBytes) {
    long wanted = (long) (Math.min(records, MAX_OFFSETS) / MAX_LOAD) + 2;
    this.hash = hash;
    this.firstOffset = firstOffset;
    this.slotCount = (int) Math.min(wanted, Math.max(2, mostBytes / SLOT_BYTES));
    this.mostKeys = Math.max(1, (int) (slotCount * MAX_LOAD));
    this.slots =
        memory
            .allocate((long) slotCount * SLOT_BYTES, Long.BYTES)
            .asByteBuffer()
            .order(ByteOrder.nativeOrder());
  }

  /// Notes that the record at `offset` has this key. Offsets ascend. Returns false if the table is
  /// full.
  boolean put(ByteBuffer bytes, int position, int size, long offset) {
    if (offset - firstOffset >= MAX_OFFSETS) {
      return false;
    }
    int at = find(bytes, position, size);
    if (slots.getInt(at + Long.BYTES) == 0) {
      if (keys == mostKeys) {
        return false;
      }
      keys++;
      slots.putLong(at, hash.first());
    }
    slots.putInt(at + Long.BYTES, (int) (offset - firstOffset + 1));
    return true;
  }

  /// The offset of the last record with this key; [#NONE] if there is none.
  long get(ByteBuffer bytes, int position, int size) {
    int relative = slots.getInt(find(bytes, position, size) + Long.BYTES);
    return relative == 0 ? NONE : firstOffset + Integer.toUnsignedLong(relative) - 1;
  }

  /// The position of the key's slot, or of the free one where it belongs.
  private int find(ByteBuffer bytes, int position, int size) {
    hash.update(bytes, position, size);
    long tag = hash.first();
    int slot = (int) Math.unsignedMultiplyHigh(hash.second(), slotCount);
    while (true) {
      int at = slot * SLOT_BYTES;
      if (slots.getInt(at + Long.BYTES) == 0 || slots.getLong(at) == tag) {
        return at;
      }
      slot = slot + 1 == slotCount ? 0 : slot + 1;
    }
  }

  /// The number of keys.
  int size() {
    return keys;
  }

  /// Frees the memory.
  @Override
  public void close() {
    memory.close();
  }
}
