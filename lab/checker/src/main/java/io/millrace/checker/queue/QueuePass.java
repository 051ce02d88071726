package io.millrace.checker.queue;

import io.millrace.checker.Anomaly;
import java.util.List;

/// Finds one kind of anomaly, or a few similar ones.
interface QueuePass {
  void find(QueueHistory history, List<Anomaly> found);
}
