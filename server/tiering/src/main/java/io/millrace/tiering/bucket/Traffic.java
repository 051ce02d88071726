package io.millrace.tiering.bucket;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/// Counts the requests of a node to stores.
public final class Traffic {
  /// The kinds of request.
  public enum Request {
    PUT,
    GET,
    LIST,
    DELETE
  }

  private record Counts(AtomicLong succeeded, AtomicLong failed, AtomicLong bytes) {}

  private final Map<Request, Counts> counts = new EnumMap<>(Request.class);

  public Traffic() {
    for (Request each : Request.values()) {
      counts.put(each, new Counts(new AtomicLong(), new AtomicLong(), new AtomicLong()));
    }
  }

  private Counts of(Request request) {
    return Objects.requireNonNull(counts.get(request));
  }

  void note(Request request, boolean hasFailed) {
    (hasFailed ? of(request).failed : of(request).succeeded).incrementAndGet();
  }

  void noteBytes(Request request, int count) {
    of(request).bytes.addAndGet(count);
  }

  public long succeeded(Request request) {
    return of(request).succeeded.get();
  }

  public long failed(Request request) {
    return of(request).failed.get();
  }

  public long bytes(Request request) {
    return of(request).bytes.get();
  }
}
