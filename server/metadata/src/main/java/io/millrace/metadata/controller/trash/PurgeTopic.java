package io.millrace.metadata.controller.trash;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topic;
import io.millrace.metadata.Trash;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.controller.config.RegistryRules;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.RemoveTopicRecord;
import io.millrace.metadata.record.TableRecord;
import io.millrace.metadata.table.Tables;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Deletes a topic for good, whether it exists or is in the trash. Its data in the object store are
/// removed too, and so are its table and those of earlier topics with its name.
///
/// @param name must be that of the topic, because ACLs were checked for it
/// @param onlyIfDeleted spares a topic that has been undeleted
public record PurgeTopic(String name, Uuid id, boolean onlyIfDeleted) implements Command<Outcome> {
  public PurgeTopic(String name, Uuid id) {
    this(name, id, false);
  }

  @Override
  public Decision<Outcome> decide(Situation situation) {
    ClusterImage image = situation.image();
    Uuid stored = image.topics().aliases().resolve(id);
    Optional<Topic> live = image.topic(stored);
    if (onlyIfDeleted && live.isPresent()) {
      return Decision.unchanged(
          Outcome.failed(
              ErrorCode.TOPIC_ALREADY_EXISTS,
              "Topic '%s' with id %s has been undeleted, possibly under another name. Delete it again first"
                  .formatted(name, id)));
    }
    Optional<Topic> found = image.topics().findKept(stored);
    if (found.filter(topic -> topic.name().equals(name)).isEmpty()) {
      return Decision.unchanged(
          Outcome.failed(
              ErrorCode.UNKNOWN_TOPIC_ID, "There is no topic '%s' with id %s".formatted(name, id)));
    }
    if (!situation.started().get(BrokerKeys.DELETE_TOPIC_ENABLE)) {
      return Decision.unchanged(
          Outcome.failed(
              ErrorCode.TOPIC_DELETION_DISABLED,
              "Topics cannot be purged: delete.topic.enable is false"));
    }
    Outcome allowed = live.isPresent() ? RegistryRules.checkDeletion(image, name) : Outcome.DONE;
    if (!allowed.isDone()) {
      return Decision.unchanged(allowed);
    }
    List<MetadataRecord> records = new ArrayList<>();
    records.add(
        live.isPresent()
            ? RemoveTopicRecord.builder().topicId(stored).build()
            : Trash.recordToDrop(stored));
    records.addAll(image.archive().recordsToPurge(stored, image.offset()));
    for (TableRecord table : image.tables().byId().values()) {
      boolean isOfGoneNamesake =
          table.topic().equals(name) && !image.topics().isKept(table.topicId());
      if (!table.isDropped() && (table.topicId().equals(stored) || isOfGoneNamesake)) {
        records.add(Tables.recordToDrop(table));
      }
    }
    return new Decision<>(records, Outcome.DONE);
  }
}
