package io.millrace.storage.repair;

import java.time.Duration;

/// How the data of a directory is checked in the background.
///
/// @param bytesPerSecond `log.scrub.io.max.bytes.per.second`: how fast it is read, 0 for never
/// @param interval `log.scrub.interval.ms`: the least time from the beginning of one round to that
///   of the next
public record ScrubOptions(long bytesPerSecond, Duration interval) {}
