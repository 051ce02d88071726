package io.millrace.storage.repair;

import java.time.Duration;

/// How the data of a directory is checked in the background.
///
/// @param bytesPerSecond `log.scrub.io.max.bytes.per.second`: the read rate, 0 to disable
/// @param interval `log.scrub.interval.ms`: the minimum time between the starts of two rounds
public record ScrubOptions(long bytesPerSecond, Duration interval) {}
