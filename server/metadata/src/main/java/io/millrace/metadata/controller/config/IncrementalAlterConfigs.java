package io.millrace.metadata.controller.config;

import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.ConfigDefinition;
import io.millrace.metadata.config.ConfigType;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Repeated;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.controller.partition.PartitionChanges;
import io.millrace.metadata.controller.partition.TopicRules;
import io.millrace.metadata.record.ConfigRecord;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Changes individual settings of resources (KIP-339).
public record IncrementalAlterConfigs(List<ConfigChange> resources, boolean validateOnly)
    implements Command<List<IncrementalAlterConfigs.ConfigOutcome>> {

  /// The settings that affect elections ([TopicRules]), of topics and of brokers. Most have the
  /// same name for both.
  private static final List<String> ABOUT_LEADERS =
      List.of(
          TopicKeys.MIN_INSYNC_REPLICAS.name(),
          TopicKeys.UNCLEAN_LEADER_ELECTION_ENABLE.name(),
          TopicKeys.DURABILITY.name(),
          BrokerKeys.LOG_DURABILITY.name());

  /// Changes to the settings of a resource.
  public record ConfigChange(ConfigResource resource, List<Edit> edits) {}

  /// A change to a setting. The value does not matter if the setting is removed.
  public record Edit(String name, EditKind kind, @Nullable String value) {}

  /// The ways to change a setting, in the order of the protocol's ids.
  public enum EditKind {
    SET,
    DELETE,
    APPEND,
    SUBTRACT
  }

  public record ConfigOutcome(ConfigResource resource, Outcome outcome) {}

  @Override
  public Decision<List<ConfigOutcome>> decide(Situation situation) {
    List<MetadataRecord> records = new ArrayList<>();
    List<ConfigOutcome> answers = new ArrayList<>();
    SortedSet<ConfigResource> repeated =
        Repeated.in(resources.stream().map(ConfigChange::resource).toList());
    for (ConfigResource resource : repeated) {
      answers.add(
          new ConfigOutcome(
              resource, invalidRequest("The request names " + resource + " more than once")));
    }
    ConfigRules rules = new ConfigRules(situation);
    for (ConfigChange change : resources) {
      if (!repeated.contains(change.resource())) {
        answers.add(
            new ConfigOutcome(
                change.resource(), change(situation.image(), change, rules, records)));
      }
    }
    records.addAll(consequences(situation, records));
    return new Decision<>(validateOnly ? List.of() : records, answers);
  }

  private static Outcome change(
      ClusterImage image, ConfigChange change, ConfigRules rules, List<MetadataRecord> records) {
    ConfigResource resource = change.resource();
    Outcome outcome = rules.checkResource(resource);
    if (!outcome.isDone()) {
      return outcome;
    }
    SortedMap<String, String> before = image.config(resource);
    SortedMap<String, String> after = new TreeMap<>(before);
    Set<String> names = new HashSet<>();
    for (Edit edit : change.edits()) {
      if (!names.add(edit.name())) {
        return invalidRequest("The request changes " + edit.name() + " more than once");
      }
      outcome = apply(edit, resource, after);
      if (!outcome.isDone()) {
        return outcome;
      }
    }
    outcome = rules.checkSettings(resource, before, after);
    if (outcome.isDone()) {
      write(resource, before, after, records);
    }
    return outcome;
  }

  private static Outcome apply(
      Edit edit, ConfigResource resource, SortedMap<String, String> settings) {
    if (edit.kind() == EditKind.DELETE) {
      settings.remove(edit.name());
      return Outcome.DONE;
    }
    @Nullable String value = edit.value();
    if (value == null) {
      return invalidRequest("Setting " + edit.name() + " has no value");
    }
    if (edit.kind() == EditKind.SET) {
      settings.put(edit.name(), value);
      return Outcome.DONE;
    }
    Optional<ConfigDefinition> key = ConfigRules.find(resource, edit.name());
    if (key.isEmpty()) {
      return ConfigRules.unknown(resource, edit.name());
    }
    if (key.get().type() != ConfigType.LIST) {
      return Outcome.failed(
          ErrorCode.INVALID_CONFIG,
          "%s is not a list: APPEND and SUBTRACT do not apply to it".formatted(edit.name()));
    }
    LinkedHashSet<String> elements =
        new LinkedHashSet<>(
            elements(settings.getOrDefault(edit.name(), key.get().defaultText().orElse(""))));
    if (edit.kind() == EditKind.APPEND) {
      elements.addAll(elements(value));
    } else {
      elements(value).forEach(elements::remove);
    }
    settings.put(edit.name(), String.join(",", elements));
    return Outcome.DONE;
  }

  private static List<String> elements(String list) {
    List<String> elements = new ArrayList<>();
    for (String element : list.split(",", -1)) {
      if (!element.isBlank()) {
        elements.add(element.strip());
      }
    }
    return elements;
  }

  private static void write(
      ConfigResource resource,
      SortedMap<String, String> before,
      SortedMap<String, String> after,
      List<MetadataRecord> records) {
    TreeSet<String> names = new TreeSet<>(before.keySet());
    names.addAll(after.keySet());
    for (String name : names) {
      @Nullable String value = after.get(name);
      if (value == null || !value.equals(before.get(name))) {
        records.add(resource.toRecord(name, value));
      }
    }
  }

  /// The partition changes that follow from new settings:
  ///
  /// - If fewer replicas have to be in sync, others may no longer be eligible to lead, because the
  ///   leader may commit without them.
  /// - If unclean elections are now allowed, partitions without a leader get one.
  /// - If committed records were not on stable storage until now, a replica that is down may have
  ///   lost some.
  /// - A reassignment may complete now that fewer replicas have to be in sync.
  private static List<MetadataRecord> consequences(
      Situation situation, List<MetadataRecord> settings) {
    if (settings.stream().noneMatch(IncrementalAlterConfigs::isAboutLeaders)) {
      return List.of();
    }
    TopicRules before = new TopicRules(situation);
    PartitionChanges changes = new PartitionChanges(situation.after(settings));
    changes.all(
        partition ->
            !partition.elr().isEmpty() || !partition.hasLeader() || partition.isReassigning(),
        change -> {
          if (change.rules().survivesCrashes()
              && !before.of(change.topic().name()).survivesCrashes()) {
            change.before().elr().stream()
                .filter(
                    broker -> situation.image().broker(broker).filter(Broker::fenced).isPresent())
                .forEach(change::suspect);
          }
        });
    return changes.records();
  }

  private static boolean isAboutLeaders(MetadataRecord record) {
    return record instanceof ConfigRecord config && ABOUT_LEADERS.contains(config.name());
  }

  private static Outcome invalidRequest(String message) {
    return Outcome.failed(ErrorCode.INVALID_REQUEST, message);
  }
}
