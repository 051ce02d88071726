package io.millrace.client.cluster;

import io.millrace.client.error.ClientException;
import io.millrace.client.internal.observe.Events;
import io.millrace.client.observe.ClientEvent;
import io.millrace.host.Tasks;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Starts the tasks of a client. The tasks handle the exceptions of the program's code and of the
/// network themselves. Any other one would leave records or partitions without a task for good, so
/// it stops the client: everything that waits or comes later gets the reason.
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
    return tasks.start(name, supervised(name, body));
  }

  @Override
  public Task startDedicated(String name, Body body) {
    return tasks.startDedicated(name, supervised(name, body));
  }

  private Body supervised(String name, Body body) {
    return () -> {
      try {
        body.run();
      } catch (RuntimeException | Error e) {
        stopClient(name, e);
        throw e;
      }
    };
  }

  private void stopClient(String task, Throwable cause) {
    String text = "it has stopped, because its task '" + task + "' failed: " + cause;
    ClientException reason = new ClientException.Closed("the client: " + text, cause);
    if (failure.compareAndSet(null, reason)) {
      events.report(ClientEvent.Kind.CLIENT_FAILED, "the client", text, cause);
      owners.forEach(owner -> owner.accept(reason));
    }
  }

  /// Why the client has stopped; null if it has not.
  public @Nullable ClientException failure() {
    return failure.get();
  }

  /// Tells `owner` if the client stops, or has stopped. It may be told twice.
  public void onFailure(Consumer<ClientException> owner) {
    owners.add(owner);
    ClientException reason = failure.get();
    if (reason != null) {
      owner.accept(reason);
    }
  }

  /// Ends [#onFailure].
  public void ignore(Consumer<ClientException> owner) {
    owners.remove(owner);
  }
}
