package io.millrace.workloads;

import io.millrace.client.error.ClientException;
import io.millrace.host.Host;
import java.util.function.Supplier;

/// Calls into the client, and out of it.
public final class Calls {
  private Calls() {}

  /// Repeats a call until it does not time out.
  public static <T> T patiently(Supplier<T> call) {
    while (true) {
      try {
        return call.get();
      } catch (ClientException.TimedOut e) {
        // The limits of the run end a wait that is too long.
      }
    }
  }

  /// Runs a check inside the client. The client may catch a failure, so a new task throws it.
  public static void judge(Host host, Runnable check) {
    try {
      check.run();
    } catch (AssertionError | RuntimeException e) {
      host.tasks()
          .start(
              "check",
              () -> {
                throw e;
              });
    }
  }
}
