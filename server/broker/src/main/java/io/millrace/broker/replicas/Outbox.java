package io.millrace.broker.replicas;

import io.millrace.host.Mailbox;
import io.millrace.host.Tasks;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Batches reports to the controller. A task sends all queued reports in one request, while more
/// accumulate.
final class Outbox<T> implements Closeable {
  private final Tasks tasks;
  private final Mailbox<T> waiting = new Mailbox<>();
  private Tasks.@Nullable Task task;

  /// Sends a batch, and returns once it has a response or gives up.
  interface Sender<T> {
    void send(List<T> batch) throws InterruptedException;
  }

  Outbox(Tasks tasks) {
    this.tasks = tasks;
  }

  void start(String name, Sender<T> sender) {
    task =
        tasks.startDedicated(
            name,
            () -> {
              for (List<T> batch = waiting.takeAll(); !batch.isEmpty(); batch = waiting.takeAll()) {
                sender.send(batch);
              }
            });
  }

  /// Queues a report; does nothing once the outbox is closed.
  void add(T item) {
    waiting.put(item);
  }

  /// Requeues a batch, ahead of the reports that were added since.
  void putBack(List<T> batch) {
    waiting.putFirst(batch);
  }

  @Override
  public void close() throws IOException {
    waiting.close();
    Tasks.Task running = task;
    if (running != null) {
      running.cancel();
      running.joinOnClose();
    }
  }
}
