package io.millrace.scenarios.swarm;

import io.millrace.client.admin.QueueStatus;
import io.millrace.protocol.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// What the product has told the operator of records that a share group will never get.
final class QueueLosses {
  private static final Pattern WARNING =
      Pattern.compile(
          "\\d+ offsets of (\\S+)-(\\d+) from (\\d+) to (\\d+) were .* before share group .*");

  private final World world;
  private final List<Report> reports = new ArrayList<>();
  private int linesRead;

  private record Report(String topic, int partition, long first, long last) {}

  QueueLosses(World world) {
    this.world = world;
  }

  /// Whether a node has warned of the loss of a record.
  boolean isWarnedOf(Entry entry) {
    for (List<String> lines = world.warnings(); linesRead < lines.size(); linesRead++) {
      Matcher line = WARNING.matcher(lines.get(linesRead));
      if (line.matches()) {
        reports.add(
            new Report(
                line.group(1),
                Integer.parseInt(line.group(2)),
                Long.parseLong(line.group(3)),
                Long.parseLong(line.group(4))));
      }
    }
    Set<String> names = Objects.requireNonNull(entry.topic).names;
    return reports.stream()
        .anyMatch(
            each ->
                names.contains(each.topic)
                    && each.partition == entry.partition
                    && each.first <= entry.offset
                    && entry.offset <= each.last);
  }

  /// Whether the status of a group counts at least these records as deleted. A leader may crash
  /// while it holds a warning back, but the count is stored with the loss.
  boolean areCounted(String group, String topic, List<Entry> lost) {
    Map<TopicPartition, QueueStatus> statuses =
        world.ask("describe the queue", client -> client.admin().queues().status(group));
    return lost.stream()
        .collect(Collectors.groupingBy(each -> each.partition, TreeMap::new, Collectors.counting()))
        .entrySet()
        .stream()
        .allMatch(
            each -> {
              QueueStatus status = statuses.get(new TopicPartition(topic, each.getKey()));
              return status != null && status.expired() >= each.getValue();
            });
  }
}
