package io.millrace.storage.producer;

/// The state of a producer in a log, as DescribeProducers reports it (KIP-664). Numbers that are
/// not known are -1. Timestamps are those of the records, in milliseconds since the epoch.
///
/// `transactionStartOffset` is the first offset of the open transaction, -1 if none is open.
public record ActiveProducer(
    long producerId,
    short epoch,
    int lastSequence,
    long lastTimestamp,
    int coordinatorEpoch,
    long transactionStartOffset) {}
