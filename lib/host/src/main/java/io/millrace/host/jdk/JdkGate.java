package io.millrace.host.jdk;

import io.millrace.host.Lane;
import java.util.concurrent.Semaphore;

/// Lets a limited number of threads work in a lane at a time.
final class JdkGate implements Lane {
  private final Semaphore places;
  private final boolean mayPlatformThreadsPass;
  private final Lane lane;

  JdkGate(int width, boolean mayPlatformThreadsPass, Lane lane) {
    this.mayPlatformThreadsPass = mayPlatformThreadsPass;
    this.lane = lane;
    places = new Semaphore(width, true);
  }

  @Override
  public <T, E extends Exception> T run(Work<T, E> work) throws E {
    if (mayPlatformThreadsPass && !Thread.currentThread().isVirtual()) {
      return work.run();
    }
    places.acquireUninterruptibly();
    try {
      return lane.run(work);
    } finally {
      places.release();
    }
  }
}
