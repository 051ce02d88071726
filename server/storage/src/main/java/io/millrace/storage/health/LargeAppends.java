package io.millrace.storage.health;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Bounds the large batches of producers that can get stuck in a directory whose disk hangs. They
/// hold request memory, which the producers of other disks need. The others wait here, in order,
/// and are refused once the hang is known.
public final class LargeAppends {
  /// A smaller request fits into the connection's own buffer.
  public static final int MIN_BYTES = 8 << 10;

  private static final int WIDTH = 16;

  private final DirectoryHealth health;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  @GuardedBy("lock")
  private int running;

  @GuardedBy("lock")
  private int waiting;

  LargeAppends(DirectoryHealth health) {
    this.health = health;
  }

  /// Waits for a place, which [#end] releases.
  public void begin() throws LogDirectoryHangsException {
    lock.lock();
    try {
      if (running == WIDTH || waiting > 0) {
        awaitPlace();
      }
      running++;
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void awaitPlace() throws LogDirectoryHangsException {
    waiting++;
    try {
      health.throwIfHanging();
      do {
        changed.awaitUninterruptibly();
        health.throwIfHanging();
      } while (running == WIDTH);
    } finally {
      waiting--;
      if (running + 1 < WIDTH) {
        changed.signal(); // There is a place for the next one too.
      }
    }
  }

  public void end() {
    lock.lock();
    try {
      running--;
      changed.signal();
    } finally {
      lock.unlock();
    }
  }

  void noteHang() {
    lock.lock();
    try {
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
