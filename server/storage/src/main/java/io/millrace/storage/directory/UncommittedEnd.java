package io.millrace.storage.directory;

import io.millrace.storage.log.PartitionLog;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the records above the high watermark of a log whose partition has moved to other brokers.
final class UncommittedEnd {
  private static final Logger LOG = LoggerFactory.getLogger(UncommittedEnd.class);

  private UncommittedEnd() {}

  static void keep(PartitionLog log) {
    long from = log.view().committedOffset();
    String outcome;
    try {
      log.flush(); // Hard links are only as durable as the segments.
      outcome =
          log.reshaping().keepBeforeDeletion(from).map(at -> "They are kept in " + at).orElse("");
    } catch (IOException e) {
      outcome = "They cannot be kept: " + e.getMessage();
    }
    LOG.warn(
        "{} has moved away while offsets {} to {} were not committed yet. Some were acknowledged"
            + " with acks=1, and its new leader may lack them. {}",
        log.partition(),
        from,
        log.logEndOffset() - 1,
        outcome);
  }
}
