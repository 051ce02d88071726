package io.millrace.client.internal.queue;

import java.util.ArrayList;
import java.util.List;

/// What one request says about held offsets.
record Acknowledgement(Held held, AcknowledgeType type) {
  /// Builds an acknowledgement batch of a request.
  interface BatchFactory<B> {
    B create(long first, long last, List<Byte> types);
  }

  boolean isRenewal() {
    return type == AcknowledgeType.RENEW;
  }

  /// Whether a broker accepts either both acknowledgements or neither.
  boolean sharesFateWith(Acknowledgement other) {
    return held.lease == other.held.lease && isRenewal() == other.isRenewal();
  }

  /// Converts ascending acknowledgements to batches, and merges neighbors of the same type.
  static <B> List<B> toBatches(List<Acknowledgement> all, BatchFactory<B> factory) {
    List<B> batches = new ArrayList<>();
    for (int start = 0, end; start < all.size(); start = end) {
      Acknowledgement head = all.get(start);
      end = start + 1;
      while (end < all.size()
          && all.get(end).type == head.type
          && all.get(end).held.first == all.get(end - 1).held.last + 1) {
        end++;
      }
      batches.add(
          factory.create(head.held.first, all.get(end - 1).held.last, List.of(head.type.code())));
    }
    return batches;
  }
}
