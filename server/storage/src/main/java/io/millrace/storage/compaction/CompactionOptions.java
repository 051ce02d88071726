package io.millrace.storage.compaction;

import java.time.Duration;

/// How a log directory compacts its logs.
///
/// @param isEnabled `log.cleaner.enable`
/// @param pause `log.cleaner.backoff.ms`: the time between two checks for logs to compact
/// @param keyBytes `log.cleaner.dedupe.buffer.size`: the maximum memory for the keys of a log. If
///   it is not enough, the log is compacted in several rounds
/// @param bytesPerSecond `log.cleaner.io.max.bytes.per.second`: the maximum rate of reads and
///   writes
public record CompactionOptions(
    boolean isEnabled, Duration pause, int keyBytes, double bytesPerSecond) {}
