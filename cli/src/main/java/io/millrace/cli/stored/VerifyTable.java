package io.millrace.cli.stored;

import io.millrace.protocol.TopicPartition;
import io.millrace.schema.text.Printable;
import io.millrace.storage.offline.LogInspection;
import io.millrace.storage.offline.LogReport;
import io.millrace.storage.recovery.Defect;
import io.millrace.storage.recovery.RecoveryCase;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// Prints a table with a row for each partition, followed by the problems found.
public final class VerifyTable implements VerifyReport {
  private static final int MAX_OFFSETS = 8;
  private static final int LONGEST_NAME = 60;

  private final PrintWriter out;
  private final String row;
  private final List<String> notes = new ArrayList<>();
  private int partitions;
  private int damaged;
  private long records;
  private int notListed;

  VerifyTable(PrintWriter out, Collection<TopicPartition> partitions) {
    this.out = out;
    int width =
        partitions.stream()
            .mapToInt(partition -> Printable.text(partition.toString()).length())
            .max()
            .orElse(0);
    this.row =
        "%-"
            + Math.clamp(width, "partition".length(), LONGEST_NAME)
            + "s %12s %12s %8s %12s %9s  %-20s %-20s %6s  %s%n";
  }

  @Override
  public void directory(Path path, LogInspection.State state) {
    String owner = state.isKafkas() ? "Apache Kafka" : "Millrace";
    if (state.nodeId() >= 0) {
      owner += ", node " + state.nodeId() + " of cluster " + state.clusterId();
    }
    out.println(Printable.text(path.toString()) + ": " + Printable.text(owner));
    if (state.hasJournal()) {
      out.println(
          "The broker was not shut down cleanly. Its journal holds records that the next start writes"
              + " to the segments. They are counted here.");
    }
    state.problems().forEach(problem -> out.println("DAMAGED: " + Printable.text(problem)));
    out.println();
    out.printf(
        row, "partition", "start", "end", "segments", "records", "size", "from", "to", "epoch", "");
  }

  @Override
  public boolean partition(LogReport log) {
    LogReport.Content content = log.content();
    String state = log.isDamaged() ? "DAMAGED" : "ok";
    if (isEmptyAndInternal(log)) {
      partitions++;
      notListed++;
      return false;
    }
    add(
        log.partition(),
        log.isDamaged(),
        content.records(),
        log.startOffset(),
        log.endOffset(),
        content.segments(),
        content.records(),
        size(content.sizeInBytes()),
        time(content.firstTimestamp()),
        time(content.lastTimestamp()),
        log.epochs().isEmpty() ? "-" : log.epochs().lastKey(),
        state);
    String found = RecoveryCase.textOf(log.cases());
    if (!log.defects().isEmpty() || !found.isEmpty()) {
      notes.add(Printable.text(log.partition().toString()) + (log.isDamaged() ? ": DAMAGED" : ""));
      log.defects().forEach(defect -> notes.add("  " + sentence(defect)));
      if (!found.isEmpty()) {
        notes.add(
            "  The next start will say: it %s; offsets %d to %d"
                .formatted(found, log.startOffset(), log.endOffset()));
      }
    }
    return log.isDamaged();
  }

  /// The offsets topic has 50 partitions, most of them empty.
  private static boolean isEmptyAndInternal(LogReport log) {
    return log.partition().topic().startsWith("__")
        && log.endOffset() == 0
        && !log.isDamaged()
        && log.defects().isEmpty();
  }

  private void add(TopicPartition partition, boolean isDamaged, long count, Object... columns) {
    partitions++;
    damaged += isDamaged ? 1 : 0;
    records += count;
    Object[] all = new Object[columns.length + 1];
    all[0] = Printable.text(partition.toString());
    System.arraycopy(columns, 0, all, 1, columns.length);
    out.printf(row, all);
  }

  private static String sentence(Defect defect) {
    String place =
        defect.file().isEmpty() ? "" : " (%s, byte %d)".formatted(defect.file(), defect.position());
    String offsets = offsets(defect);
    return switch (defect.effect()) {
      case CUT_OFF ->
          "An unfinished write%s is cut off by the next start. Nothing acknowledged is lost."
              .formatted(place);
      case SET_ASIDE ->
          "%s cannot be read%s. The next start sets the file aside as .quarantined, and continues with its readable part."
              .formatted(offsets, place);
      case NOT_NOTICED ->
          "%s cannot be read%s. A start does not notice, and consumers that fetch them get an error."
              .formatted(offsets, place);
      case MISSING -> "%s are missing%s.".formatted(offsets, place);
      case OLD_FORMAT ->
          "%s are in a format from before Kafka 0.11, which Millrace does not read%s."
              .formatted(offsets, place);
    };
  }

  private static String offsets(Defect defect) {
    if (defect.toOffset() < 0) {
      return "Offsets from " + defect.fromOffset() + " on";
    }
    if (defect.toOffset() <= defect.fromOffset()) {
      return "Bytes before offset " + defect.toOffset();
    }
    return defect.toOffset() == defect.fromOffset() + 1
        ? "The batch at offset " + defect.fromOffset()
        : "Offsets " + defect.fromOffset() + " to " + (defect.toOffset() - 1);
  }

  public static String size(long bytes) {
    if (bytes < 1000) {
      return bytes + " B";
    }
    double value = bytes;
    int unit = -1;
    while (value >= 999.95) {
      value /= 1000;
      unit++;
    }
    return String.format(Locale.ROOT, "%.1f %sB", value, "kMGTPE".charAt(unit));
  }

  private static String time(long ms) {
    return ms < 0 ? "-" : Instant.ofEpochMilli(ms).truncatedTo(ChronoUnit.SECONDS).toString();
  }

  @Override
  public void metadata(TopicPartition partition, MetadataCheck log) {
    boolean isDamaged = !log.problem().isEmpty();
    String state = isDamaged ? "DAMAGED" : "ok";
    add(partition, isDamaged, 0, "-", log.endOffset(), "-", "-", "-", "-", "-", "-", state);
    if (isDamaged) {
      notes.add(partition + ": DAMAGED");
      notes.add("  The node does not start: " + Printable.text(log.problem()));
    }
  }

  @Override
  public void unreadable(TopicPartition partition, String why) {
    add(partition, true, 0, "-", "-", "-", "-", "-", "-", "-", "-", "DAMAGED");
    notes.add(Printable.text(partition.toString()) + ": DAMAGED");
    notes.add("  Its files cannot be read: " + Printable.text(why));
  }

  @Override
  public void end() {
    if (!notes.isEmpty()) {
      out.println();
      notes.forEach(out::println);
    }
    if (notListed > 0) {
      out.printf("%nNot listed: %d empty partitions of internal topics%n", notListed);
    }
    out.printf(
        "%n%d partitions, %d records, %s%n",
        partitions, records, damaged == 0 ? "no partition is damaged" : damaged + " DAMAGED");
  }

  /// The first of a topic's end offsets, for one cell of a table.
  static String offsets(List<Long> all) {
    return all.stream()
        .limit(MAX_OFFSETS)
        .map(String::valueOf)
        .collect(Collectors.joining(" ", "", all.size() > MAX_OFFSETS ? " ..." : ""));
  }
}
