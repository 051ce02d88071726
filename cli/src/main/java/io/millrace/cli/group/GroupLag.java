package io.millrace.cli.group;

import io.millrace.cli.client.Amounts;
import io.millrace.cli.client.ClientCommand;
import io.millrace.client.Client;
import io.millrace.coordinator.lag.LagVerdict;
import io.millrace.coordinator.lag.Speed;
import io.millrace.ops.lag.LagReport;
import io.millrace.ops.lag.LagSample;
import io.millrace.ops.lag.QueueLag;
import io.millrace.ops.lag.QueueReport;
import io.millrace.protocol.TopicPartition;
import io.millrace.schema.text.Printable;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace group lag`
@Command(
    name = "lag",
    description =
        "Shows the lag of groups, its cause, and the remedy. For a queue, it names the key or record that holds it up.",
    mixinStandardHelpOptions = true)
public final class GroupLag extends ClientCommand {
  @Parameters(arity = "0..*", paramLabel = "GROUP", description = "Default: all that lag.")
  private List<String> ids = new ArrayList<>();

  @Option(
      names = "--watch",
      paramLabel = "SECONDS",
      converter = Amounts.Seconds.class,
      description = "Repeats at this interval, until Ctrl-C.")
  private int watch;

  @Option(
      names = "--max-seconds",
      paramLabel = "N",
      description = "For alerts: exit code 1 if a group lags by more seconds than this.")
  private long maxSeconds = Long.MAX_VALUE;

  @Option(names = "-o", paramLabel = "FORMAT", description = "${COMPLETION-CANDIDATES}")
  private Output output = Output.table;

  @Override
  public int run(Client client, PrintWriter out) throws InterruptedException {
    while (true) {
      boolean isLate = report(client, out);
      out.flush();
      if (watch == 0) {
        return isLate ? FAILED : OK;
      }
      Thread.sleep(Duration.ofSeconds(watch));
    }
  }

  /// Returns whether the lag of a group exceeds the limit.
  private boolean report(Client client, PrintWriter out) throws InterruptedException {
    List<String> groups = new ArrayList<>();
    List<String> queues = new ArrayList<>();
    if (ids.isEmpty()) {
      client
          .admin()
          .groups()
          .list()
          .forEach(group -> (QueueLag.isQueue(group.type()) ? queues : groups).add(group.id()));
    }
    ids.forEach(id -> (client.admin().queues().exists(id) ? queues : groups).add(id));
    Map<String, LagSample> samples = new LinkedHashMap<>();
    Set<TopicPartition> led = LagSample.led(client);
    boolean isLate = false;
    for (String id : groups) {
      LagSample sample = LagSample.of(client, id, led);
      if (sample.records() > 0 || !ids.isEmpty()) {
        samples.put(id, sample);
      }
      // An alert must not fall silent because a partition is lost.
      isLate |= maxSeconds != Long.MAX_VALUE && !sample.leaderless().isEmpty();
      for (TopicPartition partition : sample.leaderless()) {
        say(
            "%s has no leader, so the lag of %s there is unknown"
                .formatted(partition, Printable.text(id)));
      }
    }
    // JSON has the rows of all groups in one array.
    Rows all = rows();
    for (Map.Entry<String, LagSample> group : samples.entrySet()) {
      LagReport report = LagReport.of(client, group.getKey(), group.getValue(), _ -> true);
      if (output == Output.table) {
        print(report, out);
      } else {
        add(report, all);
      }
      isLate |= report.now().seconds() > maxSeconds;
    }
    List<String> objects = new ArrayList<>(all.objects());
    for (String id : queues) {
      QueueLag lag = QueueLag.of(client, id, led);
      if (lag.isNotable() || !ids.isEmpty()) {
        QueueReport report = new QueueReport(client.admin().groups().describe(id), lag);
        if (output == Output.table) {
          QueueTable.print(report, out);
        }
        report.json().forEach(line -> objects.add(line.toString()));
      }
      isLate |=
          lag.seconds() > maxSeconds || (maxSeconds != Long.MAX_VALUE && !lag.unknown().isEmpty());
    }
    if (output == Output.yaml && watch != 0) {
      // Each report is a separate YAML document.
      out.println("---");
    }
    if (output != Output.table) {
      Rows.printObjects(objects, out, output);
    }
    return isLate;
  }

  private static Rows rows() {
    return new Rows("group", "partition", "behind", "seconds", "in/s", "out/s", "member")
        .heading("behind", "lag");
  }

  private static void add(LagReport report, Rows rows) {
    LagSample now = report.now();
    now.partitions()
        .forEach(
            (partition, waiting) -> {
              Speed speed = now.since(report.earlier(), partition);
              rows.add(
                  report.group().id(),
                  partition.toString(),
                  waiting.records(),
                  (long) waiting.seconds().orElse(0),
                  Math.round(speed.in()),
                  Math.round(speed.out()),
                  LagReport.memberOf(report.group(), partition).orElse("-"));
            });
  }

  private static void print(LagReport report, PrintWriter out) {
    Rows rows = rows();
    add(report, rows);
    rows.print(out, Output.table);
    LagSample now = report.now();
    LagVerdict verdict = report.verdict();
    out.printf(
        "%s has a lag of %,d records and %,d s: %s%n",
        Printable.text(report.group().id()),
        now.records(),
        now.seconds(),
        Printable.text(verdict.what()));
    if (!verdict.cure().isEmpty()) {
      out.println("  " + Printable.message(verdict.cure()));
    }
  }
}
