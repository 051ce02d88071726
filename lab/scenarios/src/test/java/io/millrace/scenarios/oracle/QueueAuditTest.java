package io.millrace.scenarios.oracle;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class QueueAuditTest {
  @Test
  void aRestoreHasToKeepTheStartOffset() {
    SmallHistory history = new SmallHistory();
    QueueAudit queue = new QueueAudit(history.ledger);
    history.write("a", "b");
    queue.onStartOffsets(history.topic.id, Map.of(0, 1L));
    history.write("c", "d");
    queue.onRewind(history.restoreBefore(3, 3));

    queue.onDelivered(history.recordsWithout().get(1));
    queue.checkDeliveries();
    queue.onDelivered(history.recordsWithout().getFirst());

    assertThatThrownBy(queue::checkDeliveries).hasMessageContaining("was delivered again");
  }
}
