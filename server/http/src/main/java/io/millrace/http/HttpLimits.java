package io.millrace.http;

import java.time.Duration;

/// The limits of a [WebServer].
///
/// @param maxBodyBytes of one request
/// @param memoryBytes for the bodies of all requests in progress. Large responses have four times
///   as much
/// @param requestsPerSecond from one address
public record HttpLimits(
    int maxConnections, int maxBodyBytes, long memoryBytes, int requestsPerSecond) {
  public static final HttpLimits DEFAULT = new HttpLimits(1000, 16 << 20, 32 << 20, 100_000);

  /// For the request line, and for each header. Either may have the cursor of a topic with
  /// thousands of partitions.
  static final int MAX_LINE_BYTES = 128 << 10;

  /// For the request line and all headers. An event stream resumes with two cursors.
  static final int MAX_HEAD_BYTES = 320 << 10;

  /// For the headers after a chunked body, which nothing reads.
  static final int MAX_TRAILERS = 4;

  static final int MAX_HEADERS = 64;

  /// How long a connection may wait for the head of its next request, for all of a body, or for its
  /// client to read.
  static final Duration PATIENCE = Duration.ofSeconds(60);
}
