package io.millrace.coordinator.group.membership;

import io.millrace.coordinator.StateRecord;

/// A group while a command is decided: the records to write, and the group as they change it.
public interface GroupDraft<G extends Membership> {
  /// The group with the records that were written so far.
  G group();

  void write(StateRecord record);

  /// Allows the records that follow to be in another batch, which the log may lose.
  void cut();

  /// Changes soft state, such as timers, after the records are applied.
  void afterwards(Runnable change);
}
