package io.millrace.broker.replicas;

import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.TopicConfigs;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.storage.compaction.CompactionOptions;
import io.millrace.storage.file.Durability;
import io.millrace.storage.file.LogConfig;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/// Translates the settings of a topic into the configuration of its partitions' logs.
final class TopicLogs {
  private static final long MAX_KEY_BYTES = Integer.MAX_VALUE;
  private static final Duration MIN_PAUSE = Duration.ofMillis(10);

  private TopicLogs() {}

  /// The configuration of the logs of a topic with these settings ([TopicConfigs#effective]).
  static LogConfig logConfig(Config topic) {
    return new LogConfig(
        segments(topic),
        retention(topic),
        new LogConfig.Compaction(
            topic.get(TopicKeys.MIN_CLEANABLE_DIRTY_RATIO),
            topic.get(TopicKeys.MIN_COMPACTION_LAG_MS),
            topic.get(TopicKeys.MAX_COMPACTION_LAG_MS),
            topic.get(TopicKeys.DELETE_RETENTION_MS)),
        new LogConfig.Flushing(
            Durability.valueOf(topic.get(TopicKeys.DURABILITY).toUpperCase(Locale.ROOT)),
            topic.get(TopicKeys.FLUSH_MESSAGES),
            topic.get(TopicKeys.FLUSH_MS)),
        new LogConfig.Batches(
            topic.get(TopicKeys.MAX_MESSAGE_BYTES),
            topic.get(TopicKeys.MAX_DECOMPRESSED_MESSAGE_BYTES),
            topic.get(TopicKeys.COMPRESSION_TYPE),
            compressionLevel(topic)),
        new LogConfig.Timestamps(
            topic.get(TopicKeys.MESSAGE_TIMESTAMP_TYPE).equals("LogAppendTime"),
            topic.get(TopicKeys.MESSAGE_TIMESTAMP_BEFORE_MAX_MS),
            topic.get(TopicKeys.MESSAGE_TIMESTAMP_AFTER_MAX_MS)));
  }

  /// How the logs of a broker with these settings are compacted.
  static CompactionOptions compaction(Config broker) {
    return new CompactionOptions(
        broker.get(BrokerKeys.LOG_CLEANER_ENABLE),
        // Each pass scans all logs.
        longer(broker.get(BrokerKeys.LOG_CLEANER_BACKOFF_MS), MIN_PAUSE),
        keyBytes(broker),
        broker.get(BrokerKeys.LOG_CLEANER_IO_MAX_BYTES_PER_SECOND));
  }

  /// The table of keys is outside the heap, whose size is the only hint at the memory there is.
  private static int keyBytes(Config broker) {
    long most =
        broker.isGiven(BrokerKeys.LOG_CLEANER_DEDUPE_BUFFER_SIZE)
            ? MAX_KEY_BYTES
            : Math.min(MAX_KEY_BYTES, Runtime.getRuntime().maxMemory() / 4);
    return (int) Math.clamp(broker.get(BrokerKeys.LOG_CLEANER_DEDUPE_BUFFER_SIZE), 0, most);
  }

  private static Duration longer(Duration one, Duration other) {
    return one.compareTo(other) > 0 ? one : other;
  }

  private static LogConfig.Segments segments(Config topic) {
    int bytes =
        topic.find(TopicKeys.INTERNAL_SEGMENT_BYTES).orElse(topic.get(TopicKeys.SEGMENT_BYTES));
    return new LogConfig.Segments(
        // The internal setting has no lower bound, but a segment has at least one byte. That is too
        // small for any batch, and so are the values that are raised to it.
        Math.max(1, bytes),
        topic.get(TopicKeys.SEGMENT_MS),
        topic.get(TopicKeys.SEGMENT_JITTER_MS),
        topic.get(TopicKeys.SEGMENT_INDEX_BYTES),
        topic.get(TopicKeys.INDEX_INTERVAL_BYTES));
  }

  private static LogConfig.Retention retention(Config topic) {
    List<String> policy = topic.get(TopicKeys.CLEANUP_POLICY);
    return new LogConfig.Retention(
        policy.contains("delete"),
        policy.contains("compact"),
        topic.get(TopicKeys.RETENTION_EARLY),
        topic.get(TopicKeys.RETENTION_MS),
        topic.get(TopicKeys.RETENTION_BYTES),
        topic.get(TopicKeys.FILE_DELETE_DELAY_MS));
  }

  private static int compressionLevel(Config topic) {
    String codec = topic.get(TopicKeys.COMPRESSION_TYPE);
    return switch (codec) {
      case "lz4" -> topic.get(TopicKeys.COMPRESSION_LZ4_LEVEL);
      case "zstd" -> topic.get(TopicKeys.COMPRESSION_ZSTD_LEVEL);
      case "gzip" -> {
        int level = topic.get(TopicKeys.COMPRESSION_GZIP_LEVEL);
        yield level == -1 ? Integer.MIN_VALUE : level;
      }
      default -> Integer.MIN_VALUE;
    };
  }
}
