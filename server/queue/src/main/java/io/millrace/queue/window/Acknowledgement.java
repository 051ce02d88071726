package io.millrace.queue.window;

/// A member's verdict on consecutive offsets.
public record Acknowledgement(long first, long last, Type type) {
  /// In the order of the protocol's ids.
  public enum Type {
    /// The offsets have no records.
    GAP,
    ACCEPT,
    RELEASE,
    REJECT,
    /// The lock starts again (KIP-1222).
    RENEW
  }
}
