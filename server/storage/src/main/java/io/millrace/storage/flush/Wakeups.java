package io.millrace.storage.flush;

import java.util.ArrayList;
import java.util.List;

/// Collects the tasks to wake until a batch of changes is complete. A task that was woken by the
/// first change would interrupt its waker, find only that change, and have to be woken again.
///
/// Used by one task, except for [#NOW].
public final class Wakeups {
  /// Wakes each task at once.
  public static final Wakeups NOW = new Wakeups();

  /// Waking twice does no harm, so only the latest entries are compared.
  private static final int COMPARED = 4;

  private final List<Runnable> pending = new ArrayList<>(COMPARED);

  /// Adds a wake-up, which must return quickly.
  public void add(Runnable wakeup) {
    if (this == NOW) {
      wakeup.run();
      return;
    }
    for (int i = Math.max(0, pending.size() - COMPARED); i < pending.size(); i++) {
      if (pending.get(i).equals(wakeup)) {
        return;
      }
    }
    pending.add(wakeup);
  }

  public void run() {
    for (int i = 0; i < pending.size(); i++) {
      pending.get(i).run();
    }
    pending.clear();
  }
}
