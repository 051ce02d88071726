package io.millrace.cli.topic;

import io.millrace.cli.client.ClientCommand;
import io.millrace.cli.client.Glob;
import io.millrace.client.Client;
import io.millrace.client.admin.DeletedTopic;
import io.millrace.client.cluster.TopicView;
import io.millrace.ops.cluster.ClusterActivity;
import io.millrace.ops.cluster.Inventory;
import io.millrace.ops.offset.Partitions;
import io.millrace.protocol.TopicPartition;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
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

  @Option(names = "--ignore-case", description = "Matches the pattern in any case.")
  private boolean ignoresCase;

  @Option(names = "--internal", description = "Includes internal topics.")
  private boolean isInternal;

  @Option(
      names = "--sizes",
      description =
          "Adds record counts, the size of all replicas, and that of tiered topics in the object store.")
  private boolean hasSizes;

  @Option(
      names = "--deleted",
      description = "Lists the deleted topics that can be undeleted instead.")
  private boolean isDeleted;

  @Option(names = "-o", paramLabel = "FORMAT", description = "${COMPLETION-CANDIDATES}")
  private Output output = Output.table;

  @Override
  public int run(Client client, PrintWriter out) throws IOException {
    Glob names = new Glob(pattern, ignoresCase);
    if (isDeleted) {
      return listDeleted(client, names, out);
    }
    List<TopicView> topics =
        client.admin().topics().list().stream()
            .filter(topic -> (isInternal || !topic.isInternal()) && names.matches(topic.name()))
            .toList();
    Map<String, Long> tiered = hasSizes ? storeBytes(client, topics) : Map.of();
    List<String> columns = new ArrayList<>(List.of("topic", "partitions", "replicas"));
    if (hasSizes) {
      columns.addAll(
          tiered.isEmpty() ? List.of("records", "bytes") : List.of("records", "bytes", "store"));
    }
    Rows rows = new Rows(columns.toArray(String[]::new));
    Map<TopicPartition, Long> sizes = hasSizes ? client.admin().topics().sizes() : Map.of();
    Map<TopicPartition, Long> records = hasSizes ? Partitions.records(client, topics) : Map.of();
    for (TopicView topic : topics) {
      Object[] cells = {
        topic.name(),
        topic.partitions().size(),
        topic.partition(0).replicas().size(),
        Partitions.sum(topic, records),
        Partitions.bytes(topic, sizes),
        tiered.getOrDefault(topic.name(), 0L)
      };
      rows.add(Arrays.copyOf(cells, columns.size()));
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

  /// Returns the sizes in the object store of those topics that are tiered.
  private static Map<String, Long> storeBytes(Client client, List<TopicView> topics)
      throws IOException {
    ClusterActivity activity = ClusterActivity.of(Inventory.of(client, topics));
    return topics.stream()
        .map(TopicView::name)
        .filter(name -> activity.storeBytes(name) > 0)
        .collect(Collectors.toMap(name -> name, activity::storeBytes));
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
