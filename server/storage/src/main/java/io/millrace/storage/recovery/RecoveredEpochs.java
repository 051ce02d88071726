package io.millrace.storage.recovery;

import io.millrace.storage.segment.LeaderEpochs;
import org.jspecify.annotations.Nullable;

/// Recovers the leader epochs of a log that is being opened, from the last checkpoint and the
/// batches after it. Used by one task.
final class RecoveredEpochs {
  /// The latest epoch that the checkpoint knows. A lower one after that is damaged.
  private final int checkpointedEpoch;

  private LeaderEpochs epochs;

  /// The epochs before the last batch, if that had a lower one.
  private @Nullable LeaderEpochs epochsBefore;

  RecoveredEpochs(LeaderEpochs checkpointed) {
    this.epochs = checkpointed;
    this.checkpointedEpoch = checkpointed.latestEpoch();
  }

  LeaderEpochs known() {
    return epochs;
  }

  /// No checksum covers the epoch of a batch, and epochs never decrease. So if one does, either
  /// that batch or the previous one is damaged. The next batch shows which.
  void add(int epoch, long baseOffset) {
    LeaderEpochs higher = epochsBefore;
    epochsBefore = null;
    if (epoch < epochs.epochAt(baseOffset) && epoch >= checkpointedEpoch) {
      epochsBefore = epochs;
      epochs = epochs.upToEpoch(epoch);
    } else if (higher != null && epoch >= higher.latestEpoch()) {
      epochs = higher;
    }
    if (epoch > epochs.latestEpoch()) {
      epochs = epochs.with(epoch, baseOffset);
    }
  }

  /// Forgets the epochs that begin at or after `endOffset`.
  void truncateAt(long endOffset) {
    epochs = epochs.upTo(endOffset);
  }

  /// Forgets the epochs that end at or before `startOffset`.
  void startAt(long startOffset) {
    epochs = epochs.from(startOffset);
  }

  void forgetAll() {
    epochs = LeaderEpochs.NONE;
  }
}
