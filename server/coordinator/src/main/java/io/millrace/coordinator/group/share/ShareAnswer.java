package io.millrace.coordinator.group.share;

import org.jspecify.annotations.Nullable;

/// The result of a request about a share group, and the work that follows from it.
///
/// @param work null if the share coordinator has nothing to do
public record ShareAnswer<R>(R response, @Nullable StateWork work) {}
