package io.millrace.client.fetch;

/// How records are read.
///
/// @param committedOnly whether to leave out what belongs to open and aborted transactions
/// @param bufferBytes about how much is read ahead for all partitions together. When so much is
///   held, each partition still gets a batch at a time
/// @param rack where this program runs, to read from a replica nearby; empty to ask leaders only
public record FetchSettings(boolean committedOnly, long bufferBytes, String rack) {}
