package io.millrace.storage.log;

import io.millrace.host.Tasks;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.BatchValidator;
import io.millrace.protocol.record.Compression;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.protocol.record.Recompression;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.protocol.record.TimestampType;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.segment.SegmentBatches;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Validates producer batches against a log's configuration. Everything that depends only on the
/// batch (checksum, records, compression, timestamps) is checked here, before the log's lock is
/// taken.
///
/// @param maxStoredBytes the size of the largest batch that fits into a segment (`segment.bytes`)
record AppendRules(BatchValidator.Rules rules, int compressionLevel, int maxStoredBytes) {
  /// The maximum uncompressed size of a client's batch. It limits the time for validating a batch
  /// to about a second.
  private static final long MAX_DECOMPRESSED_BATCH_BYTES = Integer.MAX_VALUE;

  /// A batch that expands beyond both of these is validated again, among the huge ones.
  private static final long USUAL_BYTES = 4 << 20;

  private static final long USUAL_RATIO = 16;

  static AppendRules of(LogConfig config) {
    Compression target = target(config.batches().compressionType());
    int level =
        target == null || config.batches().compressionLevel() != Integer.MIN_VALUE
            ? config.batches().compressionLevel()
            : target.defaultLevel();
    return new AppendRules(
        new BatchValidator.Rules(
            config.batches().maxBytes(),
            config.timestamps().isLogAppendTime()
                ? TimestampType.LOG_APPEND_TIME
                : TimestampType.CREATE_TIME,
            config.timestamps().beforeMaxMs(),
            config.timestamps().afterMaxMs(),
            config.retention().isCompacting(),
            new DecompressionLimit(MAX_DECOMPRESSED_BATCH_BYTES, maxRecordBytes(config)),
            target,
            config.retention().isDeleting() ? config.retention().ms() : -1),
        level,
        config.segments().bytes());
  }

  /// Compaction needs each record in memory.
  private static int maxRecordBytes(LogConfig config) {
    int configured = config.batches().maxDecompressedRecordBytes();
    return config.retention().isCompacting()
        ? Math.min(configured, DecompressionLimit.WITHIN_HEAP.maxRecordBytes())
        : configured;
  }

  private static @Nullable Compression target(String configured) {
    return switch (configured) {
      case "producer" -> null;
      case "uncompressed", "none" -> Compression.NONE;
      case "gzip" -> Compression.GZIP;
      case "snappy" -> Compression.SNAPPY;
      case "lz4" -> Compression.LZ4;
      case "zstd" -> Compression.ZSTD;
      default ->
          throw new IllegalArgumentException("compression.type '" + configured + "' is unknown");
    };
  }

  /// Validates a client's batch. Returns the batch to store: the same bytes, unless the log
  /// requires another compression type.
  BatchCursor accept(ByteBuffer entry, long nowMs, Tasks tasks) {
    BatchCursor batch = BatchValidator.single(entry);
    if (!BatchHeader.isCompressed(entry, entry.position()) && rules.targetCompression() == null) {
      return validate(batch, nowMs);
    }
    // Only its decompression shows what a batch costs.
    AppendRules usual =
        withLimit(
            Math.clamp(
                USUAL_RATIO * batch.sizeInBytes(), USUAL_BYTES, MAX_DECOMPRESSED_BATCH_BYTES));
    try {
      return tasks.computations(batch.sizeInBytes()).run(() -> usual.validate(batch, nowMs));
    } catch (InvalidBatchException e) {
      if (e.errorCode() != ErrorCode.MESSAGE_TOO_LARGE
          || batch.sizeInBytes() > rules.maxMessageBytes()) {
        throw e;
      }
      return tasks.hugeComputations().run(() -> validate(batch, nowMs));
    }
  }

  private AppendRules withLimit(long decompressedBytes) {
    return new AppendRules(
        new BatchValidator.Rules(
            rules.maxMessageBytes(),
            rules.timestampType(),
            rules.beforeMaxMs(),
            rules.afterMaxMs(),
            rules.keysRequired(),
            new DecompressionLimit(decompressedBytes, rules.decompressionLimit().maxRecordBytes()),
            rules.targetCompression(),
            rules.retentionMs()),
        compressionLevel,
        maxStoredBytes);
  }

  private BatchCursor validate(BatchCursor batch, long nowMs) {
    BatchValidator.validate(batch, rules, nowMs);
    Compression target = rules.targetCompression();
    if (target != null && rules.requiresRecompression(batch)) {
      ByteBuffer copy =
          Recompression.recompress(
              batch, target, compressionLevel, rules.decompressionLimit(), rules.maxMessageBytes());
      batch.wrap(copy).next();
    }
    if (rules.timestampType() == TimestampType.LOG_APPEND_TIME) {
      batch.setLogAppendTime(nowMs);
    }
    if (rules.keysRequired()) {
      SegmentBatches.requireCompactable(batch.sizeInBytes());
    }
    if (batch.sizeInBytes() > maxStoredBytes) {
      throw new InvalidBatchException(
          ErrorCode.RECORD_LIST_TOO_LARGE,
          "the batch has "
              + batch.sizeInBytes()
              + " bytes and fits no segment; segment.bytes is "
              + maxStoredBytes);
    }
    return batch;
  }

  /// Validates batches from a coordinator or a leader. There must be at least one, and each must be
  /// complete and have a valid checksum.
  static BatchCursor acceptTrusted(ByteBuffer batches) {
    BatchCursor batch = RecordBatches.over(batches);
    while (batch.next()) {
      BatchValidator.validateIntegrity(batch);
    }
    if (batch.position() != batches.limit() || !batches.hasRemaining()) {
      throw new InvalidBatchException(
          ErrorCode.CORRUPT_MESSAGE,
          "the bytes to append are not whole batches: "
              + batch.status()
              + " after "
              + (batch.position() - batches.position())
              + " of "
              + batches.remaining());
    }
    return batch;
  }
}
