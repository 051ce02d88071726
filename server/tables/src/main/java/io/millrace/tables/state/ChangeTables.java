package io.millrace.tables.state;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topic;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.TableRecord;
import io.millrace.metadata.table.Tables;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.List;

/// Replaces tables by their next versions, as a compare-and-set on the version. No other fencing is
/// needed: a deposed leader has read only committed records, and a repeated or late request finds
/// another version.
public record ChangeTables(List<TableRecord> changes) implements Command<ChangeTables.Result> {
  /// The outcome, and the offset of the first image that shows why.
  public record Result(Outcome outcome, long offset) {}

  @Override
  public Decision<Result> decide(Situation situation) {
    ClusterImage image = situation.image();
    Tables tables = image.tables();
    List<MetadataRecord> records = new ArrayList<>();
    for (TableRecord change : changes) {
      TableRecord before = tables.byId().get(change.id());
      boolean hasSource =
          image.topic(change.topicId()).isPresent()
              || image.tables().ofTopic(change.topicId()).isPresent();
      if (before == null
          ? change.version() != 1 || !hasSource || tables.ofTopic(change.topicId()).isPresent()
          : change.version() != before.version() + 1) {
        return refusal(image, ErrorCode.INVALID_UPDATE_VERSION, "the table has changed meanwhile");
      }
      if (before == null && tables.byId().size() >= Tables.MAX_TABLES) {
        return refusal(
            image,
            ErrorCode.POLICY_VIOLATION,
            "a cluster has at most %d tables. Remove one with 'millrace table drop'"
                .formatted(Tables.MAX_TABLES));
      }
      // An undelete renames a table without a new version.
      String name =
          image
              .topic(change.topicId())
              .map(Topic::name)
              .orElse(before == null ? change.topic() : before.topic());
      TableRecord named = change.toBuilder().topic(name).build();
      tables = tables.apply(named);
      records.add(named);
    }
    return new Decision<>(records, new Result(Outcome.DONE, image.offset() + records.size()));
  }

  private static Decision<Result> refusal(ClusterImage image, ErrorCode error, String message) {
    return Decision.unchanged(new Result(Outcome.failed(error, message), image.offset()));
  }
}
