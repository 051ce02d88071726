package io.millrace.storage.log;

import io.millrace.storage.producer.ProducerState;
import io.millrace.storage.segment.LeaderEpochs;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the producers of a topic that has got an earlier name back, as they were when it lost that
/// name. They may still retry those batches, and their batches for other names have replaced them
/// in the present states.
final class ProducersOfName {
  private static final Logger LOG = LoggerFactory.getLogger(ProducersOfName.class);

  private ProducersOfName() {}

  /// Reads the log only if `hadThisName` selects one of its epochs.
  static Map<Long, ProducerState> find(
      StartSnapshot log, List<LeaderEpochs.Entry> epochs, IntPredicate hadThisName) {
    Map<Long, ProducerState> found = new HashMap<>();
    for (int i = 1; i < epochs.size(); i++) {
      if (hadThisName.test(epochs.get(i - 1).epoch()) && !hadThisName.test(epochs.get(i).epoch())) {
        long end = epochs.get(i).startOffset();
        try {
          log.replayTo(end).all().stream()
              .filter(each -> each.batchCount() > 0 && hadThisName.test(each.lastLeaderEpoch()))
              .forEach(each -> found.put(each.producerId(), each));
        } catch (IOException e) {
          LOG.warn(
              "{} may store retries of batches before offset {} again: {}",
              log.path(),
              end,
              e.getMessage());
        }
      }
    }
    return found;
  }
}
