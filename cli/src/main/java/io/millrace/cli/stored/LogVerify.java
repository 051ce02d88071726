package io.millrace.cli.stored;

import io.millrace.cli.text.ProgressLine;
import io.millrace.cli.text.Terminal;
import io.millrace.metadata.log.LocalMetadataLog;
import io.millrace.protocol.TopicPartition;
import io.millrace.storage.offline.LogInspection;
import io.millrace.storage.offline.LogReport;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.SortedSet;
import java.util.TreeSet;
import picocli.CommandLine.Command;

/// `millrace log verify`: reports the content of a log directory and any damage.
@Command(
    name = "verify",
    description = {
      "Reads all logs of a stopped broker, of Millrace or Apache Kafka, and reports their contents, any damage, and how a start would handle it. Changes nothing.",
      "Exit code: 0 if all is well, 1 if something is damaged, 2 if that could not be found out."
    },
    mixinStandardHelpOptions = true)
public final class LogVerify extends InspectionCommand {
  private static final int DAMAGED = 1;

  /// The exit code for wrong usage or an unreadable directory.
  public static final int UNKNOWN = 2;

  LogVerify() {
    super(UNKNOWN);
  }

  @Override
  int run(StoppedDirectory stopped, LogInspection inspection, PrintWriter out) throws IOException {
    SortedSet<TopicPartition> partitions =
        stopped.partition().map(LogVerify::only).orElse(inspection.partitions());
    VerifyReport report =
        output == Output.jsonl ? new VerifyLines(out) : new VerifyTable(out, partitions);
    boolean isDamaged = !inspection.state().problems().isEmpty();
    report.directory(stopped.logDirectory(), inspection.state());
    PrintWriter terminal = Terminal.hasErrors() ? commandLine().getErr() : null;
    int number = 0;
    for (TopicPartition partition : partitions) {
      out.flush();
      String step =
          "verifying log %,d of %,d: %s".formatted(++number, partitions.size(), partition);
      isDamaged |=
          examine(stopped, inspection, partition, report, new ProgressLine(terminal, () -> step));
    }
    report.end();
    out.flush();
    return isDamaged ? DAMAGED : 0;
  }

  private static SortedSet<TopicPartition> only(TopicPartition partition) {
    TreeSet<TopicPartition> only = new TreeSet<>();
    only.add(partition);
    return only;
  }

  /// Returns whether the partition is damaged. Erases `progress` before it prints.
  private static boolean examine(
      StoppedDirectory stopped,
      LogInspection inspection,
      TopicPartition partition,
      VerifyReport report,
      ProgressLine progress) {
    try {
      if (partition.equals(LocalMetadataLog.PARTITION)) {
        MetadataCheck check;
        try (progress) {
          check = MetadataCheck.of(inspection, stopped.logDirectory());
        }
        report.metadata(partition, check);
        return !check.problem().isEmpty();
      }
      LogReport log;
      try (progress) {
        log = inspection.examine(partition);
      }
      return report.partition(log);
    } catch (IOException e) {
      // The disk cannot read a part of it. The other logs may be fine.
      report.unreadable(partition, reason(e));
      return true;
    }
  }
}
