package io.millrace.coordinator.transaction;

import java.util.Map;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The transactional ids whose last record precedes a loss in `__transaction_state`. Their
/// producers may be in transactions of which the coordinator knows nothing, or only some
/// partitions. So these ids serve no request and are removed, which fences their producers. The
/// leaders of partitions abort what stays open.
final class StaleIds {
  private static final Logger LOG = LoggerFactory.getLogger(StaleIds.class);

  private final TreeSet<String> ids = new TreeSet<>();
  private long lossEnd;

  void setLossEnd(long offset) {
    lossEnd = offset;
  }

  void onRecord(String id, long offset) {
    if (offset < lossEnd) {
      ids.add(id);
    } else {
      ids.remove(id);
    }
  }

  void onRemoved(String id) {
    ids.remove(id);
  }

  boolean contains(String id) {
    return ids.contains(id);
  }

  /// Whether the markers of a stale id can still be written. Before transaction version 2, a commit
  /// marker would also commit the producer's next transaction.
  static boolean canFinish(Transaction known) {
    return known.state() == TransactionState.PREPARE_ABORT
        || (known.state() == TransactionState.PREPARE_COMMIT
            && known.clientVersion() >= Transaction.VERSION_2);
  }

  void report(Map<String, Transaction> byId) {
    if (ids.isEmpty()) {
      return;
    }
    LOG.error(
        "A partition of __transaction_state may lack records below offset {}. The {} transactional ids without a later record are removed, such as '{}'. Their producers get INVALID_PRODUCER_ID_MAPPING and have to start again",
        lossEnd,
        ids.size(),
        ids.first());
    for (Transaction known : byId.values()) {
      if (contains(known.id()) && !known.state().isIdle() && !canFinish(known)) {
        LOG.error(
            "The transaction of '{}' (producer {}, {}) may be committed in only some of {}. It is aborted wherever it is still open",
            known.id(),
            known.producer().id(),
            known.state().title(),
            known.partitions());
      }
    }
  }
}
