package io.millrace.host.jdk;

import java.lang.management.ManagementFactory;
import java.lang.management.PlatformManagedObject;

/// Controls the number of carrier threads for the virtual threads of this process.
final class Carriers {
  private static final String SCHEDULER = "jdk.management.VirtualThreadSchedulerMXBean";

  /// The JDK allows 256 carriers by default.
  private static final int MAX_EXTRA = 128;

  /// The parallelism before the first change; 0 until then.
  private static int usual;

  private Carriers() {}

  /// Sets the number of carriers beyond the default. Uses reflection, because this module also runs
  /// on Java 21, where the scheduler cannot be changed and compensates by itself.
  static synchronized void setExtra(int count) {
    try {
      Class<? extends PlatformManagedObject> type =
          Class.forName(SCHEDULER).asSubclass(PlatformManagedObject.class);
      Object scheduler = ManagementFactory.getPlatformMXBean(type);
      if (usual == 0) {
        usual = (int) type.getMethod("getParallelism").invoke(scheduler);
      }
      type.getMethod("setParallelism", int.class)
          .invoke(scheduler, usual + Math.min(count, MAX_EXTRA));
    } catch (ReflectiveOperationException e) {
      System.getLogger(Carriers.class.getName())
          .log(System.Logger.Level.DEBUG, "The number of carrier threads cannot be changed", e);
    }
  }
}
