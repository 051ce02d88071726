package io.millrace.client.fetch;

/// The settings for fetching.
///
/// @param committedOnly whether to skip records of open and aborted transactions
/// @param bufferBytes the approximate prefetch limit for all partitions together. When it is
///   reached, each partition still gets one batch at a time
/// @param rack the client's rack, for fetching from a nearby replica; empty to fetch only from
///   leaders
public record FetchSettings(boolean committedOnly, long bufferBytes, String rack) {}
