package io.millrace.broker.replicas;

import io.millrace.host.Host;
import io.millrace.host.Periodic;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;

/// Periodically retries the replicas whose logs could not be opened. Every metadata change retries
/// them anyway, but a quiet cluster may have none for a long time.
public final class UnopenedReview implements Closeable {
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private final LocalPartitions partitions;
  private final Runnable announceAgain;
  private final Periodic task;

  /// @param announceAgain calls the listeners with the newest image again
  public UnopenedReview(Host host, LocalPartitions partitions, Runnable announceAgain) {
    this.partitions = partitions;
    this.announceAgain = announceAgain;
    this.task = new Periodic(host, "unopened replicas");
  }

  public void start() {
    task.start(INTERVAL, this::review);
  }

  private void review() {
    if (partitions.hasWorkToRetry()) {
      announceAgain.run();
    }
  }

  @Override
  public void close() throws IOException {
    task.close();
  }
}
