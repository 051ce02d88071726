package io.millrace.queue.window;

import io.millrace.coordinator.group.context.Refusal;
import io.millrace.coordinator.share.OffsetSet;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks acknowledgements, which take effect all together or not at all.
final class Acknowledgements {
  private Acknowledgements() {}

  /// Returns why a member may not send these acknowledgements; null if it may.
  ///
  /// @param logStart below which records are gone, so that it does not matter what became of them
  static @Nullable Refusal check(
      List<Acknowledgement> all,
      String memberId,
      Runs runs,
      OffsetSet unfinished,
      long logStart,
      QueuePolicy policy) {
    for (Acknowledgement each : all) {
      if (each.type() == Acknowledgement.Type.RENEW && !policy.locks().areRenewable()) {
        return invalidState(
            "Renewing locks is turned off for the group (share.renew.acknowledge.enable).");
      }
      long offset = Math.max(each.first(), logStart);
      while (offset <= each.last()) {
        Run run = runs.atOrAfter(offset);
        if (run != null && run.first <= offset) {
          Lease lease = run.lease;
          if (lease == null || !lease.memberId.equals(memberId)) {
            return notHeld(offset);
          }
          offset = run.last + 1;
          continue;
        }
        long last = run == null ? each.last() : Math.min(each.last(), run.first - 1);
        boolean isFinished = unfinished.isDisjoint(offset, last);
        if (!isFinished && run == null && runs.count() > 0) {
          return new Refusal(
              ErrorCode.INVALID_REQUEST, "Offset " + last + " is past the acquired records.");
        } else if (!isFinished || each.type() != Acknowledgement.Type.GAP) {
          return notHeld(offset);
        }
        offset = last + 1;
      }
    }
    return null;
  }

  private static Refusal notHeld(long offset) {
    return invalidState(
        "The member does not hold the record at offset %d. Its lock may have expired, or the leader of the partition has changed."
            .formatted(offset));
  }

  private static Refusal invalidState(String message) {
    return new Refusal(ErrorCode.INVALID_RECORD_STATE, message);
  }
}
