package io.millrace.queue.api;

import io.millrace.coordinator.group.context.Refusal;
import io.millrace.coordinator.share.OffsetSet;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.queue.session.Outcome;
import io.millrace.queue.session.ShareSession;
import io.millrace.queue.window.Acknowledgement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Validates the acknowledgement batches of one partition, and converts them.
final class AcknowledgementBatches {
  private static final List<Acknowledgement.Type> TYPES = List.of(Acknowledgement.Type.values());

  private final boolean allowsRenewal;
  private final List<Acknowledgement> all = new ArrayList<>();
  private @Nullable String mistake;

  /// @param allowsRenewal whether the request has set IsRenewAck
  AcknowledgementBatches(boolean allowsRenewal) {
    this.allowsRenewal = allowsRenewal;
  }

  /// @param types one for all offsets, or one for each
  void add(long first, long last, List<Byte> types) {
    if (mistake != null) {
      return;
    } else if (first < 0 || first > last || last > OffsetSet.MAX) {
      mistake = "%d to %d is not a range of offsets".formatted(first, last);
    } else if (!all.isEmpty() && first <= all.getLast().last()) {
      mistake = "offset %d comes after offset %d".formatted(first, all.getLast().last());
    } else if (types.size() != 1 && types.size() != last - first + 1) {
      mistake = "offsets %d to %d have %d types".formatted(first, last, types.size());
    }
    for (int i = 0; i < types.size() && mistake == null; i++) {
      append(first + i, types.size() == 1 ? last : first + i, types.get(i));
    }
  }

  private void append(long first, long last, byte code) {
    Acknowledgement.Type type = code >= 0 && code < TYPES.size() ? TYPES.get(code) : null;
    Acknowledgement before = all.isEmpty() ? null : all.getLast();
    if (type == null) {
      mistake = code + " is not an acknowledge type";
    } else if (type == Acknowledgement.Type.RENEW && !allowsRenewal) {
      mistake = "renewing a lock needs IsRenewAck";
    } else if (before != null && before.type() == type && before.last() + 1 == first) {
      all.set(all.size() - 1, new Acknowledgement(before.first(), last, type));
    } else {
      all.add(new Acknowledgement(first, last, type));
    }
  }

  /// Applies the acknowledgements, unless one is malformed.
  Outcome applyTo(ShareSession session, SharePartitionKey key) {
    if (mistake != null) {
      return Outcome.refused(
          new Refusal(ErrorCode.INVALID_REQUEST, "Invalid acknowledgements: " + mistake + "."));
    }
    return all.isEmpty() ? Outcome.DONE : session.acknowledge(key, all);
  }
}
