package io.millrace.storage.file;

import io.millrace.protocol.TopicPartition;
import io.millrace.storage.checkpoint.DamageMark;
import io.millrace.storage.recovery.RestoredSegments;
import io.millrace.storage.segment.LinkedSegments;
import java.util.HexFormat;
import java.util.Optional;

/// The names of Kafka's log directory layout.
public final class LogNames {
  public static final String LOG = ".log";
  public static final String OFFSET_INDEX = ".index";
  public static final String TIME_INDEX = ".timeindex";
  public static final String TRANSACTION_INDEX = ".txnindex";
  public static final String SNAPSHOT = ".snapshot";
  public static final String DELETED = ".deleted";

  /// The suffix of a replaced segment's files. Unlike [#DELETED], it does not mean that the
  /// segment's offsets were removed on purpose.
  public static final String REPLACED = ".replaced" + DELETED;

  /// The suffix of files that recovery sets aside instead of deleting them.
  public static final String QUARANTINED = ".quarantined";

  /// The suffix of a segment that an operator has put back, for [RestoredSegments].
  public static final String RESTORED = ".restored";

  /// The file of a [DamageMark].
  public static final String DAMAGED = "damaged";

  /// The marker file for a log whose first segments are missing. It stays until the loss is dealt
  /// with.
  public static final String BEGINNING_LOST = "beginning-lost";

  /// Has the lost first offsets that an operator has restored. The store may begin after them.
  public static final String BEGINNING_RESTORED = "beginning-restored";

  /// The file that exists while the log is being truncated.
  public static final String BEING_TRUNCATED = "being-cut";

  /// The suffix of the data salvaged from a damaged segment, until it replaces that segment.
  public static final String SALVAGED = ".salvaged";

  /// The file that says which segments are [LinkedSegments].
  public static final String LINKED = "linked-below";

  public static final String SWAP = ".swap";
  public static final String CLEANED = ".cleaned";
  public static final String TEMPORARY = ".tmp";
  public static final String LEADER_EPOCHS = "leader-epoch-checkpoint";

  /// Has the ids of a log directory. A mount point without its disk lacks it.
  public static final String IDENTITY_FILE = "meta.properties";

  static final String PARTITION_METADATA = "partition.metadata";
  public static final String DELETED_DIRECTORY = "-delete";
  public static final String STRAY_DIRECTORY = "-stray";
  public static final String FUTURE_DIRECTORY = "-future";
  public static final String TRUNCATED_DIRECTORY = "-truncated";
  public static final String TRASH_DIRECTORY = "-trash";

  private static final int OFFSET_DIGITS = 20;
  private static final int MAX_NAME_LENGTH = 255;
  private static final int UNIQUE_DIGITS = 32;

  private LogNames() {}

  /// `<offset, 20 digits><suffix>`.
  public static String file(long offset, String suffix) {
    String digits = Long.toString(offset);
    return "0".repeat(OFFSET_DIGITS - digits.length()) + digits + suffix;
  }

  /// Parses the offset from a name that [#file] builds with this suffix; empty for any other name.
  public static Optional<Long> offset(String name, String suffix) {
    if (name.length() != OFFSET_DIGITS + suffix.length() || !name.endsWith(suffix)) {
      return Optional.empty();
    }
    String digits = name.substring(0, OFFSET_DIGITS);
    if (!digits.chars().allMatch(c -> c >= '0' && c <= '9')) {
      return Optional.empty();
    }
    try {
      return Optional.of(Long.parseLong(digits));
    } catch (NumberFormatException beyondLong) {
      return Optional.empty();
    }
  }

  /// Parses the offset that starts the name of a segment file or snapshot; -1 for any other name.
  public static long offsetIn(String name) {
    return name.length() > OFFSET_DIGITS && name.charAt(OFFSET_DIGITS) == '.'
        ? offset(name.substring(0, OFFSET_DIGITS), "").orElse(-1L)
        : -1;
  }

  /// Whether this is the name of a segment's `.log` file, with or without a further suffix.
  static boolean isSegment(String name) {
    return name.startsWith(LOG, OFFSET_DIGITS);
  }

  /// The partition whose directory has this name; empty for any other name.
  public static Optional<TopicPartition> partition(String directoryName) {
    int dash = directoryName.lastIndexOf('-');
    if (dash <= 0 || dash == directoryName.length() - 1) {
      return Optional.empty();
    }
    try {
      String number = directoryName.substring(dash + 1);
      int partition = Integer.parseInt(number);
      return partition >= 0 && number.equals(Integer.toString(partition))
          ? Optional.of(new TopicPartition(directoryName.substring(0, dash), partition))
          : Optional.empty();
    } catch (NumberFormatException notANumber) {
      return Optional.empty();
    }
  }

  /// The partition whose log is being moved into a directory of this name; empty for any other
  /// name.
  public static Optional<TopicPartition> future(String directoryName) {
    return departed(directoryName, FUTURE_DIRECTORY);
  }

  /// Parses the partition from a name that [#departing] builds with this suffix; empty for any
  /// other name. A long topic name is shortened in such names.
  public static Optional<TopicPartition> departed(String directoryName, String suffix) {
    int dot = directoryName.length() - suffix.length() - UNIQUE_DIGITS - 1;
    return dot > 0
            && directoryName.endsWith(suffix)
            && directoryName.charAt(dot) == '.'
            && directoryName
                .chars()
                .skip(dot + 1L)
                .limit(UNIQUE_DIGITS)
                .allMatch(HexFormat::isHexDigit)
        ? partition(directoryName.substring(0, dot))
        : Optional.empty();
  }

  /// Whether [#departing] may have built this name for the partition.
  public static boolean isDeparting(String directoryName, TopicPartition partition, String suffix) {
    return departed(directoryName, suffix)
        .equals(departed(departing(partition, 0, 0, suffix), suffix));
  }

  /// The first of the two numbers in a name that [#departed] accepts.
  public static long firstUnique(String directoryName, String suffix) {
    int from = directoryName.length() - suffix.length() - UNIQUE_DIGITS;
    return HexFormat.fromHexDigitsToLong(directoryName, from, from + UNIQUE_DIGITS / 2);
  }

  /// The second of the two numbers in a name that [#departed] accepts.
  public static long secondUnique(String directoryName, String suffix) {
    int to = directoryName.length() - suffix.length();
    return HexFormat.fromHexDigitsToLong(directoryName, to - UNIQUE_DIGITS / 2, to);
  }

  /// The name of a partition's directory that is being deleted, set aside or moved here:
  /// `<topic>-<partition>.<unique><suffix>`. The topic is shortened if the name would be too long.
  public static String departing(
      TopicPartition partition, long unique1, long unique2, String suffix) {
    String tail = "-" + partition.partition() + "." + hex(unique1) + hex(unique2) + suffix;
    String topic = partition.topic();
    int room = MAX_NAME_LENGTH - tail.length();
    return (topic.length() > room ? topic.substring(0, room) : topic) + tail;
  }

  private static String hex(long value) {
    String digits = Long.toHexString(value);
    return "0".repeat(16 - digits.length()) + digits;
  }
}
