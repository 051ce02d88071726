package io.millrace.storage.file;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// Counts pending disk calls, by the tick of [io.millrace.storage.directory.DirectoryWatch] in
/// which they began. So a call reads no clock, and a pause of the whole process makes no call look
/// old.
public final class PendingCalls {
  /// A task may count its call a moment after the tick has ended.
  private static final int GRACE_TICKS = 4;

  /// The calls that began in one tick.
  static final class Tick {
    private final AtomicInteger pending = new AtomicInteger();
    private int age;

    void end() {
      pending.decrementAndGet();
    }
  }

  private volatile Tick current = new Tick();

  /// Oldest first. Used only by the monitoring task.
  private final List<Tick> earlier = new ArrayList<>();

  /// Counts a call until [Tick#end].
  Tick begin() {
    Tick tick = current;
    tick.pending.incrementAndGet();
    return tick;
  }

  public void tick() {
    earlier.forEach(each -> each.age++);
    earlier.removeIf(each -> each.age > GRACE_TICKS && each.pending.get() == 0);
    earlier.add(current);
    current = new Tick();
  }

  /// The age of the oldest pending call, in whole ticks.
  public int oldestAge() {
    for (Tick each : earlier) {
      if (each.pending.get() > 0) {
        return each.age;
      }
    }
    return 0;
  }

  /// The number of calls that have been pending for a whole tick or longer.
  public int slowCount() {
    int count = 0;
    for (Tick each : earlier) {
      count += each.age > 0 ? each.pending.get() : 0;
    }
    return count;
  }
}
