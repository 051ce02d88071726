package io.millrace.storage.recovery;

import io.millrace.storage.checkpoint.JournalLoss;
import java.util.Collection;
import java.util.stream.Collectors;

/// Every state that a log can be found in when it is opened, and what is done about it. More than
/// one may apply to a log. "Flushed" is what the last checkpoint says was on stable storage.
///
/// The rule behind the table: a record that may have been acknowledged is never dropped silently.
/// Only bytes beyond the flushed point with nothing valid after them are truncated; all other
/// unreadable data is set aside under another name and reported.
public enum RecoveryCase {
  /// Closed cleanly, and every segment has its checkpointed size: opened without reading.
  CLEAN("was closed cleanly"),

  /// Not closed cleanly, and nothing follows the flushed point.
  ENDS_AT_FLUSHED("ends where it was flushed"),

  /// The journal had records of the last segment in the checkpoint. They were replayed into it
  /// before the other cases were checked ([JournalReplay]).
  JOURNAL_REPLAYED("had records in the journal, which were replayed"),

  /// The last records of the log were in a damaged part of the journal, or may have been
  /// ([JournalLoss]). Their offsets are skipped.
  JOURNAL_DAMAGED("may have lost its last records with a damaged part of the journal"),

  /// Valid batches follow the flushed point, up to the end of the file. They are accepted, and
  /// flushed before they become visible.
  VALID_TAIL("has a valid unflushed tail, which was accepted and flushed"),

  /// An fsync had failed, and only the page cache had the last batches.
  WRITTEN_AGAIN(
      "had records that a failed fsync had left in the page cache, which were written again"),

  /// Beyond the flushed point there is a batch that lacks its end or one of its sectors, and no
  /// valid one after it. That is the write that a crash interrupted. It is truncated.
  TORN_TAIL("has a torn tail, which was truncated"),

  /// As [#TORN_TAIL], with nothing but zeros: the file had grown and its bytes were not written.
  ZERO_TAIL("has a tail of zeros, which was truncated"),

  /// In mode `replicated`, the log ends below its checkpointed high watermark. That mode allows the
  /// loss. A follower copies the records again; a leader skips their offsets, and lists them.
  UNFLUSHED_LOST("has lost committed records that were not flushed yet (durability=replicated)"),

  /// In mode `replicated`, a transaction is open at the end of a log that was not closed cleanly.
  /// It may still be running. Or a power loss has taken its commit marker, which leaves no trace if
  /// the marker came after the last checkpoint.
  MARKER_UNCERTAIN(
      "ends within a transaction, whose commit marker is lost if the machine lost power before it was flushed (durability=replicated)"),

  /// Below the flushed point a batch header cannot be read or the file ends: acknowledged records
  /// may be gone. The segment is set aside, and all valid batches of it are copied to a new one.
  DAMAGED_BELOW_FLUSHED("is damaged below its flushed point"),

  /// Beyond the flushed point there is an invalid batch, but a valid one after it. No crash of
  /// Millrace leaves that. The segment is treated as in [#DAMAGED_BELOW_FLUSHED].
  DAMAGED_BEFORE_VALID("is damaged with valid batches after the damage"),

  /// Beyond the flushed point the log ends with an invalid batch that was written whole, and so may
  /// have been acknowledged. The segment is treated as in [#DAMAGED_BELOW_FLUSHED].
  DAMAGED_LAST_BATCH("ends with a batch that was written whole and is damaged"),

  /// A segment below the flushed one is missing or too short. The offsets of the lost records are
  /// skipped.
  SEGMENT_MISSING("lacks a segment or part of one"),

  /// The first segments are missing, but were not deleted. The log begins after them.
  BEGINNING_MISSING("lacks its first segments"),

  /// The directory of a log that had records holds no segment any more. It starts empty beyond the
  /// offset where it had ended, so that no offset is reused.
  ALL_SEGMENTS_MISSING("has lost all its segments"),

  /// The log was found damaged earlier, and the loss is still unresolved.
  STILL_DAMAGED("was found damaged before"),

  /// A sealed segment has more bytes than it was sealed with: the excess is truncated.
  SEALED_SEGMENT_LONGER("has a sealed segment with bytes after its end, which were truncated"),

  /// An index is missing, differs in size from the checkpoint, does not ascend, or has entries
  /// beyond the end of its segment: rebuilt from the segment. (An index that turns out wrong later,
  /// at a look-up, is rebuilt then.)
  INDEX_REBUILT("had a missing or wrong index, which was rebuilt"),

  /// The producer snapshot is missing or damaged: producers are collected from an older one, or
  /// from all batch headers of the log.
  SNAPSHOT_REBUILT("had no usable producer snapshot, it was rebuilt from the log"),

  /// Files of an interrupted deletion or replacement: removed.
  LEFTOVERS_REMOVED("had leftover files, which were removed"),

  /// A `.swap` file, which this version never writes: set aside.
  SWAP_SET_ASIDE("had a .swap file, which was set aside"),

  /// No checkpoint contains this log, or it was damaged, or has another topic id. Every byte is
  /// beyond the flushed point, and is read.
  NO_CHECKPOINT("is not in the checkpoint and was read in full"),

  /// The log start offset is beyond the recovered end of the log: the log restarts there, empty.
  START_BEYOND_END("ended before its start offset and was emptied");

  private final String text;

  RecoveryCase(String text) {
    this.text = text;
  }

  /// The text for the operator, which follows the name of the log.
  String text() {
    return text;
  }

  /// Returns the cases worth logging, as a text for the operator that follows the name of the log.
  /// Empty if the log was healthy.
  public static String textOf(Collection<RecoveryCase> cases) {
    return cases.stream()
        .filter(found -> !found.isOrdinary())
        .sorted()
        .map(RecoveryCase::text)
        .collect(Collectors.joining("; it "));
  }

  /// Whether acknowledged records may be lost, which needs an operator's attention.
  public boolean isDamage() {
    return switch (this) {
      case JOURNAL_DAMAGED,
          DAMAGED_LAST_BATCH,
          DAMAGED_BELOW_FLUSHED,
          DAMAGED_BEFORE_VALID,
          SEGMENT_MISSING,
          BEGINNING_MISSING,
          ALL_SEGMENTS_MISSING,
          STILL_DAMAGED ->
          true;
      case CLEAN,
          ENDS_AT_FLUSHED,
          JOURNAL_REPLAYED,
          VALID_TAIL,
          WRITTEN_AGAIN,
          TORN_TAIL,
          ZERO_TAIL,
          UNFLUSHED_LOST,
          MARKER_UNCERTAIN,
          SEALED_SEGMENT_LONGER,
          INDEX_REBUILT,
          SNAPSHOT_REBUILT,
          LEFTOVERS_REMOVED,
          SWAP_SET_ASIDE,
          NO_CHECKPOINT,
          START_BEYOND_END ->
          false;
    };
  }

  /// Whether the case is part of ordinary operation and not worth logging.
  boolean isOrdinary() {
    return this == CLEAN
        || this == ENDS_AT_FLUSHED
        || this == JOURNAL_REPLAYED
        || this == VALID_TAIL
        || this == NO_CHECKPOINT;
  }
}
