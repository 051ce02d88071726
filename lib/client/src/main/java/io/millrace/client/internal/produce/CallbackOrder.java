package io.millrace.client.internal.produce;

import io.millrace.client.record.Receipt;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;

/// Holds back the results of a partition's batches, so that callbacks run in the order of the
/// records. For example, a broker may store a batch while an earlier one still needs a retry. Not
/// thread-safe.
final class CallbackOrder {
  private record Held(long position, List<CompletableFuture<Receipt>> receipts, Runnable step) {}

  private final PriorityQueue<Held> held =
      new PriorityQueue<>(1, Comparator.comparingLong(Held::position));

  /// @param position the [Batch#position] of the records
  /// @param step completes `receipts`
  void add(long position, List<CompletableFuture<Receipt>> receipts, Runnable step) {
    held.add(new Held(position, receipts, step));
  }

  /// Removes the steps of the records before a position, and returns them in order.
  List<Runnable> takeBefore(long position) {
    List<Runnable> steps = new ArrayList<>();
    while (!held.isEmpty() && held.element().position < position) {
      steps.add(held.remove().step);
    }
    return steps;
  }

  boolean isEmpty() {
    return held.isEmpty();
  }

  void addUnfinished(Collection<CompletableFuture<Receipt>> receipts) {
    held.forEach(each -> receipts.addAll(each.receipts));
  }
}
