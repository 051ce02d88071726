package io.millrace.cli.topic;

import io.millrace.cli.client.ClientCommand;
import io.millrace.cli.client.Glob;
import io.millrace.client.Client;
import io.millrace.client.admin.DeletedTopic;
import io.millrace.client.cluster.TopicView;
import io.millrace.ops.offset.Partitions;
import io.millrace.protocol.TopicPartition;
import java.io.PrintWriter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace topic list`
@Command(
    name = "list",
    aliases = "ls",
    description = "Lists topics.",
    mixinStandardHelpOptions = true)
public final class TopicList extends ClientCommand {
  static final String UNKNOWN_SIZES =
      "a size of -1 is unknown: sizes need DESCRIBE on the cluster, and a running replica";

  @Parameters(
      arity = "0..1",
      paramLabel = "PATTERN",
      description = "Only topics that match; * is a wildcard.")
  private String pattern = "*";

  @Option(names = "--internal", description = "Includes internal topics.")
  private boolean isInternal;

  @Option(names = "--sizes", description = "Adds record counts, and the size of all replicas.")
  private boolean hasSizes;

  @Option(
      names = "--deleted",
      description = "Lists the deleted topics that can be undeleted instead.")
  private boolean isDeleted;

  @Option(names = "-o", paramLabel = "FORMAT", description = "${COMPLETION-CANDIDATES}")
  private Output output = Output.table;

  @Override
  public int run(Client client, PrintWriter out) {
    Glob names = new Glob(pattern);
    if (isDeleted) {
      return listDeleted(client, names, out);
    }
    List<TopicView> topics =
        client.admin().topics().list().stream()
            .filter(topic -> (isInternal || !topic.isInternal()) && names.matches(topic.name()))
            .toList();
    Rows rows =
        hasSizes
            ? new Rows("topic", "partitions", "replicas", "records", "bytes")
            : new Rows("topic", "partitions", "replicas");
    Map<TopicPartition, Long> sizes = hasSizes ? client.admin().topics().sizes() : Map.of();
    Map<TopicPartition, Long> records = hasSizes ? Partitions.records(client, topics) : Map.of();
    for (TopicView topic : topics) {
      int partitions = topic.partitions().size();
      int replicas = topic.partition(0).replicas().size();
      if (hasSizes) {
        rows.add(
            topic.name(),
            partitions,
            replicas,
            Partitions.sum(topic, records),
            Partitions.bytes(topic, sizes));
      } else {
        rows.add(topic.name(), partitions, replicas);
      }
    }
    rows.print(out, output);
    if (hasSizes && topics.stream().anyMatch(topic -> Partitions.bytes(topic, sizes) < 0)) {
      say(UNKNOWN_SIZES);
    }
    long offline =
        topics.stream().mapToLong(topic -> topic.partitions().size()).sum() - records.size();
    if (hasSizes && offline > 0) {
      say("the records of " + offline + " partitions without a leader are not counted");
    }
    return OK;
  }

  private int listDeleted(Client client, Glob names, PrintWriter out) {
    if (hasSizes) {
      throw usageError("--sizes is not available with --deleted");
    }
    Rows rows = new Rows("topic", "id", "partitions", "deleted", "expires");
    for (DeletedTopic topic : client.admin().topics().listDeleted()) {
      if (names.matches(topic.name())) {
        rows.add(
            topic.name(),
            topic.id(),
            topic.partitions(),
            topic.deletedAt().truncatedTo(ChronoUnit.SECONDS),
            topic.expiresAt().truncatedTo(ChronoUnit.SECONDS));
      }
    }
    rows.print(out, output);
    return OK;
  }
}
