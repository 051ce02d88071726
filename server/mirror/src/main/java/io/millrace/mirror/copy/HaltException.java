package io.millrace.mirror.copy;

import io.millrace.protocol.TopicPartition;

/// Copying cannot continue until an operator decides how. The message has the way out.
public final class HaltException extends Exception {
  private static final long serialVersionUID = 1L;

  private static final String MISSED_MARKER = "the source has compacted or lost a transaction";

  HaltException(String reason) {
    super(reason);
  }

  static HaltException missedMarker(TopicPartition name, long start) {
    return new HaltException(
        "%s of %s that is open here from offset %d, so its outcome is unknown. 'millrace mirror resume --truncate' copies the partitions with open transactions again"
            .formatted(MISSED_MARKER, name, start));
  }

  /// Whether a topic that has halted for this reason can continue only without its open
  /// transactions.
  public static boolean isMissedMarker(String reason) {
    return reason.startsWith(MISSED_MARKER);
  }

  static HaltException diverged(TopicPartition name, long from, long end) {
    return new HaltException(
        "the source no longer has offsets %d to %d of %s, or has other records there, and perhaps before. 'millrace mirror resume --truncate' sets them aside here; 'failover' keeps them"
            .formatted(Math.min(from, end - 1), end - 1, name));
  }
}
