package io.millrace.http;

import java.time.Duration;

/// The limits of a [WebServer].
///
/// @param maxBodyBytes of one request
/// @param memoryBytes for the bodies of all requests in progress
/// @param requestsPerSecond from one address
public record HttpLimits(
    int maxConnections, int maxBodyBytes, long memoryBytes, int requestsPerSecond) {
  public static final HttpLimits DEFAULT = new HttpLimits(1000, 16 << 20, 32 << 20, 100_000);

  /// For the request line, and for each header.
  static final int MAX_LINE_BYTES = 8 << 10;

  static final int MAX_HEADERS = 64;

  /// How long a connection may wait for the head of its next request, for all of a body, or for its
  /// client to read.
  static final Duration PATIENCE = Duration.ofSeconds(60);
}
