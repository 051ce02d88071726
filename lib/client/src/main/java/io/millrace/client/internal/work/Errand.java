package io.millrace.client.internal.work;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.StopSignal;
import io.millrace.host.Tasks;

/// Work on its own task, so that its caller can stop waiting for it.
public final class Errand {
  private final StopSignal ended;
  private final Tasks.Task task;

  public Errand(Host host, String name, Tasks.Body body) {
    StopSignal signal = new StopSignal(host.clock());
    this.ended = signal;
    this.task =
        host.tasks()
            .start(
                name,
                () -> {
                  try {
                    body.run();
                  } finally {
                    signal.give();
                  }
                });
  }

  /// Returns whether the work has ended by the deadline. Ignores interrupts, because an interrupted
  /// application must still close its subscriptions.
  @CanIgnoreReturnValue
  public boolean await(Deadline deadline) {
    boolean isInterrupted = false;
    try {
      while (true) {
        try {
          return ended.await(deadline);
        } catch (InterruptedException e) {
          isInterrupted = true;
        }
      }
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  void cancel() {
    task.cancel();
  }
}
