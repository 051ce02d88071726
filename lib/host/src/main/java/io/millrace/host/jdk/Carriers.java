package io.millrace.host.jdk;

import java.lang.management.ManagementFactory;
import java.lang.management.PlatformManagedObject;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Controls the number of carrier threads for the virtual threads of this process.
final class Carriers {
  private static final String SCHEDULER = "jdk.management.VirtualThreadSchedulerMXBean";

  private static final String MAX_CARRIERS = "jdk.virtualThreadScheduler.maxPoolSize";

  /// The JDK allows 256 carriers by default.
  private static final int MAX_EXTRA = 128;

  private static final int MAX_SPARES = 12;

  /// The parallelism before the first change; 0 until then.
  private static int usual;

  private static int extra;

  private static final Semaphore ARRIVALS = new Semaphore(0);
  private static final Semaphore RELEASE = new Semaphore(0);

  /// A virtual thread keeps its carrier while it waits for the initialization of a class.
  private static final class Pin {
    static {
      RELEASE.acquireUninterruptibly();
    }

    static void pass() {}
  }

  private Carriers() {}

  private static int spares() {
    return Math.min(MAX_SPARES, ThreadLimit.OF_PROCESS / 8);
  }

  /// Under a tight limit, keeps the JDK from adding a carrier for every virtual thread that waits
  /// for a disk. It has an effect only before the first virtual thread.
  static void limit() {
    if (ThreadLimit.isTight() && System.getProperty(MAX_CARRIERS) == null) {
      int most = Runtime.getRuntime().availableProcessors() + spares();
      System.setProperty(MAX_CARRIERS, Integer.toString(most));
    }
  }

  /// Starts all carriers now, and spares for the JDK to use during an fsync. If it cannot create
  /// one later, its scheduler may lose a task. They stay as long as a virtual thread runs twice a
  /// minute.
  static synchronized void reserve() throws InterruptedException {
    int spares = spares();
    int before = extra;
    setExtra(before + spares);
    int count = usual + spares;
    try {
      for (int i = 0; i < count; i++) {
        Thread.startVirtualThread(Carriers::holdCarrier);
      }
      ARRIVALS.tryAcquire(count, 2, TimeUnit.SECONDS);
    } catch (OutOfMemoryError e) {
      System.getLogger(Carriers.class.getName())
          .log(System.Logger.Level.WARNING, "The system gives too few threads: " + e.getMessage());
    } finally {
      RELEASE.release();
      setExtra(before);
    }
  }

  private static void holdCarrier() {
    ARRIVALS.release();
    Pin.pass();
  }

  /// Sets the number of carriers beyond the default. Uses reflection, because this module also runs
  /// on Java 21, where the scheduler cannot be changed and compensates by itself.
  static synchronized void setExtra(int count) {
    extra = count;
    try {
      Class<? extends PlatformManagedObject> type =
          Class.forName(SCHEDULER).asSubclass(PlatformManagedObject.class);
      Object scheduler = ManagementFactory.getPlatformMXBean(type);
      if (usual == 0) {
        usual = (int) type.getMethod("getParallelism").invoke(scheduler);
      }
      type.getMethod("setParallelism", int.class)
          .invoke(
              scheduler,
              Math.min(
                  usual + Math.min(count, MAX_EXTRA),
                  Integer.getInteger(MAX_CARRIERS, Integer.MAX_VALUE)));
    } catch (ReflectiveOperationException e) {
      System.getLogger(Carriers.class.getName())
          .log(System.Logger.Level.DEBUG, "The number of carrier threads cannot be changed", e);
    }
  }
}
