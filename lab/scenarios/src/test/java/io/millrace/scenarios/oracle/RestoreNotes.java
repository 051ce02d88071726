package io.millrace.scenarios.oracle;

import io.millrace.protocol.Uuid;
import io.millrace.storage.file.OffsetRange;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// What a restore has told the operator, and the records that this excuses. A note counts only if
/// the history has a cause for it.
///
/// @param restored the offsets that the backup has of each partition
public record RestoreNotes(List<String> lines, Ranges restored) {
  public static final RestoreNotes NONE =
      new RestoreNotes(List.of(), (_, _) -> new OffsetRange(0, Long.MAX_VALUE));

  private static final Pattern UNREAD_ROWS =
      Pattern.compile(
          "Topic '(.+)' has a table that lacks the rows of partition (\\d+), offsets (\\d+) to (\\d+)");

  public interface Ranges {
    OffsetRange of(Uuid topicId, int partition);
  }

  private boolean has(String beginning) {
    return lines.stream().anyMatch(line -> line.startsWith(beginning));
  }

  private boolean has(TopicLedger topic, String predicate) {
    return topic.names.stream().anyMatch(name -> has("Topic '%s' %s".formatted(name, predicate)));
  }

  public boolean isLeftOut(TopicLedger topic) {
    return topic.mayBeDeleted && has(topic, "is not restored");
  }

  boolean isReset(String group, TopicLedger topic) {
    return topic.names.stream()
        .anyMatch(name -> has("Group '%s' reads topic '%s' from its start".formatted(group, name)));
  }

  /// Whether a note names the record among those whose rows a table has to read again.
  boolean namesRow(TopicLedger topic, Entry entry) {
    long offset = entry.offset < 0 ? entry.seenOffset : entry.offset;
    return lines.stream()
        .map(UNREAD_ROWS::matcher)
        .anyMatch(
            note ->
                note.lookingAt()
                    && topic.names.contains(note.group(1))
                    && Integer.parseInt(note.group(2)) == entry.partition
                    && Long.parseLong(note.group(3)) <= offset
                    && offset <= Long.parseLong(note.group(4))
                    && topic.mayHaveTransactionAt(entry.partition, Long.parseLong(note.group(3)))
                    && offset < restored.of(topic.id, entry.partition).to());
  }

  /// @param horizonNanos the restored time
  Optional<Excuse> excuse(TopicLedger topic, Entry entry, long horizonNanos) {
    if ((topic.mayBeDeleted || topic.mayHavePausedUploads) && has(topic, "has only the records")) {
      OffsetRange range = restored.of(topic.id, entry.partition);
      long end = range.to();
      // Without its backup, a topic that is not tiered also loses what was uploaded before.
      long start = topic.partition(entry.partition).wasTieredBySetting ? 0 : range.from();
      boolean isOutside = entry.offset < start || entry.offset >= end;
      if ((isOutside
              && !topic.partition(entry.partition).uploads.hasKept(entry.offset, horizonNanos))
          || (entry.isTransactional && topic.markerSpan(entry).to() > end)) {
        return Optional.of(Excuse.NOT_UPLOADED);
      }
    }
    boolean warnsOfCompaction =
        has(topic, "may lack records")
            || has("The backup's history begins")
            || has("What was deleted shortly after");
    return warnsOfCompaction
            && topic.mayReplace(entry)
            && topic.successors(entry).anyMatch(each -> each.dueNanos >= horizonNanos)
        ? Optional.of(Excuse.COMPACTED_BEFORE_RESTORE)
        : Optional.empty();
  }
}
