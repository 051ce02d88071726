package io.millrace.listeners.net;

import java.time.Duration;

/// The limits for clients.
///
/// `maxRequestBytes`: the largest frame (`socket.request.max.bytes`). `admission`: the number of
/// connections; further ones are closed at once. `maxIdle`: a client is disconnected when it has
/// sent nothing for this long after its last response (`connections.max.idle.ms`). `stall`: how
/// long a request or a response without records may stall midway.
public record ConnectionLimits(
    int maxRequestBytes, AdmissionLimits admission, Duration maxIdle, Duration stall) {
  /// Voters send each other up to 8 MB of metadata at once.
  private static final int MIN_FOR_NODES = 16 << 20;

  /// The largest frame on a listener. The setting is meant for clients: other nodes cannot make
  /// their requests smaller.
  int maxRequestBytes(String listener) {
    return admission.exempt().contains(listener)
        ? Math.max(maxRequestBytes, MIN_FOR_NODES)
        : maxRequestBytes;
  }
}
