package io.millrace.metadata;

/// A position in the metadata log.
///
/// @param offset the offset of a record, -1 before the first
/// @param epoch the epoch of the leader that wrote the record
public record LogPosition(long offset, int epoch) {}
