package io.millrace.protocol;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Millrace's own tagged fields in Kafka's messages and records. Each holds a number unless it is
/// documented as a string or bytes. Other readers skip them (KIP-482).
public enum OwnField {
  /// A time in milliseconds since the Unix epoch. For a state, when it began; for a change, when it
  /// was made.
  SINCE_MS(10_000),

  /// In a PartitionRecord: the leader epoch that began with the last unclean election.
  UNCLEAN_EPOCH(10_001),

  /// In a heartbeat response: the milliseconds without a heartbeat after which the controller
  /// fences a broker.
  SESSION_TIMEOUT_MS(10_002),

  /// A string in the description of a partition's log: the data that the log has lost. The first
  /// line lists the missing offsets, as in `7, 12-15`. Each further line is the path of a damaged
  /// file that was kept. In the description of a log directory it lists damaged journal files.
  LOSSES(10_003),
  /// Bytes in a broker's registration and heartbeat, and in the resulting metadata records: the
  /// stamp and the impairment of each log directory.
  DIRECTORIES(10_004),
  /// In a broker's registration and its record: the maximum number of replicas that the broker can
  /// hold.
  MAX_PARTITIONS(10_005),
  /// Bytes in a broker's registration: the ids of some topics for which it has logs.
  HELD_TOPICS(10_006),
  /// A string in the description of a log directory: why it cannot accept records.
  IMPAIRMENT(10_007),
  /// A string in the description of a log directory: one path per line, of records that a follower
  /// has truncated and kept.
  TRUNCATED(10_008),
  /// A string in a registration response: the ids of the broker's log directories that have
  /// reverted to an older state than the cluster last saw.
  WENT_BACK(10_009),
  /// Bytes in a broker's registration: for each log directory its id, and the last stamp that the
  /// broker has seen recorded.
  RECORDED_STAMPS(10_010),

  /// In a broker's metadata records and in its description: its [BrokerMode].
  BROKER_MODE(10_011),

  /// In a partition's metadata records and in a reassignment request: its [Placement].
  PLACEMENT(10_012),

  /// Bytes in a broker's heartbeat: the use of its disks, and the sizes of its largest replicas.
  DISK_USE(10_013),
  /// In the state of a share partition, and in requests for it: a number that changes whenever
  /// finished records become unfinished again. It fences the writes that were sent before.
  GENERATION(10_014),
  /// In a range of that state: when its records may be delivered again, in milliseconds since the
  /// Unix epoch.
  DUE_MS(10_015),
  /// In a range of that state whose records await the dead-letter topic: how their last delivery
  /// ended.
  DEAD_REASON(10_016),
  /// In the summary of that state: the number of finished offsets after the start offset. Kafka's
  /// field has only 32 bits.
  FINISHED_COUNT(10_017),
  /// In a snapshot of that state: 1 if the preceding updates repeat its ranges, so that the
  /// snapshot replaces only the epochs.
  RANGES_IN_UPDATES(10_018),
  /// In that state, and in requests for it: the number of offsets that the log has lost while they
  /// were unfinished.
  LOST_COUNT(10_050),
  /// In that state, and in requests for it: the offset after the last record that was scheduled or
  /// redriven.
  SPARSE_END(10_051),

  /// In a marker to write: when its transaction was decided, in milliseconds since the Unix epoch.
  DECIDED_MS(10_019),

  /// In a RemoveTopicRecord: when the topic was deleted, if it goes to the trash.
  DELETED_MS(10_025),
  /// Bytes in a NoOpRecord: the id of a topic that the trash forgets.
  PURGED_TOPIC(10_026),
  /// Bytes in a NoOpRecord: one deletion of a topic, with transactions that have ended since.
  DELETION(10_027),

  /// A string in a broker's registration and its record: the settings that all brokers share, as
  /// this one was started with them. Each line is `name=value`, without a value if none was given.
  DECLARED_SETTINGS(10_040);

  /// The value of a missing field. It is not written.
  public static final long ABSENT = -1;

  /// Far away from Kafka's tags, which count up from 0 in each message.
  private final int tag;

  OwnField(int tag) {
    this.tag = tag;
  }

  /// Returns this field with `value`, as a list of unknown tagged fields.
  public List<RawTaggedField> of(long value) {
    return value == ABSENT
        ? List.of()
        : List.of(new RawTaggedField(tag, ByteBuffer.allocate(Long.BYTES).putLong(value).flip()));
  }

  /// The same for a string. An empty string is not written.
  public List<RawTaggedField> of(String text) {
    return of(StandardCharsets.UTF_8.encode(text));
  }

  /// The same for bytes. Empty ones are not written.
  public List<RawTaggedField> of(ByteBuffer bytes) {
    return bytes.hasRemaining() ? List.of(new RawTaggedField(tag, bytes)) : List.of();
  }

  /// Reads this field as a string from a message's unknown tagged fields; empty if it is missing.
  public String textIn(List<RawTaggedField> fields) {
    return StandardCharsets.UTF_8.decode(bytesIn(fields)).toString();
  }

  /// Reads this field as bytes from a message's unknown tagged fields; empty if it is missing.
  public ByteBuffer bytesIn(List<RawTaggedField> fields) {
    for (RawTaggedField field : fields) {
      if (field.tag() == tag) {
        return field.data().duplicate();
      }
    }
    return ByteBuffer.allocate(0);
  }

  /// Reads this field as a number from a message's unknown tagged fields; [#ABSENT] if it is
  /// missing.
  public long in(List<RawTaggedField> fields) {
    for (RawTaggedField field : fields) {
      if (field.tag() == tag && field.data().remaining() == Long.BYTES) {
        return field.data().getLong(field.data().position());
      }
    }
    return ABSENT;
  }
}
