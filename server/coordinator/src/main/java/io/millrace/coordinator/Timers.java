package io.millrace.coordinator;

import java.time.Duration;

/// The timers of a machine, which are soft state. A timer has a name, and setting it again replaces
/// it.
///
/// Postponing a timer costs one field write, so a session timer can be reset on every heartbeat.
public interface Timers<M extends Machine> {
  /// Schedules `command` to be decided after `delay`.
  <A> void set(String name, Duration delay, Command<M, A> command);

  /// Cancels the timer with this name, if there is one.
  void cancel(String name);
}
