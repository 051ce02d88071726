package io.millrace.cli.topic;

import io.millrace.cli.client.ClientCommand;
import io.millrace.cli.client.Targets;
import io.millrace.client.Client;
import io.millrace.client.fetch.Offsets;
import io.millrace.ops.offset.Partitions;
import io.millrace.ops.offset.Position;
import io.millrace.protocol.TopicPartition;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace topic trim`
@Command(
    name = "trim",
    description = "Deletes the oldest records of a topic.",
    mixinStandardHelpOptions = true)
final class TopicTrim extends ClientCommand {
  @Parameters(paramLabel = "NAME")
  private String name = "";

  @ArgGroup(multiplicity = "1")
  private Extent extent = new Extent();

  @Option(names = "--yes", description = "Skips the confirmation.")
  private boolean isSure;

  /// The options that choose how much to delete.
  static final class Extent {
    @Option(
        names = "--before",
        paramLabel = "POSITION",
        description = "Deletes the records before: " + Position.HELP)
    private String before = "";

    @Option(names = "--all", description = "Deletes all records, and keeps the topic.")
    private boolean isAll;
  }

  @Override
  public int run(Client client, PrintWriter out) {
    Position position;
    try {
      position =
          extent.isAll
              ? new Position.End()
              : Position.parse(extent.before, Instant.now(), ZoneId.systemDefault());
    } catch (IllegalArgumentException e) {
      throw usageError("--before: " + e.getMessage());
    }
    List<TopicPartition> partitions = Partitions.of(client.describe(name));
    Offsets offsets = client.admin().offsets();
    Map<TopicPartition, Long> starts = offsets.start(partitions);
    Map<TopicPartition, Long> to = position.in(client, offsets, partitions);
    long records =
        to.entrySet().stream()
            .mapToLong(each -> each.getValue() - starts.getOrDefault(each.getKey(), 0L))
            .sum();
    String what = "delete %,d records of %s".formatted(records, name);
    if (!confirm(isSure, what, () -> Targets.topics(client, List.of(name)))) {
      return FAILED;
    }
    client.admin().topics().trim(to);
    out.printf("deleted %,d records%n", records);
    return OK;
  }
}
