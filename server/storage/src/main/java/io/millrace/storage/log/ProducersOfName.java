package io.millrace.storage.log;

import io.millrace.storage.producer.ProducerState;
import io.millrace.storage.producer.Renaming;
import io.millrace.storage.segment.LeaderEpochs;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the producers of a topic that has got an earlier name back, as they were when it lost that
/// name. They may still retry those batches, and their batches for other names have replaced them
/// in the present states.
///
/// The log is read when the first such producer sends a batch, because the thread that applies the
/// metadata must not wait for it. Guarded by the lock of the log.
final class ProducersOfName implements Renaming.EarlierStates {
  private static final Logger LOG = LoggerFactory.getLogger(ProducersOfName.class);

  /// Batches without a response are among the last ones before a deletion.
  private static final long MAX_READ_BYTES = 64 << 20;

  private final StartSnapshot log;
  private final List<LeaderEpochs.Entry> epochs;
  private final IntPredicate hadThisName;
  private @Nullable Map<Long, ProducerState> byId;

  ProducersOfName(StartSnapshot log, List<LeaderEpochs.Entry> epochs, IntPredicate hadThisName) {
    this.log = log;
    this.epochs = epochs;
    this.hadThisName = hadThisName;
  }

  @Override
  public @Nullable ProducerState find(long producerId) {
    if (byId == null) {
      byId = read();
    }
    return byId.get(producerId);
  }

  /// Reads the log only if `hadThisName` selects one of its epochs.
  private Map<Long, ProducerState> read() {
    Map<Long, ProducerState> found = new HashMap<>();
    for (int i = 1; i < epochs.size(); i++) {
      if (hadThisName.test(epochs.get(i - 1).epoch()) && !hadThisName.test(epochs.get(i).epoch())) {
        long end = epochs.get(i).startOffset();
        try {
          log.replayTail(end, MAX_READ_BYTES).all().stream()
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
