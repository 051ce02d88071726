package io.millrace.tiering.extent;

import io.millrace.storage.producer.ProducerSnapshot;
import io.millrace.storage.producer.ProducerStates;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.zip.CRC32C;

/// What follows the batches of an extent. The catalog has its checksum, and it has those of the
/// blocks, so every byte from the store is verified.
///
/// ```
/// version         2 bytes, 0
/// blocks          count (4); each: last offset (8), largest timestamp (8), position (4), size (4), CRC32C (4)
/// transactions    count (4); each: producer id, first offset, marker offset, timestamp (8 each), committed (1)
/// producers       the rest: a producer snapshot as of the end, or nothing
/// ```
///
/// @param transactions those whose markers are in the extent, in that order
public record ExtentIndex(
    List<Block> blocks, List<Transaction> transactions, ByteBuffer producers) {
  private static final short VERSION = 0;
  private static final int BLOCK_BYTES = 28;
  private static final int TRANSACTION_BYTES = 33;

  /// Consecutive whole batches, which are verified and cached together.
  ///
  /// @param position relative to the extent
  public record Block(long lastOffset, long maxTimestamp, int position, int bytes, int crc) {}

  /// An ended transaction.
  ///
  /// @param decidedMs the timestamp of its marker
  public record Transaction(
      long producerId, long firstOffset, long markerOffset, long decidedMs, boolean isCommitted) {}

  /// The index of the first block that ends at or after `offset`; their number if none does.
  public int blockOf(long offset) {
    int found =
        Collections.binarySearch(
            blocks, new Block(offset, 0, 0, 0, 0), Comparator.comparingLong(Block::lastOffset));
    return found < 0 ? -found - 1 : found;
  }

  /// The producers as of the end of the extent.
  public ProducerStates producerStates() {
    ProducerStates states = new ProducerStates(ExtentWriter.MAX_PRODUCERS);
    var _ = ProducerSnapshot.read(producers.slice(), states, 0);
    return states;
  }

  ByteBuffer encode() {
    ByteBuffer out =
        ByteBuffer.allocate(
            10
                + blocks.size() * BLOCK_BYTES
                + transactions.size() * TRANSACTION_BYTES
                + producers.remaining());
    out.putShort(VERSION).putInt(blocks.size());
    for (Block each : blocks) {
      out.putLong(each.lastOffset)
          .putLong(each.maxTimestamp)
          .putInt(each.position)
          .putInt(each.bytes)
          .putInt(each.crc);
    }
    out.putInt(transactions.size());
    for (Transaction each : transactions) {
      out.putLong(each.producerId)
          .putLong(each.firstOffset)
          .putLong(each.markerOffset)
          .putLong(each.decidedMs)
          .put((byte) (each.isCommitted ? 1 : 0));
    }
    return out.put(producers.duplicate()).flip();
  }

  /// Reads an index whose checksum is verified.
  static ExtentIndex decode(ByteBuffer in) throws IOException {
    short version = in.getShort();
    if (version != VERSION) {
      throw new IOException(
          "an extent has format " + version + ", which a later version of Millrace has written");
    }
    List<Block> blocks = new ArrayList<>();
    for (int i = in.getInt(); i > 0; i--) {
      blocks.add(new Block(in.getLong(), in.getLong(), in.getInt(), in.getInt(), in.getInt()));
    }
    List<Transaction> transactions = new ArrayList<>();
    for (int i = in.getInt(); i > 0; i--) {
      transactions.add(
          new Transaction(in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.get() == 1));
    }
    return new ExtentIndex(
        blocks, transactions, ByteBuffer.allocate(in.remaining()).put(in).flip());
  }

  static int checksum(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.duplicate());
    return (int) crc.getValue();
  }
}
