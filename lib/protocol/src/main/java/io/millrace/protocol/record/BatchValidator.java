package io.millrace.protocol.record;

import io.millrace.protocol.message.ErrorCode;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Decides whether a batch may be appended to a log.
///
/// Bytes from a producer are not trusted until everything is checked, from the framing to the last
/// header of the last record. Batches from a leader are already validated, so they can only have
/// been damaged in transit. Error codes match Kafka's broker, except where Kafka's is accidental.
/// Each deviation is noted at its check.
public final class BatchValidator {
  private static final int KNOWN_ATTRIBUTES = 0x7f;

  /// The requirements of a log for producers' batches.
  ///
  /// @param maxMessageBytes the limit for a batch as sent (`max.message.bytes`)
  /// @param timestampType the type of the log (`message.timestamp.type`). Timestamps are checked
  ///   only if the log keeps them
  /// @param beforeMaxMs how far a timestamp may be in the past (`message.timestamp.before.max.ms`)
  /// @param afterMaxMs how far a timestamp may be in the future (`message.timestamp.after.max.ms`)
  /// @param keysRequired whether the log is compacted, so that every record needs a key
  /// @param decompressionLimit the limit for compressed batches
  /// @param targetCompression the compression in the log; null to keep the producer's
  /// @param retentionMs how long the log keeps a record, which must be delivered within that time;
  ///   -1 for no limit
  public record Rules(
      int maxMessageBytes,
      TimestampType timestampType,
      long beforeMaxMs,
      long afterMaxMs,
      boolean keysRequired,
      DecompressionLimit decompressionLimit,
      @Nullable Compression targetCompression,
      long retentionMs) {

    /// The rules of a log that keeps records for an unlimited time.
    public Rules(
        int maxMessageBytes,
        TimestampType timestampType,
        long beforeMaxMs,
        long afterMaxMs,
        boolean keysRequired,
        DecompressionLimit decompressionLimit,
        @Nullable Compression targetCompression) {
      this(
          maxMessageBytes,
          timestampType,
          beforeMaxMs,
          afterMaxMs,
          keysRequired,
          decompressionLimit,
          targetCompression,
          -1);
    }

    /// Whether a batch has to be stored with another compression ([Recompression#recompress]).
    public boolean requiresRecompression(BatchCursor batch) {
      return targetCompression != null && targetCompression != batch.compression();
    }
  }

  private BatchValidator() {}

  /// A cursor at the only batch in `entry`, the records of one partition in a request.
  ///
  /// @throws InvalidBatchException if `entry` is not exactly one batch
  public static BatchCursor single(ByteBuffer entry) {
    BatchCursor batch = RecordBatches.over(entry);
    if (!batch.next()) {
      throw notABatch(batch, entry.remaining());
    }
    int rest = entry.remaining() - batch.sizeInBytes();
    if (rest > 0) {
      throw new InvalidBatchException(
          ErrorCode.INVALID_RECORD,
          rest + " bytes follow the batch; one batch per partition is allowed");
    }
    return batch;
  }

  private static InvalidBatchException notABatch(BatchCursor batch, int entryBytes) {
    return switch (batch.status()) {
      case END ->
          new InvalidBatchException(
              ErrorCode.INVALID_RECORD, "the partition has no records; one batch is needed");
      case LEGACY_MAGIC, UNKNOWN_MAGIC ->
          new InvalidBatchException(
              ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT,
              "the batch has magic "
                  + batch.magic()
                  + "; the supported magic is "
                  + RecordBatches.MAGIC);
      case COMPLETE, INCOMPLETE, CORRUPT_SIZE ->
          new InvalidBatchException(
              ErrorCode.CORRUPT_MESSAGE,
              "the length of the batch does not fit the "
                  + entryBytes
                  + " bytes that came for the partition");
    };
  }

  /// Checks what holds for every batch, whatever its source: checksum, known compression and
  /// plausible counts. A compacted batch passes.
  public static void validateIntegrity(BatchCursor batch) {
    if (!batch.isCrcValid()) {
      throw new InvalidBatchException(
          ErrorCode.CORRUPT_MESSAGE,
          "the checksum of the batch is not " + Long.toHexString(batch.crc()) + ", as it says");
    }
    // Kafka fails with an unknown server error for compression 5 to 7.
    if (!Compression.isKnown(batch.compressionId())) {
      throw invalid("compression " + batch.compressionId() + "; valid ids are 0 to 4");
    }
    long base = batch.baseOffset();
    int delta = batch.lastOffsetDelta();
    int count = batch.recordCount();
    if (delta < 0 || base < 0 || base > Long.MAX_VALUE - delta - 1) {
      throw invalid("base offset " + base + " and a last offset " + delta + " after it");
    }
    if (count < 0 || count > delta + 1L) {
      throw invalid(count + " records, but a last offset delta of " + delta);
    }
  }

  /// Fully validates a producer's batch, using constant memory regardless of record size. Corrects
  /// a wrong maximum timestamp in place, as Kafka does, because some clients send one.
  ///
  /// @param nowMs wall clock, milliseconds since the epoch
  /// @throws InvalidBatchException if the batch must not be appended
  public static void validate(BatchCursor batch, Rules rules, long nowMs) {
    if (batch.sizeInBytes() > rules.maxMessageBytes()) {
      throw new InvalidBatchException(
          ErrorCode.MESSAGE_TOO_LARGE,
          "the batch has "
              + batch.sizeInBytes()
              + " bytes; max.message.bytes is "
              + rules.maxMessageBytes());
    }
    validateIntegrity(batch);
    validateHeader(batch);
    validateRecords(batch, rules, nowMs);
  }

  private static void validateHeader(BatchCursor batch) {
    if (batch.baseOffset() != 0) {
      throw invalid("a base offset of " + batch.baseOffset() + "; producers send 0");
    }
    if (batch.recordCount() == 0) {
      throw invalid("a record count of 0");
    }
    if (batch.recordCount() != batch.lastOffsetDelta() + 1L) {
      throw invalid(
          batch.recordCount() + " records, but a last offset delta of " + batch.lastOffsetDelta());
    }
    if (batch.isControl()) {
      throw invalid("control records, which clients may not write");
    }
    // Kafka stores batches with either of the next two attributes unchanged.
    if (batch.hasDeleteHorizon()) {
      throw invalid("a delete horizon, which only compaction sets");
    }
    if ((batch.attributes() & ~KNOWN_ATTRIBUTES) != 0) {
      throw invalid("unknown attributes 0x" + Integer.toHexString(batch.attributes() & 0xffff));
    }
    if (batch.timestampType() == TimestampType.LOG_APPEND_TIME) {
      throw new InvalidBatchException(
          ErrorCode.INVALID_TIMESTAMP, "the batch has log append time, which only brokers set");
    }
    validateProducer(batch);
  }

  private static void validateProducer(BatchCursor batch) {
    if (!batch.hasProducerId()) {
      // KafkaJS sends epoch and sequence 0 without a producer id. Then they have no meaning.
      if (batch.producerId() < RecordBatches.NO_PRODUCER_ID || batch.isTransactional()) {
        throw invalid(
            (batch.isTransactional() ? "a transaction and " : "")
                + "producer id "
                + batch.producerId());
      }
      return;
    }
    if (batch.producerEpoch() < 0 || batch.baseSequence() < 0) {
      throw invalid(
          "producer id "
              + batch.producerId()
              + " with epoch "
              + batch.producerEpoch()
              + " and sequence "
              + batch.baseSequence());
    }
  }

  private static void validateRecords(BatchCursor batch, Rules rules, long nowMs) {
    RecordRules recordRules = new RecordRules(rules, nowMs);
    if (!passesQuickCheck(batch, recordRules)) {
      checkEachRecord(batch, rules, recordRules);
    }
    if (rules.timestampType() == TimestampType.CREATE_TIME) {
      batch.setMaxTimestamp(recordRules.maxTimestamp());
    }
  }

  private static boolean passesQuickCheck(BatchCursor batch, RecordRules recordRules) {
    if (batch.compression() != Compression.NONE) {
      return false;
    }
    PlainRecords records = new PlainRecords(RecordCursor.storedRecords(batch));
    return records.scan(batch.recordCount())
        && recordRules.checkAll(records, batch.baseTimestamp());
  }

  private static void checkEachRecord(BatchCursor batch, Rules rules, RecordRules recordRules) {
    try (RecordScanner records = batch.scan(rules.decompressionLimit())) {
      while (records.next()) {
        // Kafka renumbers such records, but no client is known to need that.
        if (records.offsetDelta() != records.index()) {
          throw invalid(
              "offset " + records.offsetDelta() + " where " + records.index() + " should follow");
        }
        if (!recordRules.check(records, batch.baseTimestamp())) {
          break;
        }
      }
    }
    recordRules.end();
  }

  private static InvalidBatchException invalid(String what) {
    return new InvalidBatchException(ErrorCode.INVALID_RECORD, "the batch has " + what);
  }
}
