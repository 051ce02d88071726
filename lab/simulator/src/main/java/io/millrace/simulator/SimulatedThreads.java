package io.millrace.simulator;

import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.concurrent.Executor;

/// Creates virtual threads with a custom scheduler, which the JDK supports internally but does not
/// expose.
final class SimulatedThreads {
  private static final Method NEW_VIRTUAL_THREAD = newVirtualThread();
  private static final Field STATE = field("state");
  private static final Field UNBLOCKED = field("UNBLOCKED");

  private SimulatedThreads() {}

  /// Creates an unstarted thread. Whenever it is runnable, `scheduler` receives its continuation.
  static Thread create(Executor scheduler, String name, Runnable body) {
    try {
      return (Thread) NEW_VIRTUAL_THREAD.invoke(null, scheduler, name, 0, body);
    } catch (IllegalAccessException | InvocationTargetException e) {
      throw new LinkageError("this JDK does not create virtual threads as JDK 25 does", e);
    }
  }

  /// Whether a runnable thread has waited for a monitor. [Thread#getState] does not tell that from
  /// a yield.
  static boolean isUnblocked(Thread thread) {
    try {
      return STATE.getInt(thread) == UNBLOCKED.getInt(null);
    } catch (IllegalAccessException e) {
      throw new LinkageError("this JDK does not block virtual threads as JDK 25 does", e);
    }
  }

  private static Field field(String name) {
    try {
      Field field = Class.forName("java.lang.VirtualThread").getDeclaredField(name);
      field.setAccessible(true);
      return field;
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this JDK does not block virtual threads as JDK 25 does", e);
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
