package io.millrace.coordinator;

import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.MessageReader;
import io.millrace.protocol.UnsupportedVersionException;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.ControlRecordType;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.RecordCursor;
import io.millrace.replication.LedPartition;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.segment.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replays the log of a shard into its machine.
final class ShardLoader {
  private static final Logger LOG = LoggerFactory.getLogger(ShardLoader.class);

  /// Small, because all partitions of a topic may load at the same time.
  private static final int READ_BYTES = 64 << 10;

  private static final DecompressionLimit LIMIT = DecompressionLimit.ofBytes(1L << 30);

  private final PartitionLog log;
  private final int uncleanEpoch;
  private final RecordSchemas schemas;
  private final Machine machine;
  private final BatchCursor batch = new BatchCursor();
  private long recordCount;
  private boolean isUnknownLogged;

  ShardLoader(LedPartition partition, RecordSchemas schemas, Machine machine) {
    this.log = partition.log();
    this.uncleanEpoch = partition.registration().uncleanEpoch();
    this.schemas = schemas;
    this.machine = machine;
  }

  /// How many records were read.
  long recordCount() {
    return recordCount;
  }

  /// Reads everything below `endOffset`. Throws `IOException` if the log is unreadable or has a
  /// corrupt batch, which another replica may still repair.
  ///
  /// @param goesOn called after each chunk; loading stops if it returns false
  void load(long endOffset, BooleanSupplier goesOn) throws IOException {
    long lossEnd = Math.min(findLossEnd(), endOffset);
    if (lossEnd > 0) {
      machine.onLoss(lossEnd);
    }
    long offset = log.logStartOffset();
    while (offset < endOffset && goesOn.getAsBoolean()) {
      try (LogSlice slice = log.readLocal(offset, READ_BYTES, endOffset)) {
        if (slice.sizeInBytes() == 0) {
          return; // The last records are lost, which the repair of the log has reported.
        }
        ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
        slice.file().read(bytes, slice.position());
        batch.wrap(bytes.flip());
        while (batch.next()) {
          apply(offset);
          offset = batch.nextOffset();
        }
      }
    }
  }

  /// The offset below which committed records may be missing; 0 if none are.
  private long findLossEnd() throws IOException {
    long damageEnd = log.damage().lostOffsets().stream().mapToLong(OffsetRange::to).max().orElse(0);
    return uncleanEpoch > 0
        ? Math.max(damageEnd, log.endOffsetForEpoch(uncleanEpoch - 1).endOffset())
        : damageEnd;
  }

  private void apply(long fromOffset) throws IOException {
    if (!batch.isCrcValid()) {
      throw new IOException(
          "the batch at offset " + batch.baseOffset() + " of " + log.partition() + " is damaged");
    }
    try (RecordCursor record = batch.records(LIMIT)) {
      while (record.next()) {
        if (record.offset() >= fromOffset) {
          recordCount++;
          if (batch.isControl()) {
            applyMarker(record);
          } else {
            applyRecord(record);
          }
        }
      }
    }
  }

  private void applyMarker(RecordCursor record) {
    ControlRecordType type = ControlRecordType.of(record);
    if (type != ControlRecordType.OTHER) {
      machine.applyMarker(
          new Machine.EndMarker(
              batch.producerId(),
              batch.producerEpoch(),
              ControlRecordType.coordinatorEpoch(record),
              type == ControlRecordType.COMMIT),
          record.offset());
    }
  }

  private void applyRecord(RecordCursor record) {
    ByteBuffer key = record.key();
    if (key == null) {
      return;
    }
    StateRecord decoded;
    try {
      decoded = decode(key, record.value());
    } catch (UnsupportedVersionException e) {
      // Written by a newer version, for a feature that this one lacks.
      if (!isUnknownLogged) {
        isUnknownLogged = true;
        LOG.warn(
            "Skipping a record of {} at {}: {}", log.partition(), record.offset(), e.getMessage());
      }
      return;
    }
    long producerId = batch.isTransactional() ? batch.producerId() : -1;
    machine.apply(
        decoded, new Machine.Provenance(record.offset(), producerId, batch.producerEpoch()));
  }

  private StateRecord decode(ByteBuffer key, @Nullable ByteBuffer value) {
    short type = key.getShort();
    ApiMessage decodedKey = schemas.readKey(type, new MessageReader(key.slice()));
    if (value == null) {
      return StateRecord.tombstone(decodedKey);
    }
    // Copy, so that the machine does not retain the whole chunk that was read.
    ByteBuffer copy = ByteBuffer.allocate(value.remaining()).put(value).flip();
    short version = copy.getShort();
    return StateRecord.of(
        decodedKey, schemas.readValue(type, version, new MessageReader(copy.slice())), version);
  }
}
