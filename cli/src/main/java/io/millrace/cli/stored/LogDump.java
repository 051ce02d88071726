package io.millrace.cli.stored;

import io.millrace.protocol.TopicPartition;
import io.millrace.schema.text.Printable;
import io.millrace.storage.offline.LogInspection;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace log dump`: the batches in a log directory, and their records.
@Command(
    name = "dump",
    description = "Prints the batches of a stopped broker, and their records. Changes nothing.",
    mixinStandardHelpOptions = true)
final class LogDump extends InspectionCommand {
  private static final int FAILED = 1;

  @Option(
      names = {"-p", "--partition"},
      paramLabel = "TOPIC-N",
      description = "Only this partition, such as orders-0. May be repeated. Default: all.")
  private List<String> names = new ArrayList<>();

  @Option(
      names = {"-r", "--records"},
      description = "Print the records too: time, key, value and headers.")
  private boolean withRecords;

  @Option(names = "--from", paramLabel = "OFFSET", description = "The first offset to print.")
  private long from;

  @Option(names = "--to", paramLabel = "OFFSET", description = "The last offset to print.")
  private long to = Long.MAX_VALUE - 1;

  LogDump() {
    super(FAILED);
  }

  @Override
  int run(StoppedDirectory stopped, LogInspection inspection, PrintWriter out) throws IOException {
    for (TopicPartition partition : wanted(stopped, inspection)) {
      BatchPrinter printer =
          output == Output.jsonl
              ? new BatchPrinter.Lines(out, partition, from, to, withRecords)
              : new BatchPrinter.Text(out, partition, from, to, withRecords);
      inspection.read(partition, from, to + 1, printer);
      if (out.checkError()) {
        return 0; // The reader of the output has closed it, as head does.
      }
    }
    return 0;
  }

  private Collection<TopicPartition> wanted(StoppedDirectory stopped, LogInspection inspection)
      throws IOException {
    if (stopped.partition().isPresent()) {
      return List.of(stopped.partition().get());
    }
    SortedSet<TopicPartition> there = inspection.partitions();
    if (names.isEmpty()) {
      return there;
    }
    TreeSet<TopicPartition> wanted = new TreeSet<>();
    for (String name : names) {
      TopicPartition partition =
          LogInspection.partitionOf(name)
              .orElseThrow(
                  () ->
                      new CommandLine.ParameterException(
                          commandLine(),
                          "--partition: '%s' is not a partition such as orders-0"
                              .formatted(Printable.text(name))));
      if (!there.contains(partition)) {
        throw new IOException("%s has no log of %s".formatted(stopped.logDirectory(), partition));
      }
      wanted.add(partition);
    }
    return wanted;
  }
}
