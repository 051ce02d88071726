package io.millrace.queue.partition;

/// What a fetch may still take.
///
/// @param isExact whether `maxRecords` holds even within a batch (KIP-1206)
/// @param isFirst whether the response is empty so far, so that one batch may exceed `maxBytes`
public record Demand(
    String memberId, int maxRecords, boolean isExact, int maxBytes, boolean isFirst) {}
