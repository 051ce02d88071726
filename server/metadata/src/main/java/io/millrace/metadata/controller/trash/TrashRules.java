package io.millrace.metadata.controller.trash;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topic;
import io.millrace.metadata.TopicNames;
import io.millrace.metadata.Trash;
import io.millrace.metadata.alias.TopicAliases;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.RemoveTopicRecord;
import io.millrace.metadata.record.TopicAliasRecord;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Decides which deleted topics are kept.
public final class TrashRules {
  private TrashRules() {}

  /// The records that delete topics, and make room for them in the trash. The last topic is kept
  /// even if it alone exceeds the limit: a large topic is not worth less.
  public static List<MetadataRecord> recordsToDelete(Situation situation, List<Topic> topics) {
    Config settings = situation.brokerSettings();
    boolean hasTrash =
        whyNothingIsKept(situation.image(), settings, situation.started().get(BrokerKeys.NODE_ID))
            .isEmpty();
    List<MetadataRecord> records = new ArrayList<>();
    List<Topic> added = new ArrayList<>();
    for (Topic topic : topics) {
      // A coordinator must not find state that is older than what its clients have seen.
      if (hasTrash && !TopicNames.isInternal(topic.name())) {
        records.add(Trash.recordToAdd(topic.id(), situation.nowMs()));
        added.add(topic);
      } else {
        records.add(RemoveTopicRecord.builder().topicId(topic.id()).build());
      }
    }
    Trash trash = situation.image().topics().trash();
    int excess =
        trash.partitionCount()
            + added.stream().mapToInt(Topic::partitionCount).sum()
            - settings.get(BrokerKeys.DELETED_TOPIC_MAX_PARTITIONS);
    if (excess > 0 && !added.isEmpty()) {
      List<Topic> all = new ArrayList<>();
      trash.oldestFirst().forEach(each -> all.add(each.topic()));
      all.addAll(added);
      for (int i = 0; excess > 0 && i < all.size() - 1; i++) {
        records.add(Trash.recordToDrop(all.get(i).id()));
        excess -= all.get(i).partitionCount();
      }
    }
    return records;
  }

  /// Returns why a topic that is deleted now is gone for good; empty if it goes to the trash.
  ///
  /// @param self the node that asks, whose registration may be that of its previous version
  public static Optional<String> whyNothingIsKept(ClusterImage image, Config settings, int self) {
    return settings.get(BrokerKeys.DELETED_TOPIC_RETENTION_MS).isZero()
        ? Optional.of(BrokerKeys.DELETED_TOPIC_RETENTION_MS + " is 0")
        : image
            .nodes()
            .firstWithout(Trash.FEATURE, self)
            .map("node %d runs an earlier version, which keeps no deleted topics"::formatted);
  }

  /// Returns a node that could not read an alias among `records`, if there is one.
  ///
  /// @param self the active controller, which knows aliases
  public static Optional<Integer> unsupportingNode(
      List<MetadataRecord> records, ClusterImage image, int self) {
    return records.stream().anyMatch(TopicAliasRecord.class::isInstance)
        ? image.nodes().firstWithout(TopicAliases.FEATURE, self)
        : Optional.empty();
  }

  /// The outcome for a topic that is not in the trash.
  public static Outcome notInTrash(String name, Uuid id) {
    return Outcome.failed(
        ErrorCode.UNKNOWN_TOPIC_ID,
        "There is no deleted topic '%s' with id %s. It may have expired, or been purged to free space"
            .formatted(name, id));
  }
}
