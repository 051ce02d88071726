package io.millrace.metadata.controller.topic;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.metadata.controller.config.RegistryRules;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Repeated;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.controller.partition.Assignments;
import io.millrace.metadata.controller.partition.DirectoryPlacer;
import io.millrace.metadata.controller.partition.ReplicaLimits;
import io.millrace.metadata.controller.partition.ReplicaPlacer;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.Placement;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/// Adds partitions to topics. With `validateOnly` nothing is created, but the result is the same.
public record CreatePartitions(List<MorePartitions> topics, boolean validateOnly)
    implements Command<List<CreatePartitions.TopicOutcome>> {

  /// The new number of partitions of a topic. `assignments` has the brokers for each new partition,
  /// or is null.
  public record MorePartitions(
      String topic, int count, @Nullable List<List<Integer>> assignments) {}

  public record TopicOutcome(String topic, Outcome outcome) {}

  @Override
  public Decision<List<TopicOutcome>> decide(Situation situation) {
    Addition addition = new Addition(situation);
    List<TopicOutcome> answers = new ArrayList<>();
    SortedSet<String> repeated = Repeated.in(topics.stream().map(MorePartitions::topic).toList());
    repeated.forEach(name -> answers.add(new TopicOutcome(name, Outcome.repeatedTopic(name))));
    for (MorePartitions wanted : topics) {
      if (!repeated.contains(wanted.topic())) {
        answers.add(new TopicOutcome(wanted.topic(), addition.add(wanted)));
      }
    }
    return new Decision<>(validateOnly ? List.of() : addition.records, answers);
  }

  /// The partitions that one command adds, topic by topic.
  private static final class Addition {
    private final Situation situation;
    private final ClusterImage image;
    private final ReplicaPlacer placer;
    private final DirectoryPlacer directories;
    private final ReplicaLimits limits;
    private final List<MetadataRecord> records = new ArrayList<>();

    Addition(Situation situation) {
      this.situation = situation;
      this.image = situation.image();
      this.placer = new ReplicaPlacer(image);
      this.directories = new DirectoryPlacer(image);
      this.limits = new ReplicaLimits(image);
    }

    Outcome add(MorePartitions wanted) {
      Optional<Topic> topic = image.topic(wanted.topic());
      if (topic.isEmpty()) {
        return Outcome.unknownTopic(wanted.topic());
      }
      Outcome outcome = check(topic.get(), wanted);
      if (outcome.isDone()) {
        outcome =
            RegistryRules.checkPartitions(
                wanted.topic(), image.config(ConfigResource.topic(wanted.topic())), wanted.count());
      }
      return outcome.isDone() ? write(topic.get(), wanted) : outcome;
    }

    private Outcome check(Topic topic, MorePartitions wanted) {
      if (image.mirrors().isMirrored(topic.id())) {
        return Outcome.failed(
            ErrorCode.POLICY_VIOLATION,
            "Topic '%s' is mirrored: add the partitions at its source".formatted(topic.name()));
      }
      int existing = topic.partitionCount();
      int more = wanted.count() - existing;
      if (more <= 0) {
        return Outcome.failed(
            ErrorCode.INVALID_PARTITIONS,
            "Topic '%s' has %d partitions; %d is not an increase"
                .formatted(wanted.topic(), existing, wanted.count()));
      }
      if (more > CreateTopics.MAX_NEW_PARTITIONS - records.size()) {
        return Outcome.failed(
            ErrorCode.INVALID_PARTITIONS,
            "%d more partitions are too many: one request can create at most %d"
                .formatted(more, CreateTopics.MAX_NEW_PARTITIONS));
      }
      @Nullable List<List<Integer>> assignments = wanted.assignments();
      if (assignments == null) {
        return placer.check(topic.replicationFactor());
      }
      if (assignments.size() != more) {
        return Outcome.failed(
            ErrorCode.INVALID_REPLICA_ASSIGNMENT,
            "%d partitions are to be added, but replicas are assigned for %d"
                .formatted(more, assignments.size()));
      }
      for (int i = 0; i < more; i++) {
        Outcome outcome =
            Assignments.check(image, existing + i, assignments.get(i), topic.replicationFactor());
        if (!outcome.isDone()) {
          return outcome;
        }
      }
      return Outcome.DONE;
    }

    private Outcome write(Topic topic, MorePartitions wanted) {
      int existing = topic.partitionCount();
      int more = wanted.count() - existing;
      @Nullable List<List<Integer>> assigned = wanted.assignments();
      List<List<Integer>> replicas =
          assigned != null
              ? assigned
              : placer.place(more, topic.replicationFactor(), situation.entropy());
      Outcome outcome = limits.take(topic.name(), replicas);
      // Records of an earlier epoch would count as written before the topic was deleted.
      int firstEpoch =
          image.topics().trash().deletionsOf(topic.id()).stream()
              .mapToInt(each -> each.key().returnEpoch())
              .reduce(image.topics().renamedEpoch(topic.id()), Math::max);
      for (int i = 0; outcome.isDone() && i < more; i++) {
        Partition partition =
            Assignments.newPartition(situation, List.copyOf(replicas.get(i)), directories)
                .with(assigned == null ? Placement.FREE : Placement.PINNED);
        records.add(
            partition.toRecord(topic.id(), existing + i).toBuilder()
                .leaderEpoch(firstEpoch)
                .build());
      }
      return outcome;
    }
  }
}
