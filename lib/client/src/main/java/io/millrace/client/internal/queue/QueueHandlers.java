package io.millrace.client.internal.queue;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.internal.observe.Failures;
import io.millrace.client.internal.work.CallMonitor;
import io.millrace.client.observe.ClientEvent;
import io.millrace.client.record.StoredRecord;
import io.millrace.host.Clock;
import java.util.List;
import java.util.Objects;

/// Calls the application's handler for the records that the [Dispatcher] starts, and turns its
/// result into an acknowledgement.
public final class QueueHandlers {
  /// Decodes and handles a record.
  public interface Handler {
    void handle(StoredRecord<byte[], byte[]> record) throws Exception;
  }

  private final Cluster cluster;
  private final QueueSettings settings;
  private final Dispatcher dispatcher;
  private final Handler handler;
  private final CallMonitor monitor;

  QueueHandlers(Cluster cluster, QueueSettings settings, Dispatcher dispatcher, Handler handler) {
    this.cluster = cluster;
    this.settings = settings;
    this.dispatcher = dispatcher;
    this.handler = handler;
    this.monitor = new CallMonitor(cluster.observation(), settings.groupId());
  }

  CallMonitor monitor() {
    return monitor;
  }

  /// Starts a thread for each waiting record, as far as the concurrency allows.
  void startWaiting() {
    for (Dispatcher.Job job : dispatcher.startJobs()) {
      cluster.host().tasks().start("queue handler", () -> work(job));
    }
  }

  private void work(Dispatcher.Job first) {
    Clock clock = cluster.host().clock();
    for (Dispatcher.Job job = first; job != null; ) {
      long begin = clock.nanos();
      AcknowledgeType outcome =
          call(Objects.requireNonNull(job.held().record), job.deliveryCount());
      job = dispatcher.finish(job, outcome, clock.nanos() - begin);
    }
  }

  private AcknowledgeType call(StoredRecord<byte[], byte[]> record, int deliveryCount) {
    Throwable failure = monitor.call(List.of(record), deliveryCount, () -> handler.handle(record));
    if (failure == null) {
      return AcknowledgeType.ACCEPT;
    }
    boolean rejects = isFinal(failure);
    String text =
        "delivery %d of offset %d failed with %s. %s"
            .formatted(
                deliveryCount,
                record.offset(),
                Failures.describe(failure),
                rejects
                    ? "It is rejected"
                    : "It is released, and the group's delivery limit applies");
    cluster
        .observation()
        .events()
        .report(ClientEvent.Kind.HANDLER_FAILED, monitor.subject(record), text, failure);
    return rejects ? AcknowledgeType.REJECT : AcknowledgeType.RELEASE;
  }

  private boolean isFinal(Throwable failure) {
    try {
      return settings.isFinal().test(failure);
    } catch (Throwable e) {
      cluster
          .observation()
          .events()
          .report(
              ClientEvent.Kind.CALLBACK_FAILED,
              settings.subject(),
              "rejectIf threw " + Failures.describe(e),
              e);
      return false;
    }
  }
}
