package io.millrace.cli.client;

import io.millrace.cli.text.UserFiles;
import io.millrace.client.Client;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.fetch.Offsets;
import io.millrace.protocol.TopicPartition;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace group seek`
@Command(
    name = "seek",
    description = "Has a group go on from other offsets. It may have no members meanwhile.",
    mixinStandardHelpOptions = true)
final class GroupSeek extends ClientCommand {
  @Parameters(paramLabel = "GROUP")
  private String id = "";

  @ArgGroup(multiplicity = "1")
  private Target target = new Target();

  @Option(
      names = "--topics",
      split = ",",
      paramLabel = "TOPIC",
      description = "Only these. Default: those of which the group, or what is named, has offsets.")
  private List<String> topics = new ArrayList<>();

  @Option(names = "--yes", description = "Does not ask.")
  private boolean isSure;

  /// Where to.
  static final class Target {
    @Option(names = "--to", paramLabel = "POSITION", description = Position.HELP)
    @Nullable String position;

    @Option(
        names = "--by",
        paramLabel = "N",
        description = "So many offsets forward, or back with a minus sign.")
    @Nullable Long shift;

    @Option(names = "--to-group", paramLabel = "GROUP", description = "Where another group is.")
    @Nullable String group;

    @Option(
        names = "--to-file",
        paramLabel = "FILE",
        description = "What group export printed, or the CSV of kafka-consumer-groups --export.")
    @Nullable Path file;

    @Option(
        names = "--partition",
        paramLabel = "TOPIC-N=OFFSET",
        description = "Single partitions.")
    List<String> partitions = new ArrayList<>();

    /// Whether it names offsets, and not a place in whatever the group reads.
    boolean isNamed() {
      return position == null && shift == null;
    }
  }

  @Override
  int run(Client client, PrintWriter out) throws IOException {
    Map<TopicPartition, Long> now = client.admin().groups().offsets(id);
    Map<TopicPartition, Long> wanted;
    try {
      wanted = wanted(client, now);
    } catch (IllegalArgumentException e) {
      throw mistake(String.valueOf(e.getMessage()));
    }
    if (wanted.isEmpty()) {
      say(
          target.isNamed()
              ? "no offset is named" + (topics.isEmpty() ? "" : " for " + String.join(", ", topics))
              : "group '" + id + "' has no offsets; name its topics with --topics");
      return NOT_FOUND;
    }
    Rows rows = new Rows("topic", "partition", "now", "then");
    wanted.forEach(
        (partition, offset) ->
            rows.add(
                partition.topic(),
                partition.partition(),
                now.containsKey(partition) ? now.get(partition) : "-",
                offset));
    rows.print(out, Output.table);
    out.flush();
    if (!isConfirmed(isSure, "move the offsets of " + id + " like this")) {
      return MISTAKE;
    }
    client.admin().groups().seek(id, wanted);
    return OK;
  }

  private Map<TopicPartition, Long> wanted(Client client, Map<TopicPartition, Long> now)
      throws IOException {
    if (target.group != null) {
      return chosen(client, client.admin().groups().offsets(target.group));
    }
    if (target.file != null) {
      return chosen(client, read(target.file));
    }
    if (!target.partitions.isEmpty()) {
      return chosen(client, single());
    }
    Offsets offsets = client.admin().offsets();
    Set<TopicPartition> partitions = new TreeSet<>(now.keySet());
    if (!topics.isEmpty()) {
      partitions.clear();
      topics.forEach(topic -> partitions.addAll(Partitions.of(client.describe(topic))));
    }
    if (target.position != null) {
      return Position.parse(target.position, Instant.now(), ZoneId.systemDefault())
          .in(client, offsets, partitions);
    }
    long shift = target.shift == null ? 0 : target.shift;
    Map<TopicPartition, Long> starts = offsets.start(partitions);
    Map<TopicPartition, Long> moved = new TreeMap<>();
    offsets
        .end(partitions)
        .forEach(
            (partition, end) -> {
              long start = starts.getOrDefault(partition, 0L);
              long from = now.getOrDefault(partition, start);
              moved.put(partition, Math.clamp(from + shift, start, end));
            });
    return moved;
  }

  /// Offsets that were named, for the topics that are meant. What lies outside of a log becomes its
  /// start or its end: from elsewhere, consumers would go on wherever `auto.offset.reset` says.
  private Map<TopicPartition, Long> chosen(Client client, Map<TopicPartition, Long> named) {
    Map<TopicPartition, Long> chosen = new TreeMap<>(named);
    chosen.keySet().removeIf(each -> !topics.isEmpty() && !topics.contains(each.topic()));
    Map<String, TopicView> views = new TreeMap<>();
    for (TopicPartition each : chosen.keySet()) {
      var _ = views.computeIfAbsent(each.topic(), client::describe).named(each.partition());
    }
    Set<TopicPartition> led = new TreeSet<>(Partitions.led(views.values()));
    led.retainAll(chosen.keySet());
    Offsets offsets = client.admin().offsets();
    offsets.start(led).forEach((each, start) -> chosen.merge(each, start, Math::max));
    offsets.end(led).forEach((each, end) -> chosen.merge(each, end, Math::min));
    return chosen;
  }

  private Map<TopicPartition, Long> single() {
    Map<TopicPartition, Long> offsets = new TreeMap<>();
    Assignments.parse(target.partitions)
        .forEach(
            (name, offset) -> {
              int dash = name.lastIndexOf('-');
              try {
                offsets.put(
                    new TopicPartition(
                        name.substring(0, Math.max(0, dash)),
                        Integer.parseInt(name.substring(dash + 1))),
                    Long.parseLong(offset));
              } catch (NumberFormatException e) {
                throw new IllegalArgumentException(
                    "--partition: '" + name + "=" + offset + "' is not like orders-3=120", e);
              }
            });
    return offsets;
  }

  private Map<TopicPartition, Long> read(Path file) throws IOException {
    boolean isStandardInput = file.toString().equals("-");
    String name = isStandardInput ? "standard input" : file.toString();
    byte[] bytes = isStandardInput ? stdin().readAllBytes() : Files.readAllBytes(file);
    return OffsetsFile.parse(name, UserFiles.decode(name, bytes), id);
  }
}
