package io.millrace.checker.queue;

/// A member's verdict on the last delivery of a record that it has got.
record Acknowledgement(Delivery delivery, Verdict verdict, Request request) {

  /// Whether the share coordinator has certainly stored it, which only the latest leader achieves.
  /// A renewal is not stored.
  boolean isStored() {
    return verdict != Verdict.RENEW && request.hasSucceeded();
  }

  /// Whether it makes the record dead, if it takes effect.
  boolean givesUp(QueueRules rules) {
    return verdict == Verdict.REJECT
        || (verdict == Verdict.RELEASE && delivery.count() >= rules.deliveryLimit());
  }

  /// Whether the record is not to be delivered again, if it takes effect.
  boolean finishes(QueueRules rules) {
    return verdict == Verdict.ACCEPT || givesUp(rules);
  }

  @Override
  public String toString() {
    return "%s: %s sends %s for delivery %d"
        .formatted(request, delivery.member(), verdict, delivery.count());
  }
}
