package io.millrace.queue.window;

/// Consecutive records that a fetch has locked.
public record Acquired(long first, long last, short deliveryCount) {}
