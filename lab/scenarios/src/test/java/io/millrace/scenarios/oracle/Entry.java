package io.millrace.scenarios.oracle;

import io.millrace.client.record.NewRecord;
import io.millrace.client.record.StoredRecord;
import io.millrace.protocol.record.RecordCursor;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A record that a client has sent, and what is known of its fate.
public final class Entry {
  /// The time of something that has not happened.
  public static final long NEVER = Long.MAX_VALUE;

  /// The most that one record takes in a log, with the header of its batch and a marker.
  private static final int MAX_BYTES = 300;

  private static final String HEADER = "id";

  public final int id;
  final String key;
  final boolean isTombstone;
  final long timestampMs;
  final long sentNanos;

  /// The records of its transaction, or only itself.
  final List<Entry> together;

  /// The topic that it was sent to; null until it has left the client.
  @Nullable TopicLedger topic;

  /// Whether its request had only the name of the topic, which may mean another one by then.
  boolean isByName;

  int partition;
  long offset = -1;

  /// The offset at which a mirror, a table or a queue has shown it.
  long seenOffset = -1;

  /// Its share of its batch and of a marker.
  int bytes = MAX_BYTES;

  /// How many restores have followed it. Each appends an empty batch to skip offsets.
  int laterRestores;

  /// When the cluster acknowledged or showed it. From then on it has to be readable.
  long dueNanos = NEVER;

  /// The client that has had it acknowledged, with the topic name. It sends in the order of the
  /// ids.
  @Nullable Object sender;

  boolean isTransactional;

  /// The records from this id on were sent after the marker of its transaction was written.
  int firstIdAfterMarker = Integer.MAX_VALUE;

  /// Whether its transaction is known to be aborted.
  public boolean isAborted;

  /// Whether its client has reported that it is not stored.
  public boolean isRefused;

  /// The time before which no queue may deliver it.
  public long deliveryMs;

  /// Why it may be absent from now on, whatever the settings become.
  @Nullable Excuse excuse;

  /// Its excuse of compaction from before a rewind. The next audit checks that the rewind has not
  /// taken the later record back.
  @Nullable Excuse replacedBeforeRewind;

  /// Whether it may be gone while earlier records are there, as after compaction.
  boolean mayLeaveHole;

  /// Whether an audit has found it expired, and gone from the start of a log that may be compacted.
  boolean wasGoneFromCompactedStart;

  /// Whether its topic had it at the last audit.
  boolean wasPresent;

  /// Why a restore has lacked it. Unlike a rule of the topic, that may leave earlier values of its
  /// key.
  @Nullable Excuse gap;

  /// Whether a record that a restore has cut off may have replaced it. The backup may still have
  /// had it, while a table had already read the compacted log.
  boolean wasReplacedBeforeRestore;

  /// Whether a rewind has released the cluster from its acknowledgement.
  boolean isReleased;

  /// Whether it belongs to a history that was given up with the disks, so that its offset is free.
  boolean isAbandoned;

  /// Whether it was sent after the copy of the disks that were put back, so that it replaces
  /// nothing.
  boolean isUndone;

  Entry(
      int id,
      String key,
      boolean isTombstone,
      long timestampMs,
      long sentNanos,
      List<Entry> together) {
    this.id = id;
    this.key = key;
    this.isTombstone = isTombstone;
    this.timestampMs = timestampMs;
    this.sentNanos = sentNanos;
    this.together = together;
  }

  /// Its offset, also if only a copy has shown it; -1 if nothing has.
  long knownOffset() {
    return offset < 0 ? seenOffset : offset;
  }

  @Nullable String value() {
    return isTombstone ? null : "%-100d".formatted(id);
  }

  /// Whether a record has the content that was sent.
  boolean matches(StoredRecord<String, String> record) {
    return key.equals(record.key())
        && Objects.equals(value(), record.value())
        && timestampMs == record.timeMs();
  }

  public NewRecord<String, String> toRecord() {
    return NewRecord.<String, String>of(key, value())
        .withHeader(HEADER, Integer.toString(id))
        .withTime(Instant.ofEpochMilli(timestampMs));
  }

  public static int idOf(StoredRecord<?, ?> record) {
    return Integer.parseInt(Objects.requireNonNull(record.header(HEADER)));
  }

  /// The records that brokers write, such as dead letters, may have none.
  static boolean hasId(RecordCursor record) {
    boolean hasId = record.nextHeader() && record.headerKey().equals(HEADER);
    record.rewindHeaders();
    return hasId;
  }

  /// The id is in the first header.
  static int idOf(RecordCursor record) {
    Checks.require(record.nextHeader(), () -> "a record has no id");
    return Integer.parseInt(StandardCharsets.UTF_8.decode(record.headerValue()).toString());
  }

  @Override
  public String toString() {
    return "%s %d (%s-%d@%d, key %s%s%s)"
        .formatted(
            isTombstone ? "tombstone" : "record",
            id,
            topic,
            partition,
            offset,
            key,
            together.size() > 1 ? ", in a transaction of " + together.size() : "",
            dueNanos == NEVER ? "" : ", due since %.3f".formatted(dueNanos / 1e9));
  }

  /// Whether its excuse rests on a later record of its key.
  boolean isReplaced() {
    return excuse == Excuse.COMPACTION || excuse == Excuse.REMOVED_SUCCESSOR;
  }

  void reconsiderReplacement() {
    if (isReplaced()) {
      replacedBeforeRewind = excuse;
      excuse = null;
    }
  }

  void noteGap(Excuse excuse) {
    gap = excuse;
    wasReplacedBeforeRestore |= excuse == Excuse.COMPACTED_BEFORE_RESTORE;
  }
}
