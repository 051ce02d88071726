package io.millrace.config;

import java.util.function.Predicate;
import java.util.function.Supplier;

/// The properties of the machine that defaults depend on.
///
/// @param hostName the name of this machine, for listeners on all interfaces; called only if
///   needed, since it may take a DNS lookup
/// @param isHere whether a host name or address belongs to this machine; called only if needed
/// @param bufferBytes how much memory outside the heap there is for buffers
/// @param heapBytes the size to which the heap may grow
/// @param descriptors how many files and sockets the process may have open (`ulimit -n`)
public record Machine(
    Supplier<String> hostName,
    Predicate<String> isHere,
    long bufferBytes,
    long heapBytes,
    int descriptors) {
  private static final long USUAL_HEAP_BYTES = 512L << 20;
  private static final int USUAL_DESCRIPTORS = 65_536;

  /// A machine with usual limits, for a node that shares its process with others.
  public Machine(Supplier<String> hostName, Predicate<String> isHere, long bufferBytes) {
    this(hostName, isHere, bufferBytes, USUAL_HEAP_BYTES, USUAL_DESCRIPTORS);
  }
}
