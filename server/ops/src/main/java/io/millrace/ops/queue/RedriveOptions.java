package io.millrace.ops.queue;

import io.millrace.client.record.StoredRecord;
import io.millrace.ops.offset.Position;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What a redrive is to do.
///
/// @param deadLetterTopic null for the one in the group's settings
/// @param from where to start in that topic; null for where the last redrive without filters ended
/// @param filter chooses letters; null for all
/// @param copiesGone whether to produce the letters of records that their topic no longer has
/// @param isGoneOnly whether to leave out the records that their topic still has
public record RedriveOptions(
    String group,
    @Nullable String deadLetterTopic,
    @Nullable Position from,
    @Nullable Predicate<StoredRecord<byte[], byte[]>> filter,
    boolean copiesGone,
    boolean isGoneOnly,
    boolean isDryRun) {

  /// Redrives all letters since the last redrive.
  public static RedriveOptions ofNew(String group, boolean isDryRun) {
    return new RedriveOptions(group, null, null, null, false, false, isDryRun);
  }

  /// Whether the position moves. It must not pass letters that a filter has left out.
  public boolean movesPosition() {
    return !isDryRun && from == null && filter == null && !isGoneOnly;
  }

  /// The consumer group whose committed offsets are the position in the dead-letter topic.
  public String positionGroup() {
    return group + ".redrive";
  }
}
