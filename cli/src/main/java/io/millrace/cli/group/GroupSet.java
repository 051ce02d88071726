package io.millrace.cli.group;

import io.millrace.cli.client.ClientCommand;
import io.millrace.cli.client.KeyValues;
import io.millrace.client.Client;
import io.millrace.client.admin.Queues;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.error.ClientException;
import io.millrace.metadata.config.GroupKeys;
import io.millrace.ops.queue.DeadLetterTopic;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace group set`
@Command(
    name = "set",
    description = {
      "Changes settings of a group, which need not exist yet. A queue has these, among others:",
      "share.auto.offset.reset=earliest starts a new queue at the oldest record.",
      "share.order=key delivers the records of a key one after the other.",
      "share.retry.backoff.ms=1s waits before a retry, and twice as long each time.",
      "share.delivery.count.limit=10 gives a record up after so many deliveries.",
      "errors.deadletterqueue.topic.name=dlq.NAME keeps such records in that topic."
    },
    mixinStandardHelpOptions = true)
final class GroupSet extends ClientCommand {
  @Parameters(index = "0", paramLabel = "GROUP")
  private String id = "";

  @Parameters(index = "1..*", paramLabel = "SETTING=VALUE", arity = "1..*")
  private List<String> settings = new ArrayList<>();

  @Override
  public int run(Client client, PrintWriter out) {
    Map<String, Optional<String>> changes = new TreeMap<>();
    try {
      KeyValues.settings(settings)
          .forEach((setting, value) -> changes.put(setting, Optional.of(value)));
    } catch (IllegalArgumentException e) {
      throw usageError(String.valueOf(e.getMessage()));
    }
    client.admin().settings().change(SettingsOf.GROUP, id, changes);
    changes
        .getOrDefault(DeadLetterTopic.SETTING, Optional.empty())
        .filter(topic -> !topic.isEmpty())
        .flatMap(topic -> DeadLetterTopic.problem(client, topic))
        .ifPresent(this::say);
    if (changes.containsKey(GroupKeys.SHARE_AUTO_OFFSET_RESET.name()) && hasStarted(client)) {
      say(
          "%s has no effect in the partitions where group '%s' has started; 'group seek' moves it there"
              .formatted(GroupKeys.SHARE_AUTO_OFFSET_RESET.name(), id));
    }
    return OK;
  }

  private boolean hasStarted(Client client) {
    try {
      Queues queues = client.admin().queues();
      return queues.exists(id) && !queues.offsets(id).isEmpty();
    } catch (ClientException.Refused e) {
      return false; // The settings are changed, so the command has succeeded.
    }
  }
}
