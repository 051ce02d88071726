package io.millrace.replication;

import io.millrace.storage.log.PartitionLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The batches that a leader has deleted, but still remembers. A replica that begins at the
/// leader's log start offset cannot learn of them from the log, and would store their retries
/// again.
final class EarlierProducers {
  private static final Logger LOG = LoggerFactory.getLogger(EarlierProducers.class);
  private static final int MAX_PRODUCERS = 1_000;

  /// The most that one producer takes in a response.
  private static final int PRODUCER_BYTES = 250;

  private EarlierProducers() {}

  /// Returns the most recent producers that fit; an empty text if there are none.
  static String encode(PartitionLog log, long start, int maxBytes) {
    return log.reshaping()
        .producersBelow(start, Math.clamp(maxBytes / PRODUCER_BYTES, 0, MAX_PRODUCERS))
        .map(each -> StandardCharsets.US_ASCII.decode(Base64.getEncoder().encode(each)).toString())
        .orElse("");
  }

  /// Empty on a full disk too, where restarting the log must not need space.
  static Optional<ByteBuffer> decode(PartitionLog log, String text) throws IOException {
    if (text.isEmpty()) {
      return Optional.empty();
    } else if (!log.admitsCopies(true)) {
      LOG.warn(
          "{} has no space for the producers of deleted batches. If this replica leads, it may store their retries again",
          log.partition());
      return Optional.empty();
    }
    try {
      return Optional.of(ByteBuffer.wrap(Base64.getDecoder().decode(text)));
    } catch (IllegalArgumentException e) {
      throw new IOException("the leader's producers were corrupted in transit", e);
    }
  }
}
