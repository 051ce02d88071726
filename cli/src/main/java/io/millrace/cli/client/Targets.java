package io.millrace.cli.client;

import io.millrace.client.Client;
import io.millrace.client.admin.DeletedTopic;
import io.millrace.client.cluster.TopicView;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// What a destructive command acts on. Requests name a topic, and a question can stay open until
/// another topic has that name, so a command compares its targets before and after the question.
///
/// @param states the state of each target, such as a topic's id, by its description for the user
public record Targets(Map<String, Object> states) {
  /// The topics that have these names now. [Client#describe] could respond from its cache.
  public static Targets topics(Client client, Collection<String> names) {
    Set<String> wanted = Set.copyOf(names);
    Map<String, Object> states = new HashMap<>();
    for (TopicView topic : client.admin().topics().list()) {
      if (wanted.contains(topic.name())) {
        states.put("topic '" + topic.name() + "'", topic.id());
      }
    }
    return new Targets(states);
  }

  /// Like [#topics], with the deleted topics of these names.
  public static Targets topicsAndDeleted(Client client, Collection<String> names) {
    Set<String> wanted = Set.copyOf(names);
    Map<String, Object> states = new HashMap<>(topics(client, names).states());
    for (DeletedTopic topic : client.admin().topics().listLatestDeleted()) {
      if (wanted.contains(topic.name())) {
        states.put(
            "the deleted topic '%s' with id %s".formatted(topic.name(), topic.id()),
            topic.deletedAt());
      }
    }
    return new Targets(states);
  }

  /// Adds something else that the question has told the user.
  public Targets with(String description, Object state) {
    Map<String, Object> all = new HashMap<>(states);
    all.put(description, state);
    return new Targets(all);
  }

  /// Returns a target that has changed, appeared or disappeared.
  Optional<String> firstChange(Targets later) {
    return Stream.concat(states.keySet().stream(), later.states.keySet().stream())
        .filter(each -> !Objects.equals(states.get(each), later.states.get(each)))
        .sorted()
        .findFirst();
  }
}
