package io.millrace.coordinator.share;

import io.millrace.coordinator.Command;
import io.millrace.coordinator.Decision;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Read-only commands about all share partitions of a [ShareStateMachine].
public final class StateSurvey {
  private StateSurvey() {}

  /// Returns the number of share partitions.
  public static Command<ShareStateMachine, Integer> count() {
    return (machine, _) -> Decision.reply(machine.entries.size());
  }

  /// Returns the summaries of at most `limit` share partitions that have a start offset.
  public static Command<ShareStateMachine, Map<SharePartitionKey, StateResult>> summaries(
      long limit) {
    return (machine, _) -> {
      Map<SharePartitionKey, StateResult> found = new TreeMap<>();
      machine.entries.forEach(
          (key, entry) -> {
            if (found.size() < limit && entry.state.startOffset() != DeliveryState.NO_START) {
              found.put(key, entry.toResult(entry.epochs, List.of()));
            }
          });
      return Decision.reply(found);
    };
  }

  /// Returns the share partitions with records that await the dead-letter topic.
  public static Command<ShareStateMachine, List<SharePartitionKey>> withDeadRecords() {
    return (machine, _) ->
        Decision.reply(
            machine.entries.entrySet().stream()
                .filter(each -> each.getValue().state.hasDeadRecords())
                .map(Map.Entry::getKey)
                .toList());
  }
}
