package io.millrace.broker.api.record;

import io.millrace.protocol.record.InvalidBatchException.BadRecord;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// Bounds the invalid records that the unfinished produce requests of a broker name. A request of
/// 400 KB can have 300,000 of them. A batch always names its first, and a producer learns of those
/// that are left out when it sends the rest again.
final class NamedRecords {
  /// The heap of a record's index and reason, with their copies in the response.
  private static final int BYTES_EACH = 400;

  private static final int MAX_PER_REQUEST = 10_000;
  private static final int PART_OF_HEAP = 32;

  private final AtomicInteger free;

  NamedRecords(long heapBytes) {
    free = new AtomicInteger(Math.clamp(heapBytes / PART_OF_HEAP / BYTES_EACH, 0, 1 << 20));
  }

  Share newShare() {
    return new Share();
  }

  /// What one request has taken.
  final class Share {
    private final AtomicInteger taken = new AtomicInteger();

    /// Returns the first of a batch's records, as many as there is room for.
    List<BadRecord> keep(List<BadRecord> bad) {
      if (bad.size() <= 1) {
        return bad;
      }
      int wanted = Math.min(bad.size() - 1, MAX_PER_REQUEST - taken.get());
      int granted = Math.min(wanted, free.getAndUpdate(left -> Math.max(0, left - wanted)));
      taken.addAndGet(granted);
      return List.copyOf(bad.subList(0, 1 + granted));
    }

    /// May be called repeatedly, and by any task.
    void release() {
      if (taken.get() > 0) {
        free.addAndGet(taken.getAndSet(0));
      }
    }
  }
}
