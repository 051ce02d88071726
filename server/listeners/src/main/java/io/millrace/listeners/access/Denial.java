package io.millrace.listeners.access;

import java.util.Optional;

/// An operation that was denied to a user.
///
/// @param user the principal, as ACLs name it
/// @param host where the request came from
/// @param isDenied whether a DENY ACL matched, as opposed to no ALLOW ACL matching
/// @param group the principal of that ACL, if it is a group
public record Denial(
    long timeMs,
    String user,
    String host,
    Operation operation,
    ResourceType type,
    String name,
    boolean isDenied,
    Optional<String> group) {}
