package io.millrace.client.cluster;

import io.millrace.client.error.ClientException;
import io.millrace.client.internal.observe.Events;
import io.millrace.client.internal.observe.Failures;
import io.millrace.client.internal.observe.TaskInterrupts;
import io.millrace.client.observe.ClientEvent;
import io.millrace.host.Tasks;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Starts a client's tasks. The tasks handle network errors and exceptions from application code
/// themselves. Any other exception would permanently leave records or partitions without a task, so
/// it stops the client: all pending and later calls fail with it.
public final class Supervisor implements Tasks {
  private final Tasks tasks;
  private final Events events;
  private final List<Consumer<ClientException>> owners = new CopyOnWriteArrayList<>();
  private final AtomicReference<@Nullable ClientException> failure = new AtomicReference<>();

  Supervisor(Tasks tasks, Events events) {
    this.tasks = tasks;
    this.events = events;
  }

  @Override
  public Task start(String name, Body body) {
    TaskInterrupts interrupts = new TaskInterrupts();
    return interrupts.track(tasks.start(name, supervised(name, body, interrupts)));
  }

  @Override
  public Task startDedicated(String name, Body body) {
    TaskInterrupts interrupts = new TaskInterrupts();
    return interrupts.track(tasks.startDedicated(name, supervised(name, body, interrupts)));
  }

  private Body supervised(String name, Body body, TaskInterrupts interrupts) {
    return () -> {
      try {
        interrupts.run(body);
      } catch (IOException | InterruptedException e) {
        if (!interrupts.isCancelled()) {
          stopClient(name, e);
        }
        throw e;
      } catch (RuntimeException | Error e) {
        stopClient(name, e);
        throw e;
      }
    };
  }

  private void stopClient(String task, Throwable cause) {
    String text =
        "it has stopped, because its task '" + task + "' failed: " + Failures.describe(cause);
    ClientException reason = new ClientException.Closed("the client: " + text, cause);
    if (failure.compareAndSet(null, reason)) {
      events.report(ClientEvent.Kind.CLIENT_FAILED, "the client", text, cause);
      owners.forEach(owner -> owner.accept(reason));
    }
  }

  /// Returns why the client has stopped, or null if it has not.
  public @Nullable ClientException failure() {
    return failure.get();
  }

  /// Notifies `owner` when the client stops, or at once if it already has. May notify it twice.
  public void onFailure(Consumer<ClientException> owner) {
    owners.add(owner);
    ClientException reason = failure.get();
    if (reason != null) {
      owner.accept(reason);
    }
  }

  /// Removes a listener registered with [#onFailure].
  public void ignore(Consumer<ClientException> owner) {
    owners.remove(owner);
  }
}
