package io.millrace.console;

import io.millrace.client.Client;
import io.millrace.client.admin.QueueStatus;
import io.millrace.client.fetch.RecordStream;
import io.millrace.host.Deadline;
import io.millrace.ops.lag.LagSample;
import io.millrace.ops.lag.QueueLag;
import io.millrace.ops.lag.QueueReport;
import io.millrace.ops.queue.DeadLetterTopic;
import io.millrace.ops.queue.Redrive;
import io.millrace.ops.queue.RedriveOptions;
import io.millrace.ops.queue.RedriveTally;
import io.millrace.protocol.TopicPartition;
import io.millrace.schema.text.JsonLine;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Share groups: their lag, what holds them up, and their dead letters.
final class QueuePages {
  private QueuePages() {}

  /// Sends the total, the partitions and the findings. Sends nothing for another type of group.
  static void describe(Client client, String id, Lines lines) throws IOException {
    if (!client.admin().queues().exists(id)) {
      return;
    }
    QueueLag lag = QueueLag.of(client, id, LagSample.led(client));
    QueueReport report =
        new QueueReport(
            client.admin().groups().describe(id), lag.withoutKeys(maskedBlockers(client, lag)));
    lines.add(new JsonLine().put("total", report.lag().records()));
    for (JsonLine partition : report.json()) {
      lines.add(partition);
    }
    for (QueueReport.Finding finding : report.findings()) {
      lines.add(new JsonLine().put("what", finding.what()).put("cure", finding.cure()));
    }
  }

  /// Returns the partitions that are held up by a record whose key is masked, or may be. Only its
  /// headers tell whether a record is a dead letter from a masked topic.
  private static Set<TopicPartition> maskedBlockers(Client client, QueueLag lag) {
    Map<TopicPartition, Long> from = new TreeMap<>();
    Map<TopicPartition, Long> to = new TreeMap<>();
    lag.partitions()
        .forEach(
            (partition, each) -> {
              QueueStatus.Blocker blocker = each.status().blocker();
              if (blocker != null && blocker.key() != null) {
                from.put(partition, blocker.offset());
                to.put(partition, blocker.offset() + 1);
              }
            });
    Set<TopicPartition> masked = new TreeSet<>(from.keySet());
    Masks masks = new Masks(client);
    Deadline deadline = client.in(Duration.ofSeconds(2));
    try (RecordStream records = client.stream(from, to)) {
      for (var record = records.next(deadline); record != null; record = records.next(deadline)) {
        if (!masks.of(record).covers("key")) {
          masked.remove(new TopicPartition(record.topic(), record.partition()));
        }
      }
    }
    return masked;
  }

  /// Sends the dead-letter topic of a group, if it has one.
  static void deadLetterTopic(Client client, String id, Lines lines) throws IOException {
    Optional<String> topic = DeadLetterTopic.of(client, id);
    if (topic.isPresent()) {
      lines.add(new JsonLine().put("topic", topic.get()));
    }
  }

  /// Redrives the letters since the last redrive, and sends a line for each result.
  static void redrive(Client client, String id, boolean isDryRun, Lines lines)
      throws IOException, InterruptedException {
    RedriveTally tally = new RedriveTally();
    new Redrive(client, RedriveOptions.ofNew(id, isDryRun), tally).run();
    for (RedriveTally.Result result : tally.results()) {
      lines.add(
          new JsonLine()
              .put("result", result.label())
              .put("letters", tally.count(result))
              .put("first", tally.example(result))
              .put("meaning", result.meaning(isDryRun)));
    }
  }
}
