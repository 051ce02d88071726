package io.millrace.client.internal.produce;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Keeps the callbacks of one partition in order. After a change of leader, another task reads the
/// responses, and could overtake the first. Not thread-safe.
final class CallbackOrder {
  private final Completions completions;
  private final Clock clock;

  /// Completes when all callbacks so far have ended.
  private CompletableFuture<Boolean> last = CompletableFuture.completedFuture(true);

  CallbackOrder(Completions completions, Clock clock) {
    this.completions = completions;
    this.clock = clock;
  }

  /// Returns a step that waits for the earlier callbacks and then runs these. The caller must run
  /// it, because later ones wait for it.
  Runnable afterEarlier(List<Runnable> callbacks) {
    CompletableFuture<Boolean> earlier = last;
    CompletableFuture<Boolean> own = new CompletableFuture<>();
    last = own;
    return () -> {
      try {
        completions.await(earlier, clock, Deadline.NEVER);
        callbacks.forEach(Runnable::run);
      } finally {
        own.complete(true);
      }
    };
  }
}
