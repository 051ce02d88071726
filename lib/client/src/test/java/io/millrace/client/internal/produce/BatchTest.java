package io.millrace.client.internal.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Deadline;
import io.millrace.protocol.record.Compression;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class BatchTest {
  /// Records added to the second half would reuse the next batch's sequence numbers.
  @Test
  void halvesOfANumberedBatchTakeNoMoreRecords() {
    Batch batch = new Batch(Compression.NONE, false, 100, Deadline.NEVER);
    for (int i = 0; i < 5; i++) {
      batch.add(
          new SerializedRecord(0, null, new byte[] {(byte) i}, List.of(), 0),
          new CompletableFuture<>());
    }
    batch.sequence = 7;
    assertThat(batch.bytes(new ProducerId(1, (short) 0)).hasRemaining()).isTrue();
    List<Batch> halves = batch.halves();
    assertThat(halves).noneMatch(Batch::isOpen);
    assertThat(halves).extracting(half -> half.sequence).containsExactly(7, 9);
    assertThat(halves).extracting(Batch::count).containsExactly(2, 3);
  }
}
