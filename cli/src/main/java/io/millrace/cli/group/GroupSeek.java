package io.millrace.cli.group;

import io.millrace.cli.client.ClientCommand;
import io.millrace.cli.client.KeyValues;
import io.millrace.cli.client.Targets;
import io.millrace.cli.text.UserFiles;
import io.millrace.client.Client;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.fetch.Offsets;
import io.millrace.ops.offset.GroupPosition;
import io.millrace.ops.offset.Partitions;
import io.millrace.ops.offset.Position;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace group seek`
@Command(
    name = "seek",
    description = "Resets the offsets of a group, which must have no members.",
    mixinStandardHelpOptions = true)
public final class GroupSeek extends ClientCommand {
  @Parameters(paramLabel = "GROUP")
  private String id = "";

  @ArgGroup(multiplicity = "1")
  private Target target = new Target();

  @Option(
      names = "--topics",
      split = ",",
      paramLabel = "TOPIC",
      description =
          "Only these topics. Default: all with offsets in the group, or in the given source.")
  private List<String> topics = new ArrayList<>();

  @Option(
      names = "--queue",
      description = "Creates a share group, not a consumer group, if the group does not exist yet.")
  private boolean isQueue;

  @Option(names = "--yes", description = "Skips the confirmation.")
  private boolean isSure;

  /// The options that choose the new offsets.
  static final class Target {
    @Option(names = "--to", paramLabel = "POSITION", description = Position.HELP)
    @Nullable String position;

    @Option(
        names = "--by",
        paramLabel = "N",
        description = "Shifts the offsets by this number; negative to go back.")
    @Nullable Long shift;

    @Option(
        names = "--to-group",
        paramLabel = "GROUP",
        description = "The committed offsets of another group.")
    @Nullable String group;

    @Option(
        names = "--to-file",
        paramLabel = "FILE",
        description = "The output of group export, or the CSV of kafka-consumer-groups --export.")
    @Nullable Path file;

    @Option(
        names = "--partition",
        paramLabel = "TOPIC-N=OFFSET",
        description = "Single partitions.")
    List<String> partitions = new ArrayList<>();

    /// Whether it names explicit offsets, rather than a position in all partitions of the group.
    boolean isNamed() {
      return position == null && shift == null;
    }
  }

  @Override
  public int run(Client client, PrintWriter out) throws IOException {
    GroupPosition group =
        isQueue
            ? new GroupPosition(client.admin(), id, true)
            : GroupPosition.of(client.admin(), id);
    Map<TopicPartition, Long> now = group.offsets();
    Map<TopicPartition, Long> wanted;
    try {
      wanted = wanted(client, now);
    } catch (IllegalArgumentException e) {
      throw usageError(String.valueOf(e.getMessage()));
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
    String consequence =
        group.isQueue()
            ? ", and deliver all later records again, even those that it has finished"
            : "";
    List<String> names = wanted.keySet().stream().map(TopicPartition::topic).toList();
    Supplier<Targets> targets =
        () ->
            Targets.topics(client, names)
                .with("the position of group '" + id + "'", group.offsets());
    if (!confirm(isSure, "move the offsets of " + id + " like this" + consequence, targets)) {
      return FAILED;
    }
    group.seek(wanted);
    return OK;
  }

  private Map<TopicPartition, Long> wanted(Client client, Map<TopicPartition, Long> now)
      throws IOException {
    if (target.group != null) {
      return chosen(client, GroupPosition.of(client.admin(), target.group).offsets());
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

  /// Returns the named offsets of the selected topics, clamped to the range of each log. With an
  /// offset out of range, consumers would fall back to `auto.offset.reset`.
  private Map<TopicPartition, Long> chosen(Client client, Map<TopicPartition, Long> named) {
    Map<TopicPartition, Long> chosen = new TreeMap<>(named);
    chosen.keySet().removeIf(each -> !topics.isEmpty() && !topics.contains(each.topic()));
    Map<String, TopicView> views = new TreeMap<>();
    for (TopicPartition each : chosen.keySet()) {
      var _ = views.computeIfAbsent(each.topic(), client::describe).named(each.partition());
    }
    Set<TopicPartition> led = new TreeSet<>(Partitions.withLeader(views.values()));
    led.retainAll(chosen.keySet());
    Offsets offsets = client.admin().offsets();
    offsets.start(led).forEach((each, start) -> chosen.merge(each, start, Math::max));
    offsets.end(led).forEach((each, end) -> chosen.merge(each, end, Math::min));
    return chosen;
  }

  private Map<TopicPartition, Long> single() {
    Map<TopicPartition, Long> offsets = new TreeMap<>();
    KeyValues.parse(target.partitions)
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
