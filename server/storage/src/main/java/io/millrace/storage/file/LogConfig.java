package io.millrace.storage.file;

/// The configuration of a partition log, derived from its topic's settings.
public record LogConfig(
    Segments segments,
    Retention retention,
    Compaction compaction,
    Flushing flushing,
    Batches batches,
    Timestamps timestamps) {

  /// Kafka's defaults, and `durability=fsync`.
  public static final LogConfig DEFAULTS =
      new LogConfig(
          new Segments(1 << 30, 7 * 24 * 3_600_000L, 0, 10 << 20, 4096),
          new Retention(true, false, false, 7 * 24 * 3_600_000L, -1, 60_000),
          new Compaction(0.5, 0, Long.MAX_VALUE, 24 * 3_600_000L),
          new Flushing(Durability.FSYNC, Long.MAX_VALUE, Long.MAX_VALUE),
          new Batches(1_048_588, Integer.MAX_VALUE, "producer", Integer.MIN_VALUE),
          new Timestamps(false, Long.MAX_VALUE, 3_600_000L));

  /// When the active segment is rolled, and how its indexes are written.
  ///
  /// @param bytes `segment.bytes`
  /// @param ms `segment.ms`
  /// @param jitterMs `segment.jitter.ms`: staggers the rolls of a topic's logs
  /// @param indexBytes `segment.index.bytes`: the size of an index at which its segment is rolled
  /// @param indexIntervalBytes `index.interval.bytes`: the bytes between two entries of an index
  public record Segments(
      int bytes, long ms, long jitterMs, int indexBytes, int indexIntervalBytes) {
    public Segments {
      atLeast("segment.bytes", bytes, 1);
      atLeast("segment.ms", ms, 1);
      atLeast("segment.jitter.ms", jitterMs, 0);
      atLeast("segment.index.bytes", indexBytes, 4);
      atLeast("index.interval.bytes", indexIntervalBytes, 0);
    }
  }

  /// When old records are deleted.
  ///
  /// @param isDeleting whether `cleanup.policy` has `delete`: without it, `ms` and `bytes` do not
  ///   apply
  /// @param isCompacting whether `cleanup.policy` has `compact`: then every record needs a key
  /// @param isEarly `retention.early`: whether old segments may be deleted before they expire when
  ///   the disk is short of space; only together with `isDeleting`
  /// @param ms `retention.ms`; -1 for no limit
  /// @param bytes `retention.bytes`; -1 for no limit
  /// @param fileDeleteDelayMs `file.delete.delay.ms`
  public record Retention(
      boolean isDeleting,
      boolean isCompacting,
      boolean isEarly,
      long ms,
      long bytes,
      long fileDeleteDelayMs) {
    public Retention {
      atLeast("retention.ms", ms, -1);
      atLeast("file.delete.delay.ms", fileDeleteDelayMs, 0);
    }
  }

  /// The compaction settings of a log with `cleanup.policy=compact`.
  ///
  /// @param minDirtyRatio `min.cleanable.dirty.ratio`: the share of the log that has to be dirty
  /// @param minLagMs `min.compaction.lag.ms`: the minimum time before a record may be compacted
  /// @param maxLagMs `max.compaction.lag.ms`: the age of a dirty record at which the log is
  ///   compacted regardless of the dirty ratio
  /// @param deleteRetentionMs `delete.retention.ms`: how long tombstones stay after that
  public record Compaction(
      double minDirtyRatio, long minLagMs, long maxLagMs, long deleteRetentionMs) {
    public Compaction {
      atLeast("min.compaction.lag.ms", minLagMs, 0);
      atLeast("max.compaction.lag.ms", maxLagMs, 1);
      atLeast("delete.retention.ms", deleteRetentionMs, 0);
    }
  }

  /// When appended records are flushed.
  ///
  /// @param durability `durability`
  /// @param messages `flush.messages`; applies only with [Durability#REPLICATED]
  /// @param ms `flush.ms`; applies only with [Durability#REPLICATED]
  public record Flushing(Durability durability, long messages, long ms) {
    public Flushing {
      atLeast("flush.messages", messages, 1);
      atLeast("flush.ms", ms, 0);
    }
  }

  /// The size limits for producer batches, and their compression on disk.
  ///
  /// @param maxBytes `max.message.bytes`
  /// @param maxDecompressedRecordBytes `max.decompressed.message.bytes`
  /// @param compressionType `compression.type`: `producer`, `uncompressed`, `gzip`, `snappy`, `lz4`
  ///   or `zstd`
  /// @param compressionLevel the level for that type; `Integer.MIN_VALUE` for the codec's default
  public record Batches(
      int maxBytes, int maxDecompressedRecordBytes, String compressionType, int compressionLevel) {
    public Batches {
      atLeast("max.message.bytes", maxBytes, 0);
      atLeast("max.decompressed.message.bytes", maxDecompressedRecordBytes, 1);
    }
  }

  /// The timestamp type of records, and the allowed clock skew.
  ///
  /// @param isLogAppendTime whether `message.timestamp.type` is `LogAppendTime`
  /// @param beforeMaxMs `message.timestamp.before.max.ms`: how far a producer's timestamps may be
  ///   behind the clock of this node
  /// @param afterMaxMs `message.timestamp.after.max.ms`: how far they may be ahead of it
  public record Timestamps(boolean isLogAppendTime, long beforeMaxMs, long afterMaxMs) {
    public Timestamps {
      atLeast("message.timestamp.before.max.ms", beforeMaxMs, 0);
      atLeast("message.timestamp.after.max.ms", afterMaxMs, 0);
    }
  }

  private static void atLeast(String name, long value, long minimum) {
    if (value < minimum) {
      throw new IllegalArgumentException(
          name + " is " + value + " and has to be at least " + minimum);
    }
  }
}
