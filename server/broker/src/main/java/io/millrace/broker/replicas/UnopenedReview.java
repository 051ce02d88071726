package io.millrace.broker.replicas;

import io.millrace.host.Host;
import io.millrace.host.StopSignal;
import io.millrace.host.Tasks;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Periodically retries the replicas whose logs could not be opened. Every metadata change retries
/// them anyway, but a quiet cluster may have none for a long time.
public final class UnopenedReview implements Closeable {
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private final LocalPartitions partitions;
  private final Runnable announceAgain;
  private final Tasks tasks;
  private final StopSignal stop;
  private Tasks.@Nullable Task task;

  /// @param announceAgain calls the listeners with the newest image again
  public UnopenedReview(Host host, LocalPartitions partitions, Runnable announceAgain) {
    this.partitions = partitions;
    this.announceAgain = announceAgain;
    this.tasks = host.tasks();
    this.stop = new StopSignal(host.clock());
  }

  public void start() {
    task = tasks.start("unopened replicas", this::review);
  }

  private void review() throws InterruptedException {
    while (!stop.await(INTERVAL)) {
      if (partitions.hasUnopened()) {
        announceAgain.run();
      }
    }
  }

  @Override
  public void close() throws IOException {
    stop.give();
    Tasks.Task running = task;
    if (running != null) {
      running.joinOnClose();
    }
  }
}
