package io.millrace.cli.stored;

import io.millrace.metadata.export.KafkaVersion;
import io.millrace.protocol.ShellWord;
import io.millrace.schema.text.Printable;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;

/// The report of an export: a row for each topic, the omissions, and how to start Kafka.
final class ExportSummary {

  private final PrintWriter out;
  private final String row;

  ExportSummary(PrintWriter out, Collection<String> topics) {
    this.out = out;
    int width = topics.stream().mapToInt(String::length).max().orElse(0);
    this.row = "%-" + Math.max(width, "topic".length()) + "s %10s %9s  %s%n";
    out.printf(row, "topic", "partitions", "size", "end offsets");
  }

  void topic(String name, List<ExportPlan.Log> logs) {
    long size = logs.stream().mapToLong(log -> log.report().content().sizeInBytes()).sum();

    out.printf(
        row,
        Printable.text(name),
        logs.size(),
        VerifyTable.size(size),
        VerifyTable.offsets(logs.stream().map(ExportPlan.Log::endOffset).toList()));
    out.flush();
  }

  void list(String title, List<String> lines) {
    if (!lines.isEmpty()) {
      out.printf("%n%s:%n", title);
      lines.forEach(line -> out.println("  " + Printable.text(line)));
    }
  }

  void next(Path properties, KafkaVersion version) {
    out.printf(
        "%nThe settings of Millrace's server.properties are not in its directories. Add your listeners,%n"
            + "security and defaults for topics to the file below. Do not format the directory. Start Kafka%n"
            + "%s or newer, which reads all records at its first start:%n%n"
            + "  bin/kafka-server-start.sh %s%n",
        version, ShellWord.of(properties.toString()));
  }
}
