package io.millrace.storage.directory;

import io.millrace.protocol.TopicPartition;
import io.millrace.storage.log.LogHome;
import io.millrace.storage.log.LogRetention;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.segment.Segment;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes segments before they expire while the disk of a directory is short of space: the oldest
/// segment across all logs first, until there is enough space. Applies only to topics with
/// `retention.early`, and never deletes the active segment or uncommitted records.
final class EarlyRetention {
  private static final Logger LOG = LoggerFactory.getLogger(EarlyRetention.class);

  private static final Comparator<Candidate> OLDEST_FIRST =
      Comparator.comparingLong((Candidate each) -> each.segment().retentionTimestamp())
          .thenComparing(each -> each.log().partition());

  /// A log, and its first segment.
  private record Candidate(PartitionLog log, Segment segment) {}

  private EarlyRetention() {}

  /// Returns whether anything was deleted.
  static boolean run(LogHome home, List<PartitionLog> logs) throws IOException {
    long missing = home.reserve().missingBytes();
    PriorityQueue<Candidate> candidates = new PriorityQueue<>(OLDEST_FIRST);
    if (missing > 0) {
      logs.forEach(log -> add(log, candidates));
    }
    Map<TopicPartition, Integer> deleted = new TreeMap<>();
    while (missing > 0 && !candidates.isEmpty()) {
      Candidate oldest = candidates.remove();
      PartitionLog log = oldest.log();
      if (log.reshaping().deleteEarly(oldest.segment())) {
        missing -= oldest.segment().sizeInBytes();
        deleted.merge(log.partition(), 1, Integer::sum);
        add(log, candidates);
      }
    }
    deleted.forEach(
        (partition, count) ->
            LOG.warn(
                "deleted the {} oldest segments of {} early, to free space", count, partition));
    return !deleted.isEmpty();
  }

  private static void add(PartitionLog log, PriorityQueue<Candidate> candidates) {
    // In a tiered partition, that could cut a hole between the store and the local log.
    if (log.remote() == null && LogRetention.mayDeleteEarly(log.view())) {
      candidates.add(new Candidate(log, log.view().segments().first()));
    }
  }
}
