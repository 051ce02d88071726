package io.millrace.mirror.state;

import io.millrace.host.Tasks;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs steps that do not depend on each other.
public final class Steps {
  private static final int MAX_CONCURRENT = 16;

  private Steps() {}

  /// Runs the second step even if the first fails. In a `finally` block, its failure would replace
  /// an interruption, and the task would never end.
  public static void both(Tasks.Body first, Tasks.Body second)
      throws IOException, InterruptedException {
    try {
      first.run();
    } catch (IOException | RuntimeException e) {
      second.run();
      throw e;
    }
    second.run();
  }

  /// A step for one item.
  public interface Step<T> {
    void run(T item) throws IOException, InterruptedException;
  }

  /// Runs a step for all items, several at a time.
  ///
  /// @param goesOn whether the remaining items get their turn after a failure, which is thrown in
  ///   any case
  public static <T> void forEach(Tasks tasks, Collection<T> items, boolean goesOn, Step<T> step)
      throws IOException, InterruptedException {
    var waiting = new ConcurrentLinkedQueue<>(items);
    AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
    Tasks.Body work =
        () -> {
          for (T next = waiting.poll();
              next != null && (goesOn || failure.get() == null);
              next = waiting.poll()) {
            try {
              step.run(next);
            } catch (IOException | RuntimeException e) {
              failure.set(e);
            }
          }
        };
    List<Tasks.Task> running =
        Stream.generate(() -> tasks.start("mirror-steps", work))
            .limit(Math.min(items.size(), MAX_CONCURRENT))
            .toList();
    try {
      for (Tasks.Task task : running) {
        task.join();
      }
    } finally {
      waiting.clear();
    }
    Exception last = failure.get();
    if (last != null) {
      throw new IOException(MirrorServices.reason(last), last);
    }
  }
}
