package io.millrace.cli.stored;

import io.millrace.metadata.Topic;
import io.millrace.schema.text.Printable;
import io.millrace.storage.offline.ImportedLog;
import io.millrace.storage.recovery.RecoveryCase;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// The report of an import: a row for each topic, and a list of omissions.
final class ImportSummary {

  private final PrintWriter out;
  private final String row;
  private final List<String> damaged = new ArrayList<>();
  private int topics;
  private long records;
  private long sizeInBytes;
  private long linkedBytes;

  ImportSummary(PrintWriter out, Collection<Topic> topics) {
    this.out = out;
    int width =
        topics.stream().mapToInt(topic -> Printable.text(topic.name()).length()).max().orElse(0);
    this.row = "%-" + Math.max(width, "topic".length()) + "s %10s %12s %9s  %s%n";
    out.printf(row, "topic", "partitions", "records", "size", "end offsets");
  }

  /// Prints a topic. Throws `IOException` if some readable records were not imported.
  void topic(String name, List<ImportedLog> logs) throws IOException {
    for (ImportedLog log : logs) {
      if (log.wasDamaged()) {
        damaged.add(log.partition() + " " + RecoveryCase.textOf(log.cases()));
      }
      if (!log.isComplete() && !log.wasDamaged()) {
        throw new IOException(
            "%s has %d records up to offset %d in Kafka's files, but %d up to %d have arrived. The import is not finished. This is a bug; please report it"
                .formatted(
                    log.partition(),
                    log.found().records(),
                    log.foundEnd(),
                    log.records(),
                    log.endOffset()));
      }
    }
    long count = logs.stream().mapToLong(ImportedLog::records).sum();
    long size = logs.stream().mapToLong(log -> log.found().sizeInBytes()).sum();
    topics++;
    records += count;
    sizeInBytes += size;
    linkedBytes += logs.stream().mapToLong(ImportedLog::linkedBytes).sum();

    out.printf(
        row,
        Printable.text(name),
        logs.size(),
        count,
        VerifyTable.size(size),
        VerifyTable.offsets(logs.stream().map(ImportedLog::endOffset).toList()));
    out.flush();
  }

  boolean isDamaged() {
    return !damaged.isEmpty();
  }

  void end(List<String> leftOut) {
    out.printf(
        "%n%d topics, %d records. Checked: as many as in Kafka's files, with the same end offsets.%n",
        topics, records);
    out.printf(
        "%s of %s are shared with Kafka's directory (hard links), the rest was copied.%n",
        VerifyTable.size(linkedBytes), VerifyTable.size(sizeInBytes));
    if (!damaged.isEmpty()) {
      out.printf("%nDAMAGED in Kafka's directory:%n");
      damaged.forEach(line -> out.println("  " + Printable.text(line)));
    }
    if (!leftOut.isEmpty()) {
      out.printf("%nLeft out, since this version cannot use it:%n");
      leftOut.forEach(line -> out.println("  " + Printable.text(line)));
    }
  }
}
