package io.millrace.cli.group;

import io.millrace.cli.client.ClientCommand;
import io.millrace.client.admin.QueueStatus;
import io.millrace.ops.lag.QueueReport;
import io.millrace.schema.text.Printable;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Prints the lag of a share group for people.
final class QueueTable {
  /// Stands for a number that the cluster has not reported.
  private static final String UNKNOWN = "-";

  private QueueTable() {}

  static void print(QueueReport report, PrintWriter out) {
    String group = report.group().id();
    ClientCommand.Rows rows =
        new ClientCommand.Rows(
            "group",
            "partition",
            "start",
            "lag",
            "seconds",
            "unread",
            "ready",
            "held",
            "on key",
            "on retry",
            "scheduled",
            "dead");
    report
        .lag()
        .partitions()
        .forEach(
            (partition, lag) -> {
              List<Object> cells =
                  new ArrayList<>(
                      List.of(
                          group,
                          partition.toString(),
                          known(lag.status().startOffset()),
                          known(lag.records()),
                          lag.seconds()));
              cells.addAll(counts(lag.status().counts()));
              rows.add(cells.toArray());
            });
    rows.print(out, ClientCommand.Output.table);
    out.printf(
        "%s has a lag of %,d records and %,d s%n",
        Printable.text(group), report.lag().records(), report.lag().seconds());
    for (QueueReport.Finding finding : report.findings()) {
      out.println(
          "  "
              + Printable.message(
                  finding.what() + (finding.cure().isEmpty() ? "" : "; " + finding.cure())));
    }
  }

  private static Object known(long number) {
    return number < 0 ? UNKNOWN : number;
  }

  private static List<Object> counts(QueueStatus.@Nullable Counts counts) {
    return counts == null
        ? Collections.nCopies(7, UNKNOWN)
        : List.of(
            counts.unread(),
            counts.ready(),
            counts.acquired(),
            counts.waitingForKey(),
            counts.waitingForRetry(),
            counts.scheduled(),
            counts.waitingForDeadLetterTopic());
  }
}
