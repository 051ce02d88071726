package io.millrace.observe.audit;

import io.millrace.host.Mailbox;
import io.millrace.listeners.access.Denial;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// The denials that wait for the [AuditTrail]. A node denies requests before it can write to a
/// topic, so the queue is created first. Safe for use by several tasks.
public final class AuditQueue {
  /// Further denials are dropped.
  static final int MAX_WAITING = 10_000;

  private final String topic;
  private final Mailbox<Denial> refusals = new Mailbox<>();
  private final AtomicInteger waiting = new AtomicInteger();

  /// @param topic the audit topic
  public AuditQueue(String topic) {
    this.topic = topic;
  }

  String topic() {
    return topic;
  }

  /// Adds a denial, unless the queue is full. Never waits.
  public void offer(Denial refusal) {
    if (waiting.incrementAndGet() <= MAX_WAITING) {
      refusals.put(refusal);
    } else {
      waiting.decrementAndGet();
    }
  }

  /// Waits for a denial. Returns false once the queue is finished and empty.
  boolean awaitItem() throws InterruptedException {
    return refusals.awaitItem();
  }

  List<Denial> takeAll() throws InterruptedException {
    List<Denial> all = refusals.takeAll();
    waiting.addAndGet(-all.size());
    return all;
  }

  /// Stops accepting denials. Queued ones can still be taken.
  void finish() {
    refusals.finish();
  }
}
