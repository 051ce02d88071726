package io.millrace.metadata.controller.topic;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topic;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.controller.config.RegistryRules;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.controller.trash.TrashRules;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Deletes topics. They go to the trash, if the cluster has one.
public record DeleteTopics(List<TopicRef> topics)
    implements Command<List<DeleteTopics.DeletedTopic>> {

  /// A topic by its name, or by its id if the name is null.
  public record TopicRef(@Nullable String name, Uuid id) {}

  /// The outcome for one topic, with its name and id as far as they are known.
  public record DeletedTopic(@Nullable String name, Uuid id, Outcome outcome) {}

  @Override
  public Decision<List<DeletedTopic>> decide(Situation situation) {
    ClusterImage image = situation.image();
    boolean isAllowed = situation.started().get(BrokerKeys.DELETE_TOPIC_ENABLE);
    Set<Uuid> seen = new HashSet<>();
    Set<Uuid> repeated = new HashSet<>();
    for (TopicRef ref : topics) {
      // The command may name one topic by its name and again by its id.
      Optional<Uuid> id = find(image, ref).map(Topic::id);
      id.filter(each -> !seen.add(each)).ifPresent(repeated::add);
    }
    List<Topic> deleted = new ArrayList<>();
    List<DeletedTopic> answers = new ArrayList<>();
    Set<Uuid> answered = new HashSet<>();
    for (TopicRef ref : topics) {
      Optional<Topic> found = find(image, ref);
      if (found.isEmpty()) {
        answers.add(new DeletedTopic(ref.name(), ref.id(), unknown(ref)));
        continue;
      }
      Topic topic = found.get();
      if (answered.add(topic.id())) {
        Outcome outcome = check(image, topic, isAllowed, repeated.contains(topic.id()));
        if (outcome.isDone()) {
          deleted.add(topic);
        }
        answers.add(new DeletedTopic(topic.name(), topic.id(), outcome));
      }
    }
    return new Decision<>(TrashRules.recordsToDelete(situation, deleted), answers);
  }

  private static Optional<Topic> find(ClusterImage image, TopicRef ref) {
    @Nullable String name = ref.name();
    return name == null ? image.topic(ref.id()) : image.topic(name);
  }

  private static Outcome unknown(TopicRef ref) {
    @Nullable String name = ref.name();
    return name == null
        ? Outcome.failed(ErrorCode.UNKNOWN_TOPIC_ID, "There is no topic with id " + ref.id())
        : Outcome.unknownTopic(name);
  }

  private static Outcome check(
      ClusterImage image, Topic topic, boolean isAllowed, boolean isRepeated) {
    if (!isAllowed) {
      return Outcome.failed(
          ErrorCode.TOPIC_DELETION_DISABLED,
          "Topics cannot be deleted: delete.topic.enable is false");
    }
    return isRepeated
        ? Outcome.repeatedTopic(topic.name())
        : RegistryRules.checkDeletion(image, topic.name());
  }
}
