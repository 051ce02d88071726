package io.millrace.cli.record;

import io.millrace.cli.client.ClientCommand;
import io.millrace.client.Client;
import io.millrace.client.admin.Queues;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.error.ClientException;
import io.millrace.client.fetch.Offsets;
import io.millrace.metadata.config.GroupKeys;
import io.millrace.ops.offset.Position;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Decides where `consume --queue` begins in the partitions that its group has not started, and
/// says so if that skips records. The usual start is the end, which surprises many.
record QueueStart(
    ClientCommand command, Client client, String group, Map<String, String> settings) {
  static QueueStart of(ClientCommand command, Client client, String group) {
    Map<String, String> settings = new TreeMap<>();
    try {
      client
          .admin()
          .settings()
          .of(SettingsOf.GROUP, group)
          .forEach(each -> settings.put(each.name(), String.valueOf(each.value())));
    } catch (ClientException.Refused e) {
      // Consuming does not need the permission to see them.
    }
    return new QueueStart(command, client, group, settings);
  }

  /// Whether the group's `share.auto.offset.reset` is known to have this value.
  boolean resetsTo(String value) {
    return value.equalsIgnoreCase(settings.get(GroupKeys.SHARE_AUTO_OFFSET_RESET.name()));
  }

  /// The offsets as the group's isolation level sees them.
  Offsets offsets() {
    return "read_committed".equals(settings.get(GroupKeys.SHARE_ISOLATION_LEVEL.name()))
        ? client.offsets()
        : client.admin().offsets();
  }

  void prepare(List<TopicPartition> partitions, Optional<Position> from) {
    Queues queues = client.admin().queues();
    boolean exists = queues.exists(group);
    List<TopicPartition> fresh = new ArrayList<>(partitions);
    fresh.removeAll(queues.offsets(group).keySet());
    if (from.isPresent() && fresh.size() < partitions.size()) {
      command.say(
          "--from has no effect where group '"
              + group
              + "' has started; 'group seek' moves it there");
    }
    if (fresh.isEmpty()) {
      return;
    } else if (from.isPresent()) {
      queues.seek(group, from.get().in(client, offsets(), fresh));
      return;
    } else if (!settings.isEmpty() && !resetsTo("latest")) {
      return;
    }
    Map<TopicPartition, Long> ends = offsets().end(fresh);
    if (!exists && resetsTo("latest")) {
      startAt(ends);
    }
    Map<TopicPartition, Long> starts = offsets().start(fresh);
    long skipped =
        fresh.stream()
            .mapToLong(each -> ends.getOrDefault(each, 0L) - starts.getOrDefault(each, 0L))
            .sum();
    if (skipped > 0) {
      command.say(explanation(skipped, fresh));
    }
  }

  /// Fixes the start now. The leaders would do that only at the first fetch, and so skip the
  /// records that are produced until then.
  private void startAt(Map<TopicPartition, Long> offsets) {
    try {
      client.admin().queues().seek(group, offsets);
    } catch (ClientException.Refused e) {
      // Another member may have joined meanwhile.
      if (e.code() != ErrorCode.NON_EMPTY_GROUP) {
        throw e;
      }
    }
  }

  private String explanation(long skipped, List<TopicPartition> fresh) {
    String topics =
        fresh.stream().map(TopicPartition::topic).distinct().collect(Collectors.joining(","));
    return "share group '%s' is new to %s and starts at the end%s, after %,d earlier record%s. To get them, run: millrace group seek %s --topics %s --to start"
        .formatted(
            group,
            topics,
            settings.isEmpty()
                ? " unless its share.auto.offset.reset says otherwise"
                : " (share.auto.offset.reset=latest)",
            skipped,
            skipped == 1 ? "" : "s",
            // Other names would need the quotes of the user's shell.
            group.matches("\\w[\\w.-]*") ? group : "GROUP",
            topics);
  }
}
