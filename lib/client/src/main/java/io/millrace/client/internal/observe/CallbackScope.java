package io.millrace.client.internal.observe;

/// Marks the threads of the client while they run a program's callback. The client needs them for
/// acknowledgements, so a callback that waited for the client would wait for itself.
public final class CallbackScope {
  private static final ThreadLocal<Boolean> IS_INSIDE = new ThreadLocal<>();

  private CallbackScope() {}

  public static void run(Runnable callbacks) {
    if (isInside()) {
      callbacks.run();
      return;
    }
    IS_INSIDE.set(true);
    try {
      callbacks.run();
    } finally {
      IS_INSIDE.remove();
    }
  }

  public static boolean isInside() {
    return IS_INSIDE.get() != null;
  }

  /// Refuses a call that would wait for its own thread.
  ///
  /// @param call what would wait, such as `send`
  /// @throws IllegalStateException inside a callback
  public static void checkMayWait(String call) {
    if (isInside()) {
      throw new IllegalStateException(
          call
              + " would block the thread of the client that runs this callback, and that it waits"
              + " for. Use sendAsync, or pass the work to another thread, as with thenRunAsync");
    }
  }
}
