package io.millrace.checker.queue;

import io.millrace.checker.Anomaly;
import io.millrace.checker.Anomaly.Kind;
import java.util.List;

/// Rules: two members never hold a record at once if both their acknowledgements are stored,
/// whatever the leaders were. And within one leader epoch no member acquires a record while the
/// lock and the share session of another last.
///
/// Any other overlap is allowed: a new leader forgets the locks, and a deposed one still gives
/// some.
final class Locks implements QueuePass {

  @Override
  public void find(QueueHistory history, List<Anomaly> found) {
    for (Life life : history.lives()) {
      List<Acknowledgement> stored = life.stored();
      for (int i = 0; i < stored.size(); i++) {
        for (Acknowledgement other : stored.subList(0, i)) {
          if (beginsBeforeEnd(stored.get(i), other) && beginsBeforeEnd(other, stored.get(i))) {
            found.add(
                life.anomaly(
                    Kind.HELD_TWICE, "two members hold the record, and both acknowledge it"));
          }
        }
      }
      for (Delivery held : life.deliveries) {
        long untilNanos = heldUntilNanos(history, life, held);
        for (Delivery other : life.deliveries) {
          if (other.hasSameLeader(held)
              && other.fetch().startNanos() > held.fetch().endNanos()
              && other.fetch().endNanos() < untilNanos) {
            found.add(
                life.anomaly(Kind.HELD_TWICE, held.member() + " holds the record, but " + other));
          }
        }
      }
    }
  }

  private static boolean beginsBeforeEnd(Acknowledgement one, Acknowledgement other) {
    return one.delivery().fetch().endNanos() < other.request().startNanos();
  }

  /// The time until which the leader has certainly kept a lock.
  private static long heldUntilNanos(QueueHistory history, Life life, Delivery held) {
    long lockedNanos = held.fetch().startNanos();
    long provenNanos = Long.MIN_VALUE;
    long untilNanos = history.openUntilNanos.getOrDefault(held.session(), Long.MIN_VALUE);
    for (Acknowledgement each : life.acknowledgements) {
      Request request = each.request();
      if (each.delivery().equals(held) && request.hasSucceeded()) {
        provenNanos = Math.max(provenNanos, request.startNanos());
        lockedNanos =
            each.verdict() == Verdict.RENEW
                ? Math.max(lockedNanos, request.startNanos())
                : lockedNanos;
      }
      // The member's acknowledgement of an earlier delivery may arrive late, and end this one.
      if (each.verdict() != Verdict.RENEW
          && each.delivery().member().equals(held.member())
          && request.endNanos() > held.fetch().endNanos()) {
        untilNanos = Math.min(untilNanos, request.startNanos());
      }
    }
    return Math.max(provenNanos, Math.min(untilNanos, lockedNanos + life.rules.lock().toNanos()));
  }
}
