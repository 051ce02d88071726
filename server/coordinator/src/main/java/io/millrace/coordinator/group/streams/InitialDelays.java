package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.membership.GroupDraft;
import java.util.HashSet;
import java.util.Set;

/// The streams groups that wait for more members before their first assignment. Soft state.
final class InitialDelays {
  private final StreamsTimers timers;
  private final Set<String> delayed = new HashSet<>();

  InitialDelays(StreamsTimers timers) {
    this.timers = timers;
  }

  /// Starts the initial delay for the first member of a group, unless it is running already.
  /// Returns whether the group now waits.
  boolean delayFirst(GroupDraft<StreamsGroup> draft, StreamsSettings settings) {
    String groupId = draft.group().id();
    if (!delayed.contains(groupId) && settings.initialDelayMs() > 0) {
      draft.afterwards(
          () -> {
            delayed.add(groupId);
            timers.awaitInitialDelay(groupId, settings.initialDelayMs());
          });
      return true;
    }
    return delayed.contains(groupId);
  }

  boolean isDelayed(String groupId) {
    return delayed.contains(groupId);
  }

  void endDelay(String groupId) {
    delayed.remove(groupId);
  }

  /// Forgets a group that was removed.
  void forget(String groupId) {
    delayed.remove(groupId);
    timers.cancelInitialDelay(groupId);
  }
}
