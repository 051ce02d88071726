package io.millrace.metadata.controller.topic;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.metadata.TopicNames;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.InvalidConfigException;
import io.millrace.metadata.config.TopicConfigs;
import io.millrace.metadata.controller.config.RegistryRules;
import io.millrace.metadata.controller.config.TableRules;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Repeated;
import io.millrace.metadata.controller.decision.Setting;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.controller.partition.Assignments;
import io.millrace.metadata.controller.partition.DirectoryPlacer;
import io.millrace.metadata.controller.partition.ReplicaLimits;
import io.millrace.metadata.controller.partition.ReplicaPlacer;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.Placement;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Creates topics. With `validateOnly` nothing is created, but the result is the same.
public record CreateTopics(List<NewTopic> topics, boolean validateOnly)
    implements Command<List<CreateTopics.CreatedTopic>> {

  /// The maximum number of partitions that one command may create, because all its records go into
  /// one log batch.
  static final int MAX_NEW_PARTITIONS = 10_000;

  /// A topic to create: either `partitions` and `replicationFactor`, each -1 for the default, or
  /// both -1 and an assignment of replicas for each partition.
  public record NewTopic(
      String name,
      int partitions,
      int replicationFactor,
      List<ManualAssignment> assignments,
      List<Setting> settings) {}

  /// The brokers that are to hold a partition, the preferred leader first.
  public record ManualAssignment(int partition, List<Integer> brokers) {}

  /// The outcome for one topic. `topic` and its `settings` are present if it was, or would be,
  /// created.
  public record CreatedTopic(
      String name, Outcome outcome, Optional<Topic> topic, SortedMap<String, String> settings) {
    private static CreatedTopic failed(String name, Outcome outcome) {
      return new CreatedTopic(name, outcome, Optional.empty(), new TreeMap<>());
    }
  }

  @Override
  public Decision<List<CreatedTopic>> decide(Situation situation) {
    Creation creation = new Creation(situation);
    List<CreatedTopic> answers = new ArrayList<>();
    SortedSet<String> repeated = Repeated.in(topics.stream().map(NewTopic::name).toList());
    repeated.forEach(name -> answers.add(CreatedTopic.failed(name, Outcome.repeatedTopic(name))));
    for (NewTopic topic : topics) {
      if (!repeated.contains(topic.name())) {
        answers.add(creation.create(topic));
      }
    }
    return new Decision<>(validateOnly ? List.of() : creation.records, answers);
  }

  /// The topics of one command, created one after the other.
  private static final class Creation {
    private final Situation situation;
    private final ClusterImage image;
    private final Config broker;
    private final ReplicaPlacer placer;
    private final DirectoryPlacer directories;
    private final ReplicaLimits limits;
    private final List<MetadataRecord> records = new ArrayList<>();

    /// The names of the created topics, keyed by their form in metrics ([TopicNames#inMetrics]).
    private final Map<String, String> createdInMetrics = new HashMap<>();

    private int partitionCount;

    Creation(Situation situation) {
      this.situation = situation;
      this.image = situation.image();
      this.broker = situation.brokerSettings();
      this.placer = new ReplicaPlacer(image);
      this.directories = new DirectoryPlacer(image);
      this.limits = new ReplicaLimits(image);
    }

    CreatedTopic create(NewTopic wanted) {
      Outcome outcome = checkName(wanted.name());
      if (outcome.isDone()) {
        outcome = checkSettings(wanted.name(), wanted.settings());
      }
      if (outcome.isDone()) {
        outcome = wanted.assignments().isEmpty() ? checkCounts(wanted) : checkAssignments(wanted);
      }
      if (!outcome.isDone()) {
        return CreatedTopic.failed(wanted.name(), outcome);
      }
      List<List<Integer>> replicas = replicas(wanted);
      Map<String, String> settings = new TreeMap<>();
      wanted.settings().forEach(each -> settings.put(each.name(), String.valueOf(each.value())));
      outcome = RegistryRules.checkPartitions(wanted.name(), settings, replicas.size());
      if (outcome.isDone()) {
        outcome = limits.take(wanted.name(), replicas);
      }
      return outcome.isDone()
          ? write(wanted, replicas)
          : CreatedTopic.failed(wanted.name(), outcome);
    }

    private Outcome checkName(String name) {
      Optional<String> violation = TopicNames.validationError(name);
      if (violation.isPresent()) {
        return invalidName(violation.get());
      }
      if (name.equals(TopicNames.CLUSTER_METADATA)) {
        return invalidName("'" + name + "' is the cluster's own log and cannot be a topic");
      }
      if (image.topic(name).isPresent()) {
        return Outcome.failed(
            ErrorCode.TOPIC_ALREADY_EXISTS, "Topic '" + name + "' already exists");
      }
      Optional<String> rival =
          image
              .topics()
              .findCollision(name)
              .or(() -> Optional.ofNullable(createdInMetrics.get(TopicNames.inMetrics(name))));
      if (rival.isPresent()) {
        return invalidName(
            "Topic '%s' collides with topic '%s': '.' and '_' count as equal"
                .formatted(name, rival.get()));
      }
      return Outcome.DONE;
    }

    private static Outcome invalidName(String message) {
      return Outcome.failed(ErrorCode.INVALID_TOPIC_EXCEPTION, message);
    }

    private Outcome checkSettings(String topic, List<Setting> settings) {
      SortedMap<String, String> values = new TreeMap<>();
      for (Setting setting : settings) {
        @Nullable String value = setting.value();
        if (value == null) {
          return Outcome.failed(
              ErrorCode.INVALID_CONFIG, "Setting " + setting.name() + " has no value");
        }
        values.put(setting.name(), value);
      }
      if (values.isEmpty()) {
        return Outcome.DONE;
      }
      try {
        TopicConfigs.check(values, broker);
        TableRules.check(image, broker, topic, new TreeMap<>(), values);
        return Outcome.DONE;
      } catch (InvalidConfigException e) {
        return Outcome.failed(ErrorCode.INVALID_CONFIG, String.valueOf(e.getMessage()));
      }
    }

    private Outcome checkCounts(NewTopic wanted) {
      if (wanted.replicationFactor() == 0 || wanted.replicationFactor() < -1) {
        return Outcome.failed(
            ErrorCode.INVALID_REPLICATION_FACTOR,
            "Replication factor %d must be at least 1, or -1 for the default"
                .formatted(wanted.replicationFactor()));
      }
      if (wanted.partitions() == 0 || wanted.partitions() < -1) {
        return Outcome.failed(
            ErrorCode.INVALID_PARTITIONS,
            "Number of partitions %d must be at least 1, or -1 for the default"
                .formatted(wanted.partitions()));
      }
      Outcome outcome = placer.check(replicationFactor(wanted));
      return outcome.isDone() ? checkLimit(partitions(wanted)) : outcome;
    }

    private Outcome checkLimit(int partitions) {
      if (partitions > MAX_NEW_PARTITIONS - partitionCount) {
        return Outcome.failed(
            ErrorCode.INVALID_PARTITIONS,
            "%d more partitions are too many: one request can create at most %d"
                .formatted(partitions, MAX_NEW_PARTITIONS));
      }
      return Outcome.DONE;
    }

    private int partitions(NewTopic wanted) {
      return wanted.partitions() == -1
          ? broker.get(BrokerKeys.NUM_PARTITIONS)
          : wanted.partitions();
    }

    private int replicationFactor(NewTopic wanted) {
      return wanted.replicationFactor() == -1
          ? broker.get(BrokerKeys.DEFAULT_REPLICATION_FACTOR)
          : wanted.replicationFactor();
    }

    private Outcome checkAssignments(NewTopic wanted) {
      if (wanted.replicationFactor() != -1 || wanted.partitions() != -1) {
        return Outcome.failed(
            ErrorCode.INVALID_REQUEST,
            "A topic with assigned replicas needs a replication factor and a number of partitions"
                + " of -1");
      }
      List<ManualAssignment> assignments = wanted.assignments();
      Set<Integer> indexes =
          assignments.stream().map(ManualAssignment::partition).collect(Collectors.toSet());
      boolean areConsecutive =
          indexes.size() == assignments.size()
              && indexes.stream().allMatch(index -> index >= 0 && index < assignments.size());
      if (!areConsecutive) {
        return Outcome.failed(
            ErrorCode.INVALID_REPLICA_ASSIGNMENT,
            "Assigned partitions must be numbered consecutively from 0");
      }
      int replicationFactor = assignments.getFirst().brokers().size();
      for (ManualAssignment each : assignments) {
        Outcome outcome =
            Assignments.check(image, each.partition(), each.brokers(), replicationFactor);
        if (!outcome.isDone()) {
          return outcome;
        }
      }
      return checkLimit(assignments.size());
    }

    private List<List<Integer>> replicas(NewTopic wanted) {
      if (wanted.assignments().isEmpty()) {
        return placer.place(partitions(wanted), replicationFactor(wanted), situation.entropy());
      }
      return wanted.assignments().stream()
          .sorted(Comparator.comparingInt(ManualAssignment::partition))
          .map(each -> List.copyOf(each.brokers()))
          .toList();
    }

    private CreatedTopic write(NewTopic wanted, List<List<Integer>> replicas) {
      Topic topic = Topic.empty(wanted.name(), newId());
      records.add(topic.toRecord());
      SortedMap<String, String> settings = new TreeMap<>();
      for (Setting setting : wanted.settings()) {
        settings.put(setting.name(), Objects.requireNonNull(setting.value()));
      }
      ConfigResource resource = ConfigResource.topic(wanted.name());
      settings.forEach((name, value) -> records.add(resource.toRecord(name, value)));
      for (int index = 0; index < replicas.size(); index++) {
        Partition partition =
            Assignments.newPartition(situation, replicas.get(index), directories)
                .with(wanted.assignments().isEmpty() ? Placement.FREE : Placement.PINNED);
        records.add(partition.toRecord(topic.id(), index));
        topic = topic.with(index, partition);
      }
      createdInMetrics.put(TopicNames.inMetrics(wanted.name()), wanted.name());
      partitionCount += replicas.size();
      return new CreatedTopic(wanted.name(), Outcome.DONE, Optional.of(topic), settings);
    }

    /// A random id. It is not one of the reserved ids, whose first half is zero. Its text does not
    /// begin with a dash, which command lines would mistake for an option.
    private Uuid newId() {
      while (true) {
        Uuid id = new Uuid(situation.entropy().nextLong(), situation.entropy().nextLong());
        if (id.mostSignificantBits() != 0 && !id.toString().startsWith("-")) {
          return id;
        }
      }
    }
  }
}
