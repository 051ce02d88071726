package io.millrace.queue.partition;

import io.millrace.queue.window.WindowStatus;
import org.jspecify.annotations.Nullable;

/// A snapshot of a share partition, for operators.
///
/// @param endOffset the offset after the last record that the group may read
/// @param fullLimit the setting whose limit keeps further records from being read; null if none
///   does
/// @param problem why the state or dead letters cannot be stored; null if they can
public record QueueStatus(
    WindowStatus window, long endOffset, @Nullable String fullLimit, @Nullable String problem) {}
