package io.millrace.client.admin;

import java.nio.ByteBuffer;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The state of a share group in one partition.
///
/// Only Millrace reports more than the start offset and the lag. It knows what records wait for
/// only while the partition's leader has the group's state in memory, as it has while the group
/// consumes.
///
/// @param startOffset the offset of the oldest unfinished record; -1 if the group has not started
///   in the partition, or if `problem` says why it is unknown
/// @param lag the number of unfinished records; -1 if it is unknown
/// @param counts what those records wait for; null if that is unknown
/// @param expired the offsets that retention, a trim or compaction removed while they were
///   unfinished, since the group's start offset was last set
/// @param nextDue when the next scheduled record or retry is due; null if there is none
/// @param fullLimit the setting whose limit keeps further records from being delivered; null if
///   none does
/// @param problem why the state or dead letters cannot be read or stored; null if they can
/// @param blocker the record that holds up the most others of its key, or else the oldest one that
///   was delivered and is unfinished; null if there is none
public record QueueStatus(
    long startOffset,
    long lag,
    @Nullable Counts counts,
    long expired,
    @Nullable Instant nextDue,
    @Nullable String fullLimit,
    @Nullable String problem,
    @Nullable Blocker blocker) {

  /// The unfinished records of a partition, by what they wait for.
  ///
  /// @param unread offsets that the leader has not looked at yet
  /// @param ready records that the next fetch can get
  /// @param acquired records that members hold
  /// @param waitingForKey records behind an unfinished record with the same key
  /// @param waitingForRetry records whose backoff has not ended
  /// @param scheduled records whose delivery time has not come
  /// @param waitingForDeadLetterTopic records that are given up, but not yet in that topic
  public record Counts(
      long unread,
      long ready,
      long acquired,
      long waitingForKey,
      long waitingForRetry,
      long scheduled,
      long waitingForDeadLetterTopic) {
    long total() {
      return unread
          + ready
          + acquired
          + waitingForKey
          + waitingForRetry
          + scheduled
          + waitingForDeadLetterTopic;
    }
  }

  /// An unfinished record that others may wait for.
  ///
  /// @param key the first 256 bytes of its key; null if it has none, or if the client may not read
  ///   the topic
  /// @param state `ready`, `acquired`, `waiting_for_retry` or `waiting_for_dead_letter_topic`
  /// @param memberId the member that holds it; null if none does
  /// @param until when its lock or its backoff ends; null if it has neither
  /// @param recordsBehind the records with the same key that wait for it
  public record Blocker(
      long offset,
      @Nullable ByteBuffer key,
      String state,
      int deliveryCount,
      @Nullable String memberId,
      @Nullable Instant until,
      long recordsBehind) {}
}
