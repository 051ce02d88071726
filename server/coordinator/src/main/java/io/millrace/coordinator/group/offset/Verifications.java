package io.millrace.coordinator.group.offset;

import io.millrace.coordinator.Decision;
import java.util.HashMap;
import java.util.Map;

/// Transactional commits that wait for the transaction coordinator to confirm that their
/// transaction is open. If the transaction ends meanwhile, the commit is invalidated: it would
/// reopen the transaction, and nothing would end it.
///
/// This is soft state, so a leader change invalidates all of them.
public final class Verifications {
  /// The maximum number of waiting commits; beyond it the oldest are invalidated.
  private static final int LIMIT = 10_000;

  private final Map<Long, Long> producers = new HashMap<>();
  private long last;

  /// Registers a commit for the transaction of this producer. Returns the verification's number.
  public Decision<Long> begin(long producerId) {
    long number = last + 1;
    return Decision.reply(number)
        .changing(
            () -> {
              last = number;
              producers.put(number, producerId);
              producers.remove(number - LIMIT);
            });
  }

  /// Returns whether the commit of this verification would still be accepted.
  public Decision<Boolean> check(long verification) {
    return Decision.reply(isValid(verification));
  }

  private boolean isValid(long verification) {
    return producers.containsKey(verification);
  }

  /// Whether the verification belongs to this producer. Another term may have used the same number.
  boolean isValid(long verification, long producerId) {
    return Long.valueOf(producerId).equals(producers.get(verification));
  }

  /// Removes a verification whose transaction is not open.
  public Decision<Void> giveUp(long verification) {
    return Decision.none().changing(() -> end(verification));
  }

  void end(long verification) {
    producers.remove(verification);
  }

  void endAll(long producerId) {
    producers.values().removeIf(each -> each == producerId);
  }
}
