package io.millrace.observe.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.listeners.access.Denial;
import io.millrace.listeners.access.Operation;
import io.millrace.listeners.access.ResourceType;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AuditTrailTest {
  private static List<Denial> refusals(int count, int nameLength) {
    Denial refusal =
        new Denial(
            0,
            "User:alice",
            "10.0.0.1",
            Operation.WRITE,
            ResourceType.TRANSACTIONAL_ID,
            "x".repeat(nameLength),
            false,
            Optional.empty());
    return Collections.nCopies(count, refusal);
  }

  @Test
  void aFullQueueDropsRefusalsUntilItIsEmptied() throws InterruptedException {
    AuditQueue queue = new AuditQueue("audit");
    refusals(AuditQueue.MAX_WAITING + 5, 1).forEach(queue::offer);
    assertThat(queue.takeAll()).hasSize(AuditQueue.MAX_WAITING);
    refusals(AuditQueue.MAX_WAITING, 1).forEach(queue::offer);
    queue.finish();
    assertThat(queue.takeAll()).hasSize(AuditQueue.MAX_WAITING);
  }

  @Test
  void batchesStaySmallWhateverTheNames() {
    assertThat(AuditTrail.firstBatch(refusals(100, 10))).hasSize(100);
    assertThat(AuditTrail.firstBatch(refusals(5_000, 10))).hasSizeBetween(500, 1_000);
    assertThat(AuditTrail.firstBatch(refusals(5_000, 30_000))).hasSizeBetween(1, 5);
    assertThat(AuditTrail.firstBatch(refusals(2, 300_000))).hasSize(1);
  }
}
