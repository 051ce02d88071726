package io.millrace.client.internal.queue;

import io.millrace.client.observe.ClientEvent;
import java.util.List;

/// Locks that have ended, or acknowledgements that have failed. It is reported as an event, once
/// the lock of [Dispatcher] is released.
record Loss(ClientEvent.Kind kind, QueuePartition partition, String text) {
  static Loss ofLocks(List<Held> held, String reason) {
    return new Loss(
        ClientEvent.Kind.LOCK_LOST,
        held.getFirst().partition,
        "the lock on %s was lost while the handler runs, so another member may get the record: %s"
            .formatted(offsets(held), reason));
  }

  static Loss ofAcknowledgements(List<Held> held, String reason) {
    return new Loss(
        ClientEvent.Kind.ACKNOWLEDGEMENT_FAILED,
        held.getFirst().partition,
        "the acknowledgement of %s has failed, so the record may be delivered again: %s"
            .formatted(offsets(held), reason));
  }

  private static String offsets(List<Held> held) {
    return "offset "
        + held.getFirst().first
        + (held.size() == 1 ? "" : " and " + (held.size() - 1) + " more");
  }
}
