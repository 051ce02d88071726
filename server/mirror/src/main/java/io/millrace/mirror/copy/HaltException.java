package io.millrace.mirror.copy;

import io.millrace.protocol.TopicPartition;

/// Copying cannot continue until an operator decides how. The message has the way out.
final class HaltException extends Exception {
  private static final long serialVersionUID = 1L;

  HaltException(String reason) {
    super(reason);
  }

  static HaltException diverged(TopicPartition name, long from, long end) {
    return new HaltException(
        "the source no longer has offsets %d to %d of %s, or has other records there, and perhaps before. 'millrace mirror resume --truncate' sets them aside here; 'failover' keeps them"
            .formatted(Math.min(from, end - 1), end - 1, name));
  }
}
