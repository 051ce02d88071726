package io.millrace.broker.access;

/// An operation that a user was not allowed to do.
///
/// @param user as access rules name it
/// @param host where the request came from
/// @param isDenied whether a rule denies it, not only none allows it
public record Refusal(
    long timeMs,
    String user,
    String host,
    Operation operation,
    ResourceType type,
    String name,
    boolean isDenied) {}
