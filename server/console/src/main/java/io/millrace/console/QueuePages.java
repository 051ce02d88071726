package io.millrace.console;

import io.millrace.client.Client;
import io.millrace.ops.lag.LagSample;
import io.millrace.ops.lag.QueueLag;
import io.millrace.ops.lag.QueueReport;
import io.millrace.ops.queue.DeadLetterTopic;
import io.millrace.ops.queue.Redrive;
import io.millrace.ops.queue.RedriveOptions;
import io.millrace.ops.queue.RedriveTally;
import io.millrace.schema.text.JsonLine;
import java.io.IOException;
import java.util.Optional;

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
            client.admin().groups().describe(id), lag.withoutKeys(new Masks(client)::hidesKeys));
    lines.add(new JsonLine().put("total", report.lag().records()));
    for (JsonLine partition : report.json()) {
      lines.add(partition);
    }
    for (QueueReport.Finding finding : report.findings()) {
      lines.add(new JsonLine().put("what", finding.what()).put("cure", finding.cure()));
    }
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
