package io.millrace.queue.partition;

import io.millrace.coordinator.group.context.Refusal;
import io.millrace.protocol.RecordData;
import io.millrace.queue.window.Acquired;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a fetch gets from a share partition. The receiver closes the batches.
///
/// @param batches contain all acquired records, and maybe others
/// @param undo takes the records back if they are not sent
/// @param hasMore whether another attempt may find records without waiting for a change
/// @param isAlone whether the response must have no other records
public record Delivery(
    List<Acquired> acquired,
    long count,
    RecordData batches,
    Runnable undo,
    boolean hasMore,
    boolean isAlone,
    @Nullable Refusal failure) {
  public static final Delivery NONE =
      new Delivery(List.of(), 0, RecordData.EMPTY, () -> {}, false, false, null);

  public static Delivery failed(Refusal failure) {
    return new Delivery(List.of(), 0, RecordData.EMPTY, () -> {}, false, false, failure);
  }
}
