package io.millrace.storage;

import io.millrace.storage.file.Durability;
import io.millrace.storage.file.LogConfig;

/// Changes single settings of a [LogConfig].
public final class ConfigBuilder {
  private LogConfig.Segments segments;
  private LogConfig.Retention retention;
  private LogConfig.Compaction compaction;
  private LogConfig.Flushing flushing;
  private LogConfig.Batches batches;
  private LogConfig.Timestamps timestamps;

  private ConfigBuilder(LogConfig base) {
    segments = base.segments();
    retention = base.retention();
    compaction = base.compaction();
    flushing = base.flushing();
    batches = base.batches();
    timestamps = base.timestamps();
  }

  public static ConfigBuilder from(LogConfig base) {
    return new ConfigBuilder(base);
  }

  public LogConfig build() {
    return new LogConfig(segments, retention, compaction, flushing, batches, timestamps);
  }

  public ConfigBuilder segmentBytes(int bytes) {
    segments = segments(bytes, segments.ms(), segments.indexBytes(), segments.indexIntervalBytes());
    return this;
  }

  public ConfigBuilder segmentMs(long ms) {
    segments = segments(segments.bytes(), ms, segments.indexBytes(), segments.indexIntervalBytes());
    return this;
  }

  public ConfigBuilder segmentIndexBytes(int bytes) {
    segments = segments(segments.bytes(), segments.ms(), bytes, segments.indexIntervalBytes());
    return this;
  }

  public ConfigBuilder indexIntervalBytes(int bytes) {
    segments = segments(segments.bytes(), segments.ms(), segments.indexBytes(), bytes);
    return this;
  }

  private LogConfig.Segments segments(int bytes, long ms, int indexBytes, int intervalBytes) {
    return new LogConfig.Segments(bytes, ms, segments.jitterMs(), indexBytes, intervalBytes);
  }

  public ConfigBuilder retentionMs(long ms) {
    retention = retention(ms, retention.bytes(), retention.fileDeleteDelayMs());
    return this;
  }

  public ConfigBuilder retentionBytes(long bytes) {
    retention = retention(retention.ms(), bytes, retention.fileDeleteDelayMs());
    return this;
  }

  public ConfigBuilder fileDeleteDelayMs(long ms) {
    retention = retention(retention.ms(), retention.bytes(), ms);
    return this;
  }

  private LogConfig.Retention retention(long ms, long bytes, long fileDeleteDelayMs) {
    return new LogConfig.Retention(
        retention.isDeleting(),
        retention.isCompacting(),
        retention.isEarly(),
        ms,
        bytes,
        fileDeleteDelayMs);
  }

  public ConfigBuilder retentionEarly(boolean isEarly) {
    retention =
        new LogConfig.Retention(
            retention.isDeleting(),
            retention.isCompacting(),
            isEarly,
            retention.ms(),
            retention.bytes(),
            retention.fileDeleteDelayMs());
    return this;
  }

  public ConfigBuilder cleanupPolicy(boolean isDeleting, boolean isCompacting) {
    retention =
        new LogConfig.Retention(
            isDeleting,
            isCompacting,
            retention.isEarly(),
            retention.ms(),
            retention.bytes(),
            retention.fileDeleteDelayMs());
    return this;
  }

  public ConfigBuilder compaction(LogConfig.Compaction value) {
    compaction = value;
    return this;
  }

  public ConfigBuilder durability(Durability durability) {
    flushing = new LogConfig.Flushing(durability, flushing.messages(), flushing.ms());
    return this;
  }

  public ConfigBuilder flushMessages(long messages) {
    flushing = new LogConfig.Flushing(flushing.durability(), messages, flushing.ms());
    return this;
  }

  public ConfigBuilder flushMs(long ms) {
    flushing = new LogConfig.Flushing(flushing.durability(), flushing.messages(), ms);
    return this;
  }

  public ConfigBuilder maxMessageBytes(int bytes) {
    batches = batches(bytes, batches.compressionType());
    return this;
  }

  public ConfigBuilder compressionType(String type) {
    batches = batches(batches.maxBytes(), type);
    return this;
  }

  private LogConfig.Batches batches(int maxBytes, String compressionType) {
    return new LogConfig.Batches(
        maxBytes,
        batches.maxDecompressedRecordBytes(),
        compressionType,
        batches.compressionLevel());
  }

  public ConfigBuilder logAppendTime(boolean isLogAppendTime) {
    timestamps =
        new LogConfig.Timestamps(
            isLogAppendTime, timestamps.beforeMaxMs(), timestamps.afterMaxMs());
    return this;
  }

  public ConfigBuilder messageTimestampBeforeMaxMs(long ms) {
    timestamps =
        new LogConfig.Timestamps(timestamps.isLogAppendTime(), ms, timestamps.afterMaxMs());
    return this;
  }

  ConfigBuilder messageTimestampAfterMaxMs(long ms) {
    timestamps =
        new LogConfig.Timestamps(timestamps.isLogAppendTime(), timestamps.beforeMaxMs(), ms);
    return this;
  }
}
