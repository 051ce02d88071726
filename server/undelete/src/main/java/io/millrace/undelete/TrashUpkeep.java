package io.millrace.undelete;

import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.host.Host;
import io.millrace.host.Periodic;
import io.millrace.listeners.metrics.Exposition;
import io.millrace.listeners.metrics.MetricSource;
import io.millrace.listeners.settings.BrokerSettings;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DeletedTopic;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.ImageListener;
import io.millrace.metadata.Topics;
import io.millrace.metadata.Trash;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.AlterTrashRequest;
import io.millrace.storage.directory.LogDirectories;
import io.millrace.storage.directory.LogDirectory;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the controller to drop deleted topics when their time is over, or when a disk of this
/// broker is short of space. Its task starts with the first deleted topic.
public final class TrashUpkeep implements ImageListener, MetricSource, Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(TrashUpkeep.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final Host host;
  private final BrokerSettings settings;
  private final ClusterMetadata metadata;
  private final LogDirectories directories;
  private final TrashChannel controller;
  private final Runnable finishTransactions;
  private final Periodic task;
  private final AtomicLong evictions = new AtomicLong();
  private volatile boolean mayExpire;

  /// @param finishTransactions ends what is still open in undeleted topics
  public TrashUpkeep(
      Host host,
      BrokerSettings settings,
      ClusterMetadata metadata,
      LogDirectories directories,
      TrashChannel controller,
      Runnable finishTransactions) {
    this.host = host;
    this.settings = settings;
    this.metadata = metadata;
    this.directories = directories;
    this.controller = controller;
    this.finishTransactions = finishTransactions;
    this.task = new Periodic(host, "trash");
  }

  @Override
  public void onImage(ImageDelta delta) {
    if (!task.isStarted() && !delta.after().topics().trash().isEmpty()) {
      task.start(INTERVAL, this::runRound);
    }
  }

  /// Called once this broker knows that the metadata are no backup. Evictions do not wait for that,
  /// because its registration may need their space.
  void allowExpiry() {
    mayExpire = true;
  }

  private void runRound() throws InterruptedException {
    ClusterImage image = metadata.committed();
    finishTransactions.run();
    if (directories.all().stream().anyMatch(LogDirectory::isRetentionSuspended)) {
      return; // The metadata is from a backup, and a topic may have been undeleted since.
    }
    Duration retention = settings.effective(image).get(BrokerKeys.DELETED_TOPIC_RETENTION_MS);
    if (mayExpire && !Trash.expired(image, retention, host.clock().wallMs()).isEmpty()) {
      Outcome outcome = controller.send(AlterTrashRequest.builder().action(TrashChannel.EXPIRE));
      if (!outcome.isDone()) {
        LOG.info("Expired topics cannot be purged yet: {}", outcome.message());
      }
    }
    for (LogDirectory directory : directories.online()) {
      try {
        if (!directory.state().hangs()) {
          makeRoom(directory);
        }
      } catch (IOException e) {
        LOG.warn("Cannot measure the deleted topics in {}: {}", directory.path(), e.toString());
      }
    }
  }

  /// Evicts the oldest topics that have data in a directory, until its disk will have enough space.
  private void makeRoom(LogDirectory directory) throws IOException, InterruptedException {
    Map<Uuid, Long> sizes = directory.deletedLogs().measure();
    long missing = directory.deletedLogs().missingBytes();
    if (missing <= 0) {
      return;
    }
    Topics topics = metadata.committed().topics();
    for (Map.Entry<Uuid, Long> each : sizes.entrySet()) {
      missing -= topics.isKept(each.getKey()) ? 0 : each.getValue(); // about to be removed
    }
    for (DeletedTopic topic : topics.trash().oldestFirst()) {
      long bytes = sizes.getOrDefault(topic.id(), 0L);
      if (missing > 0 && bytes > 0) {
        Outcome outcome =
            controller.send(
                AlterTrashRequest.builder().action(TrashChannel.EVICT).topicId(topic.id()));
        if (!outcome.isDone()) {
          LOG.warn("Deleted topic '{}' cannot be purged yet: {}", topic.name(), outcome.message());
          return;
        }
        LOG.warn(
            "Deleted topic '{}' ({}) was purged early, because {} is short of space",
            topic.name(),
            topic.id(),
            directory.path());
        evictions.incrementAndGet();
        missing -= bytes;
      }
    }
  }

  @Override
  public void writeTo(Exposition page) throws IOException {
    page.gauge("millrace_deleted_topics", "Deleted topics of the cluster that can be undeleted.");
    page.sample(metadata.committed().topics().trash().topics().size());
    page.gauge("millrace_deleted_topics_bytes", "Size of their logs on this broker.");
    page.sample(directories.online().stream().mapToLong(each -> each.deletedLogs().bytes()).sum());
    page.counter(
        "millrace_deleted_topics_evicted_total",
        "Deleted topics that were purged early, because this broker was short of space.");
    page.sample(evictions.get());
  }

  @Override
  public void close() throws IOException {
    task.close();
  }
}
