package io.millrace.storage.flush;

/// A flush of a log that was begun.
public record Flush(FlushedLog log, Unflushed unflushed) {}
