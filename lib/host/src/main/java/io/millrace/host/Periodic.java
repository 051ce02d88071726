package io.millrace.host;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A task that pauses and runs a round of work, again and again until it is stopped. A round is
/// never interrupted. It is started at most once.
public final class Periodic implements Closeable {
  private final Tasks tasks;
  private final String name;
  private final StopSignal stop;
  private volatile Tasks.@Nullable Task task;

  public Periodic(Host host, String name) {
    this.tasks = host.tasks();
    this.name = name;
    this.stop = new StopSignal(host.clock());
  }

  /// Starts the task. The first round comes after one pause.
  public void start(Duration pause, Tasks.Body round) {
    task = tasks.start(name, () -> repeat(pause, round));
  }

  /// Like [#start], on a platform thread ([Tasks#startDedicated]).
  public void startDedicated(Duration pause, Tasks.Body round) {
    task = tasks.startDedicated(name, () -> repeat(pause, round));
  }

  public boolean isStarted() {
    return task != null;
  }

  private void repeat(Duration pause, Tasks.Body round) throws IOException, InterruptedException {
    while (!stop.await(pause)) {
      round.run();
    }
  }

  /// Lets no further round begin, and does not wait. A round may call this.
  public void stop() {
    stop.give();
  }

  /// Stops the task, and waits for a round that is under way.
  @Override
  public void close() throws IOException {
    stop();
    Tasks.Task running = task;
    if (running != null) {
      running.joinOnClose();
    }
  }
}
