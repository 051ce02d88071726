package io.millrace.cli.record;

import io.millrace.cli.client.ClientCommand;
import io.millrace.client.Client;
import io.millrace.client.QueueConsumption;
import io.millrace.client.Subscription;
import io.millrace.client.admin.QueueStatus;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.record.Format;
import io.millrace.client.record.StoredRecord;
import io.millrace.ops.offset.Partitions;
import io.millrace.protocol.TopicPartition;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Implements `consume --queue`: prints the records of a share group, and accepts each once it is
/// written out.
final class QueueReader {
  private static final Duration POLL = Duration.ofMillis(100);

  /// How long Ctrl-C waits for a reader of the output that has stopped reading.
  private static final Duration LAST_CHANCE = Duration.ofSeconds(5);

  private final ClientCommand command;
  private final Client client;
  private final String group;
  private final Selection selection;
  private final CompletableFuture<Subscription> started = new CompletableFuture<>();

  /// Opens when enough is printed, or printing has failed.
  private final CountDownLatch over = new CountDownLatch(1);

  private final AtomicLong printed = new AtomicLong();
  private volatile @Nullable Exception failure;
  private volatile boolean isPrinting;

  QueueReader(ClientCommand command, Client client, String group, Selection selection) {
    this.command = command;
    this.client = client;
    this.group = group;
    this.selection = selection;
  }

  /// @param sink has written a record out when it returns
  void run(Collection<TopicView> topics, RecordSink sink) throws Exception {
    selection.checkCount();
    QueueConsumption<byte[], byte[]> consumption =
        client
            .queue(
                group,
                topics.stream()
                    .map(topic -> client.topic(topic.name(), Format.bytes(), Format.bytes()))
                    .toList())
            .limit(selection.count)
            .handOver(ChronoUnit.FOREVER.getDuration());
    List<TopicPartition> partitions =
        topics.stream().flatMap(topic -> Partitions.of(topic).stream()).toList();
    QueueStart start = QueueStart.of(command, client, group);
    start.prepare(partitions, selection.start());
    QueueEnd end =
        new QueueEnd(
            start.offsets().start(partitions),
            start.offsets().end(partitions),
            start.resetsTo("earliest"));
    Subscription subscription = consumption.start(record -> print(record, sink, end));
    started.complete(subscription);
    // Ctrl-C must send the last acknowledgements, or printed records would be delivered again.
    Runtime.getRuntime().addShutdownHook(new Thread(() -> leave(subscription), "leave the group"));
    boolean isAtEnd;
    try (subscription) {
      isAtEnd = selection.count > 0 && await(subscription, end);
    }
    Exception reason = failure == null ? subscription.failure() : failure;
    if (reason != null) {
      throw reason;
    }
    if (isAtEnd) {
      tellOfWaiting(partitions);
    }
  }

  private static void leave(Subscription subscription) {
    try {
      Thread.ofVirtual().start(subscription::close).join(LAST_CHANCE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void print(StoredRecord<byte[], byte[]> record, RecordSink sink, QueueEnd end)
      throws Exception {
    if (failure != null) {
      throw new IllegalStateException("an earlier record could not be printed");
    }
    isPrinting = true;
    try {
      sink.accept(record);
    } catch (IOException | RuntimeException e) {
      failure = e;
      // At once, or the released record would come again until its deliveries are used up.
      started.join().close();
      over.countDown();
      throw e;
    } finally {
      end.note(record);
      isPrinting = false;
    }
    if (printed.incrementAndGet() >= selection.count) {
      over.countDown();
    }
  }

  /// Returns whether the command ends because no more records are to be had.
  private boolean await(Subscription subscription, QueueEnd end) throws InterruptedException {
    while (!over.await(POLL.toMillis(), TimeUnit.MILLISECONDS) && subscription.failure() == null) {
      if (selection.follows) {
        continue;
      }
      if (isPrinting || subscription.partitions().isEmpty()) {
        end.noteActivity();
      }
      if (end.isReached(client.admin().queues().status(group))) {
        return true;
      }
    }
    return false;
  }

  private void tellOfWaiting(List<TopicPartition> partitions) {
    Map<TopicPartition, QueueStatus> statuses = client.admin().queues().status(group);
    long waiting =
        partitions.stream()
            .map(statuses::get)
            .filter(Objects::nonNull)
            .map(QueueStatus::counts)
            .filter(Objects::nonNull)
            .mapToLong(
                counts -> counts.scheduled() + counts.waitingForRetry() + counts.waitingForKey())
            .sum();
    if (waiting > 0) {
      command.say(
          "%,d more record%s for a delivery time, a retry or a key; -f waits too"
              .formatted(waiting, waiting == 1 ? " waits" : "s wait"));
    }
  }
}
