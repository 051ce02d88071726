package io.millrace.coordinator.group.context;

import io.millrace.metadata.config.Config;

/// The current settings for groups: dynamic settings may change at any time.
public interface GroupSettings {
  /// The settings of the broker: `group.*`, `offsets.*`.
  Config broker();

  /// The settings of one group, which users change with ConfigCommand; the defaults are the
  /// broker's.
  Config group(String groupId);

  /// The largest computation that a command runs inline, in steps: 100,000 take a few milliseconds.
  /// A larger one gets a task of its own ([io.millrace.coordinator.Computations]). Other groups
  /// need not wait for it then, but its own members get the result only with a later heartbeat.
  default long maxCommandSteps() {
    return 100_000;
  }
}
