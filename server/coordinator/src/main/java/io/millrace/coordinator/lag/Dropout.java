package io.millrace.coordinator.lag;

import io.millrace.coordinator.group.context.Rebalances;

/// A member that dropped out of a group.
///
/// @param client its name and host
public record Dropout(String client, Rebalances.Cause cause, long timeMs) {}
