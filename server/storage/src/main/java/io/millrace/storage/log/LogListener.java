package io.millrace.storage.log;

import io.millrace.storage.flush.Wakeups;

/// Is notified of changes of a log. Its methods must return quickly.
@FunctionalInterface
public interface LogListener {
  LogListener NONE = _ -> {};

  /// The flushed offset has advanced. Called by the task that has flushed, without the log's lock.
  void onFlushed(Wakeups wakeups);

  /// The log start offset has changed. Called under the log's lock.
  default void onNewStart() {}
}
