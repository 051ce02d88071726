package io.millrace.storage.repair;

import io.millrace.host.Backoff;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.log.OffsetOutOfRangeException;
import io.millrace.storage.log.PartitionLog;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides when a log with lost offsets gets a [LateRepair]: when its losses or its replicas in
/// sync have changed, and then with growing pauses, because another replica may get the records
/// later.
final class LossReviews {
  static final Duration INTERVAL = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger(LossReviews.class);
  private static final Backoff.Pauses PAUSES = new Backoff.Pauses(INTERVAL, Duration.ofHours(1));

  private final Clock clock;
  private final OtherReplicas others;
  private Map<PartitionLog, Attempts> attempts = Map.of();

  private record Attempts(List<OffsetRange> lost, List<Integer> peers, int count, Deadline next) {}

  LossReviews(Clock clock, OtherReplicas others) {
    this.clock = clock;
    this.others = others;
  }

  void run(List<PartitionLog> logs) throws InterruptedException {
    Map<PartitionLog, Attempts> updated = new HashMap<>();
    for (PartitionLog log : logs) {
      List<OffsetRange> lost = log.isOffline() ? List.of() : log.damage().lostOffsetsForFollower();
      if (!lost.isEmpty() && !log.damage().isUnresolved()) {
        updated.put(log, review(log, lost));
      }
    }
    attempts = updated;
  }

  private Attempts review(PartitionLog log, List<OffsetRange> lost) throws InterruptedException {
    List<OtherReplicas.Peer> peers = others.inSync(log);
    List<Integer> ids = peers.stream().map(OtherReplicas.Peer::id).toList();
    Attempts last = attempts.get(log);
    int count = 1;
    if (last != null && last.lost.equals(lost) && last.peers.equals(ids)) {
      if (!clock.isPast(last.next)) {
        return last;
      }
      count += last.count;
    }
    // New damage comes first, because consumers wait for its repair.
    if (log.home().damages().hasDue()) {
      return new Attempts(lost, ids, count - 1, clock.deadlineIn(Duration.ZERO));
    }
    for (OtherReplicas.Peer peer : peers) {
      try {
        new LateRepair(log, peer).run();
      } catch (IOException | OffsetOutOfRangeException e) {
        LOG.info(
            "Cannot copy the lost records of {} from broker {}: {}. Retrying",
            log.partition(),
            peer.id(),
            e.getMessage());
      }
    }
    return new Attempts(lost, ids, count, clock.deadlineIn(PAUSES.after(count)));
  }
}
