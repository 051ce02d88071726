package io.millrace.queue.partition;

import io.millrace.queue.window.Acquisition;

/// What a fetch may still take.
///
/// @param maxBytes which the first batch of a response may exceed
public record Demand(String memberId, Acquisition.Limits records, int maxBytes) {}
