package io.millrace.mirror.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.record.RecordBatches;
import io.millrace.storage.segment.EndMarker;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Which markers count as the same record.
final class BatchComparisonTest {
  private static BatchComparison compare(long producerId, boolean isCommit) {
    ByteBuffer repaired = new EndMarker(7, (short) 9, 4, false).toBatch(RecordBatches.NO_TIMESTAMP);
    return BatchComparison.of(
        repaired, new EndMarker(producerId, (short) 1, 2, isCommit).toBatch(1_000), 0, 1);
  }

  @Test
  void aRepairedAbortMarkerEqualsOnlyAnAbortOfItsProducer() {
    assertThat(compare(7, false).unpaired()).isEmpty();
    assertThat(compare(7, true).unpaired()).containsExactly(0L);
    assertThat(compare(8, false).unpaired()).containsExactly(0L);
    // The source has lost that offset, which does not mean that the logs have diverged.
    assertThat(List.of(compare(7, false), compare(7, true), compare(8, false)))
        .allMatch(each -> each.differing() == -1);
  }
}
