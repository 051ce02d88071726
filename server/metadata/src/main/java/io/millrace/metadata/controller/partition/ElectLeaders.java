package io.millrace.metadata.controller.partition;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.PartitionOutcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Elects leaders (KIP-460) for the named partitions, or for all if `partitions` is null. In the
/// latter case the result omits partitions that needed no election.
public record ElectLeaders(ElectionType type, @Nullable List<TopicPartition> partitions)
    implements Command<List<PartitionOutcome>> {

  /// Which replicas an election considers, in the order of the protocol's ids.
  public enum ElectionType {
    PREFERRED,
    UNCLEAN
  }

  @Override
  public Decision<List<PartitionOutcome>> decide(Situation situation) {
    ClusterImage image = situation.image();
    PartitionChanges changes = new PartitionChanges(situation);
    List<PartitionOutcome> answers = new ArrayList<>();
    if (partitions == null) {
      for (Topic topic : image.topics().all()) {
        for (int index : topic.partitions().keySet()) {
          Outcome outcome = elect(image, topic.name(), index, changes);
          if (outcome.error() != ErrorCode.ELECTION_NOT_NEEDED) {
            answers.add(new PartitionOutcome(topic.name(), index, outcome));
          }
        }
      }
    } else {
      for (TopicPartition each : new LinkedHashSet<>(partitions)) {
        Outcome outcome = elect(image, each.topic(), each.partition(), changes);
        answers.add(new PartitionOutcome(each.topic(), each.partition(), outcome));
      }
    }
    return new Decision<>(changes.records(), answers);
  }

  private Outcome elect(ClusterImage image, String name, int index, PartitionChanges changes) {
    Optional<Topic> topic = image.topic(name);
    @Nullable Partition partition = topic.isEmpty() ? null : topic.get().partition(index);
    if (topic.isEmpty() || partition == null) {
      return Outcome.unknownPartition(name, index);
    }
    PartitionChange change = changes.of(topic.get(), index, partition);
    return switch (type) {
      case PREFERRED -> {
        int preferred = partition.replicas().getFirst();
        if (partition.leader() == preferred) {
          yield Outcome.failed(
              ErrorCode.ELECTION_NOT_NEEDED, "The preferred replica is already the leader");
        }
        yield changes.add(change.preferred()).leader() == preferred
            ? Outcome.DONE
            : Outcome.failed(
                ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE,
                "Broker %d is preferred, but is not in service and in sync, is in maintenance or draining, or has a disk that is full or hangs"
                    .formatted(preferred));
      }
      case UNCLEAN -> {
        if (partition.hasLeader()) {
          yield Outcome.failed(ErrorCode.ELECTION_NOT_NEEDED, "There is a leader already");
        }
        yield changes.add(change.unclean()).hasLeader()
            ? Outcome.DONE
            : Outcome.failed(
                ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE,
                "No broker of %s is in service".formatted(partition.replicas()));
      }
    };
  }
}
