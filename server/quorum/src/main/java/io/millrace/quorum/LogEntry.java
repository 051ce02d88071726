package io.millrace.quorum;

import io.millrace.metadata.log.MetadataBatches;
import io.millrace.metadata.log.MetadataLogException;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatches;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/// An entry of the engine's log, which holds the records of one append. It has 8 bytes for the
/// running hash of all earlier records, as the leader computed it, and then one batch with the
/// records, their checksum, base offset and epoch.
///
/// @param hashBefore the running hash of all earlier records
/// @param epoch the epoch in which the leader appended it
/// @param checksum the checksum of the records
record LogEntry(
    long hashBefore, int epoch, long baseOffset, long checksum, List<MetadataRecord> records) {
  private static final int HASH_SIZE = 8;

  static ByteBuffer encode(
      long hashBefore, int epoch, long baseOffset, long nowMs, List<MetadataRecord> records) {
    ByteBuffer batch = MetadataBatches.batch(baseOffset, epoch, nowMs, records);
    return ByteBuffer.allocate(HASH_SIZE + batch.remaining()).putLong(hashBefore).put(batch).flip();
  }

  /// Decodes an entry. Error messages name `file` as its location.
  static LogEntry decode(Path file, ByteBuffer entry) throws MetadataLogException {
    if (entry.remaining() < HASH_SIZE) {
      throw damaged(file);
    }
    long hashBefore = entry.getLong(entry.position());
    BatchCursor batch =
        RecordBatches.over(
            entry.slice(entry.position() + HASH_SIZE, entry.remaining() - HASH_SIZE));
    if (!batch.next() || !batch.isCrcValid()) {
      throw damaged(file);
    }
    return new LogEntry(
        hashBefore,
        batch.partitionLeaderEpoch(),
        batch.baseOffset(),
        batch.crc(),
        MetadataBatches.records(file, batch));
  }

  private static MetadataLogException damaged(Path file) {
    return new MetadataLogException(
        "An entry of the metadata log in " + file + " is damaged. " + QuorumDirectory.REMEDY);
  }

  /// The running hash after this entry.
  long hashAfter() {
    return hashAfter(hashBefore, epoch, baseOffset, checksum);
  }

  static long hashAfter(long hashBefore, int epoch, long baseOffset, ByteBuffer encoded) {
    BatchCursor batch =
        RecordBatches.over(
            encoded.slice(encoded.position() + HASH_SIZE, encoded.remaining() - HASH_SIZE));
    batch.next();
    return hashAfter(hashBefore, epoch, baseOffset, batch.crc());
  }

  private static long hashAfter(long before, int epoch, long baseOffset, long checksum) {
    long hash = mix(before ^ checksum);
    hash = mix(hash ^ baseOffset);
    return mix(hash ^ epoch);
  }

  /// The finalizer of SplitMix64: every input bit affects every output bit.
  private static long mix(long value) {
    long z = value + 0x9E3779B97F4A7C15L;
    z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
    z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
    return z ^ (z >>> 31);
  }
}
