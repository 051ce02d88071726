package io.millrace.chaos.workload;

import io.millrace.chaos.cluster.ChaosSettings;
import io.millrace.chaos.workload.ClusterView.NoAnswer;
import io.millrace.checker.Report;
import io.millrace.checker.queue.Place;
import io.millrace.checker.queue.QueueChecker;
import io.millrace.checker.queue.QueueRules.Order;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/// A topic that two share groups consume with Kafka's clients: one as in Kafka, the other in the
/// order of keys and with a backoff. Both have dead-letter topics, and [QueueChecker] judges them.
public final class Queues {
  static final String TOPIC = "queue";

  /// Fewer than a group has members, so that members compete for records.
  private static final int PARTITIONS = 2;

  private static final int MEMBERS = 3;
  private static final long BACKOFF_MS = 200;
  private static final Duration DRAIN_LIMIT = Duration.ofMinutes(2);
  private static final Duration READ_LIMIT = Duration.ofMinutes(5);

  private final Session session;
  private final ClusterView view;
  private final List<QueueGroup> groups;
  private final Workload producers;
  private final Workload members;
  private final Session ofMembers;

  /// @param skew how far the clock of a node may jump
  public Queues(Session session, ClusterView view, Duration skew) {
    this.session = session;
    this.view = view;
    // A backoff that a fast clock has stored would outlast the run.
    this.groups =
        List.of(
            QueueGroup.of("queue-plain", Order.NONE, 0, skew.toMillis()),
            QueueGroup.of(
                "queue-keyed", Order.KEY, skew.isZero() ? BACKOFF_MS : 0, skew.toMillis()));
    this.producers = new Workload(session, false);
    this.ofMembers = session.withOwnEnd();
    this.members = new Workload(ofMembers, false);
  }

  /// Creates the topics, and starts the clients. The producer stops with the session.
  public void start(ChaosSettings settings, SplittableRandom random)
      throws NoAnswer, InterruptedException {
    for (QueueGroup group : groups) {
      view.createTopic(
          group.deadLetterTopic(),
          PARTITIONS,
          Map.of("errors.deadletterqueue.group.enable", "true"),
          settings);
      view.configureGroup(group.name(), group.settings());
    }
    // Last, so that a node that knows the topic also knows the settings of the groups.
    view.createTopic(TOPIC, PARTITIONS, Map.of(), settings);
    producers.start(
        "write-queue",
        new QueueProducer(
            session, groups, Math.clamp(settings.rate() / 3, 1, 200), random.split()));
    for (QueueGroup group : groups) {
      for (int i = 1; i <= MEMBERS; i++) {
        members.start(group.name() + "-" + i, new QueueWorker(ofMembers, group, random.split()));
      }
    }
  }

  /// Lets the groups finish, reads their topics, and adds any anomalies to the recording. Returns a
  /// summary for each group.
  public List<String> finish() throws InterruptedException {
    producers.stop();
    awaitFinished();
    members.stop();
    List<String> summaries = new ArrayList<>();
    try {
      List<ConsumerRecord<byte[], byte[]>> log = read(TOPIC);
      for (QueueGroup group : groups) {
        log.forEach(
            record ->
                group
                    .history()
                    .stored(
                        new Place(record.partition(), record.offset()),
                        QueueGroup.message(record)));
        read(group.deadLetterTopic())
            .forEach(
                record ->
                    group.history().deadLetter(QueueGroup.message(record), record.timestamp()));
        summaries.add(group.name() + ": " + group.history().summary());
        Report report = QueueChecker.check(group.history());
        if (!report.isClean()) {
          session.recording().anomaly(group.name(), report.toString());
        }
      }
    } catch (KafkaException e) {
      session.recording().anomaly("unseen", "the queues cannot be read: " + e);
    }
    return summaries;
  }

  private static List<TopicPartition> partitionsOf(String topic) {
    return IntStream.range(0, PARTITIONS)
        .mapToObj(index -> new TopicPartition(topic, index))
        .toList();
  }

  private void awaitFinished() throws InterruptedException {
    long deadlineNs = System.nanoTime() + DRAIN_LIMIT.toNanos();
    for (QueueGroup group : groups) {
      for (TopicPartition partition : partitionsOf(TOPIC)) {
        long lag = view.shareLag(group.name(), partition);
        while (lag != 0 && System.nanoTime() < deadlineNs) {
          Thread.sleep(200);
          lag = view.shareLag(group.name(), partition);
        }
        group.history().finalLag(partition.partition(), lag);
      }
    }
  }

  private List<ConsumerRecord<byte[], byte[]>> read(String topic) {
    long deadlineNs = System.nanoTime() + READ_LIMIT.toNanos();
    List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
    KafkaConsumer<byte[], byte[]> consumer =
        session.clients().consumer(Optional.empty(), false, Map.of("fetch.max.wait.ms", 10));
    try {
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitionsOf(topic));
      consumer.assign(ends.keySet());
      ends.keySet().forEach(partition -> consumer.seek(partition, 0));
      while (ends.entrySet().stream()
          .anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
        if (System.nanoTime() > deadlineNs) {
          throw new TimeoutException(
              "%s is not read to %s within %s".formatted(topic, ends, READ_LIMIT));
        }
        consumer.poll(Duration.ofMillis(200)).forEach(records::add);
      }
      return records;
    } finally {
      Closing.close(consumer, false);
    }
  }
}
