package io.millrace.protocol;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Our own tagged fields in Kafka's messages and records. Each is a number, or a text or bytes if
/// it says so. Readers that do not know them skip them (KIP-482).
public enum OwnField {
  /// A time in milliseconds since the Unix epoch. For a state, when it began; for a change, when it
  /// was made.
  SINCE_MS(10_000),

  /// In a PartitionRecord: the leader epoch that began with the last unclean election.
  UNCLEAN_EPOCH(10_001),

  /// In the response to a heartbeat: the silence in milliseconds after which the controller fences
  /// a broker.
  SESSION_TIMEOUT_MS(10_002),

  /// A text in the description of a partition's log: what the log has lost. The first line has the
  /// missing offsets, as in `7, 12-15`. Each other line is the path of a damaged file that was
  /// kept.
  LOSSES(10_003),
  /// Bytes in a broker's registration and heartbeat, and in the records made of them: the stamp and
  /// the impairment of each log directory.
  DIRECTORIES(10_004),
  /// In a broker's registration and its record: the most replicas that the broker can hold.
  MAX_PARTITIONS(10_005),
  /// Bytes in a broker's registration: the ids of some topics that it has logs of.
  HELD_TOPICS(10_006),
  /// A text in the description of a log directory: why it cannot take records.
  IMPAIRMENT(10_007),
  /// A text in the description of a log directory: on each line the path of records that a follower
  /// has cut off and kept.
  TRUNCATED(10_008),
  /// A text in the response to a registration: the ids of the broker's log directories that are
  /// older than the cluster has seen them.
  WENT_BACK(10_009),
  /// Bytes in a broker's registration: for each log directory its id, and the last stamp that the
  /// broker has seen recorded.
  RECORDED_STAMPS(10_010);

  /// The value of a missing field. It is not written.
  public static final long ABSENT = -1;

  /// Far away from Kafka's tags, which count up from 0 in each message.
  private final int tag;

  OwnField(int tag) {
    this.tag = tag;
  }

  /// The unknown tagged fields of a message with this field.
  public List<RawTaggedField> of(long value) {
    return value == ABSENT
        ? List.of()
        : List.of(new RawTaggedField(tag, ByteBuffer.allocate(Long.BYTES).putLong(value).flip()));
  }

  /// The same for a text. An empty one is not written.
  public List<RawTaggedField> of(String text) {
    return of(StandardCharsets.UTF_8.encode(text));
  }

  /// The same for bytes. Empty ones are not written.
  public List<RawTaggedField> of(ByteBuffer bytes) {
    return bytes.hasRemaining() ? List.of(new RawTaggedField(tag, bytes)) : List.of();
  }

  /// The text among a message's unknown tagged fields, empty if it is missing.
  public String textIn(List<RawTaggedField> fields) {
    return StandardCharsets.UTF_8.decode(bytesIn(fields)).toString();
  }

  /// The bytes among a message's unknown tagged fields, none if they are missing.
  public ByteBuffer bytesIn(List<RawTaggedField> fields) {
    for (RawTaggedField field : fields) {
      if (field.tag() == tag) {
        return field.data().duplicate();
      }
    }
    return ByteBuffer.allocate(0);
  }

  /// The value among a message's unknown tagged fields, [#ABSENT] if it is missing.
  public long in(List<RawTaggedField> fields) {
    for (RawTaggedField field : fields) {
      if (field.tag() == tag && field.data().remaining() == Long.BYTES) {
        return field.data().getLong(field.data().position());
      }
    }
    return ABSENT;
  }
}
