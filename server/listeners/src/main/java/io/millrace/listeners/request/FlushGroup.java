package io.millrace.listeners.request;

import io.millrace.storage.log.DeferredFlushes;
import org.jspecify.annotations.Nullable;

/// The flushes that the requests of a connection have deferred, so that requests which arrive
/// together share one. Used by the reading task of the connection.
public final class FlushGroup {
  /// For callers without a connection: each append wakes the flusher itself.
  public static final FlushGroup NONE = new FlushGroup(null);

  private final @Nullable DeferredFlushes flushes;

  public FlushGroup() {
    this(new DeferredFlushes());
  }

  private FlushGroup(@Nullable DeferredFlushes flushes) {
    this.flushes = flushes;
  }

  /// The argument for an append whose flush this group takes; null for [#NONE].
  public @Nullable DeferredFlushes deferred() {
    return flushes;
  }

  /// Wakes the flushers.
  public void handOver() {
    if (flushes != null) {
      flushes.handOver();
    }
  }
}
