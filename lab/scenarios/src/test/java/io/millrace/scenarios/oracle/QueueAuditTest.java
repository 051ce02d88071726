package io.millrace.scenarios.oracle;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class QueueAuditTest {
  @Test
  void onlyARejectedJobGetsADeadLetter() {
    SmallHistory history = new SmallHistory();
    history.write("a", "b");
    QueueAudit queue = new QueueAudit(history.ledger);
    queue.onRejecting(history.at(0));

    queue.checkLetter(history.recordsWithout().getFirst());
    assertThatThrownBy(() -> queue.checkLetter(history.recordsWithout().getLast()))
        .hasMessageContaining("was not rejected");
  }

  @Test
  void aRestoreHasToKeepTheStartOffset() {
    SmallHistory history = new SmallHistory();
    QueueAudit queue = new QueueAudit(history.ledger);
    history.write("a", "b");
    queue.onStartOffsets(history.topic.id, Map.of(0, 1L));
    history.write("c", "d");
    queue.onRewind(history.restoreBefore(3, 3), true);

    queue.onDelivered(history.recordsWithout().get(1));
    queue.checkDeliveries();
    queue.onDelivered(history.recordsWithout().getFirst());

    assertThatThrownBy(queue::checkDeliveries).hasMessageContaining("was delivered again");
  }
}
