package io.millrace.simulator;

import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.concurrent.Executor;

/// Creates virtual threads with a custom scheduler, which the JDK supports internally but does not
/// expose.
final class SimulatedThreads {
  private static final Method NEW_VIRTUAL_THREAD = newVirtualThread();

  private SimulatedThreads() {}

  /// Creates an unstarted thread. Whenever it is runnable, `scheduler` receives its continuation.
  static Thread create(Executor scheduler, String name, Runnable body) {
    try {
      return (Thread) NEW_VIRTUAL_THREAD.invoke(null, scheduler, name, 0, body);
    } catch (IllegalAccessException | InvocationTargetException e) {
      throw new LinkageError("this JDK does not create virtual threads as JDK 25 does", e);
    }
  }

  private static Method newVirtualThread() {
    try {
      Method method =
          Class.forName("java.lang.ThreadBuilders")
              .getDeclaredMethod(
                  "newVirtualThread", Executor.class, String.class, int.class, Runnable.class);
      method.setAccessible(true);
      return method;
    } catch (InaccessibleObjectException e) {
      throw new IllegalStateException(
          "the simulator needs the JVM flag --add-opens java.base/java.lang=ALL-UNNAMED", e);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this JDK does not create virtual threads as JDK 25 does", e);
    }
  }
}
