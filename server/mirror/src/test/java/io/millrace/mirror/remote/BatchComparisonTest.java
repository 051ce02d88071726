package io.millrace.mirror.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.record.RecordBatches;
import io.millrace.storage.segment.EndMarker;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/// Which markers count as the same record.
final class BatchComparisonTest {
  private static long differing(long producerId, boolean isCommit) {
    ByteBuffer repaired = new EndMarker(7, (short) 9, 4, false).toBatch(RecordBatches.NO_TIMESTAMP);
    return BatchComparison.of(
            repaired, new EndMarker(producerId, (short) 1, 2, isCommit).toBatch(1_000), 0, 1)
        .differing();
  }

  @Test
  void aRepairedAbortMarkerEqualsOnlyAnAbortOfItsProducer() {
    assertThat(differing(7, false)).isEqualTo(-1);
    assertThat(differing(7, true)).isZero();
    assertThat(differing(8, false)).isZero();
  }
}
