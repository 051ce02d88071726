package io.millrace.tiering.bucket;

import java.util.concurrent.atomic.AtomicLongArray;

/// Counts the requests of a node to stores.
public final class Traffic {
  /// The kinds of request.
  public enum Request {
    PUT,
    GET,
    LIST,
    DELETE
  }

  private final AtomicLongArray requests = new AtomicLongArray(Request.values().length);
  private final AtomicLongArray failures = new AtomicLongArray(Request.values().length);
  private final AtomicLongArray bytes = new AtomicLongArray(Request.values().length);

  void note(Request request, boolean hasFailed) {
    (hasFailed ? failures : requests).incrementAndGet(request.ordinal());
  }

  void noteBytes(Request request, int count) {
    bytes.addAndGet(request.ordinal(), count);
  }

  public long succeeded(Request request) {
    return requests.get(request.ordinal());
  }

  public long failed(Request request) {
    return failures.get(request.ordinal());
  }

  public long bytes(Request request) {
    return bytes.get(request.ordinal());
  }
}
