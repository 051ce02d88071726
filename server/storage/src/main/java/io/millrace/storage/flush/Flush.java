package io.millrace.storage.flush;

/// A flush of one log that is in progress.
public record Flush(FlushedLog log, Unflushed unflushed) {}
