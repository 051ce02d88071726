package io.millrace.broker.config;

import java.util.function.Predicate;
import java.util.function.Supplier;

/// The properties of the machine that defaults depend on.
///
/// @param hostName the name of this machine, for listeners on all interfaces; asked only if needed,
///   since it may take a look-up
/// @param isHere whether a host name or address is one of this machine; asked only if needed
/// @param bufferBytes how much memory outside the heap there is for buffers
public record Machine(Supplier<String> hostName, Predicate<String> isHere, long bufferBytes) {}
