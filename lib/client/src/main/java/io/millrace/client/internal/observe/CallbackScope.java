package io.millrace.client.internal.observe;

/// Marks client threads while they run an application callback. These threads process
/// acknowledgements, so a callback that made a blocking client call would deadlock.
public final class CallbackScope {
  private static final ThreadLocal<Boolean> IS_INSIDE = new ThreadLocal<>();

  private CallbackScope() {}

  public static void run(Runnable callbacks) {
    if (isInside()) {
      callbacks.run();
      return;
    }
    boolean wasInterrupted = Thread.currentThread().isInterrupted();
    IS_INSIDE.set(true);
    try {
      callbacks.run();
    } finally {
      IS_INSIDE.remove();
      if (!wasInterrupted && Thread.currentThread().isInterrupted()) {
        TaskInterrupts.clearUnlessCancelled();
      }
    }
  }

  public static boolean isInside() {
    return IS_INSIDE.get() != null;
  }

  /// Rejects a blocking call that would deadlock.
  ///
  /// @param call the blocking operation, such as `send`
  /// @throws IllegalStateException inside a callback
  public static void checkMayWait(String call) {
    if (isInside()) {
      throw new IllegalStateException(
          call
              + " would block the client thread that runs this callback, which would cause a"
              + " deadlock. Use sendAsync, or move the work to another thread with thenRunAsync");
    }
  }
}
