package io.millrace.coordinator.group.offset;

import io.millrace.coordinator.HeapSizes;
import io.millrace.protocol.Uuid;
import java.util.Arrays;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/// The committed offsets of one group for up to 256 neighbouring partitions of one topic, packed
/// into an array. An object for each offset would take three times the heap.
final class OffsetBlock {
  /// By group, topic and partitions.
  static final Comparator<OffsetBlock> ORDER =
      (one, other) -> {
        int order = one.groupId.compareTo(other.groupId);
        order = order != 0 ? order : one.topic.compareTo(other.topic);
        return order != 0 ? order : Integer.compare(one.number, other.number);
      };

  /// The heap size of a block without offsets, with its entry in a tree.
  static final int BLOCK_BYTES = 128;

  /// The heap size of an offset without metadata, including spare array capacity.
  static final int OFFSET_BYTES = 42;

  private static final int EXTRA_BYTES = 64;
  private static final int SHIFT = 8;
  private static final int SLOT_MASK = (1 << SHIFT) - 1;
  private static final long WITHOUT_TOPIC_ID = 1 << SHIFT;

  // The longs per offset. The first holds the leader epoch, a flag, and the partition's low bits.
  private static final int WORDS = 4;
  private static final int RECORD_OFFSET = 1;
  private static final int OFFSET = 2;
  private static final int COMMIT_MS = 3;

  private static final long[] NO_WORDS = {};

  /// Fields that few offsets have.
  private record Extra(String metadata, long expireMs, Uuid topicId) {}

  final String groupId;
  final String topic;
  private final int number;
  private long topicIdHigh;
  private long topicIdLow;
  private int size;
  private long[] words = NO_WORDS;
  private @Nullable Extra @Nullable [] extras;

  /// Creates the empty block for a partition.
  OffsetBlock(String groupId, String topic, int partition) {
    this.groupId = groupId;
    this.topic = topic;
    this.number = numberOf(partition);
  }

  static int numberOf(int partition) {
    return partition >> SHIFT;
  }

  int size() {
    return size;
  }

  /// Returns the index of a partition, or its insertion point encoded as in [Arrays#binarySearch].
  int indexOf(int partition) {
    int low = 0;
    int high = size - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int order = Integer.compare(partitionAt(middle), partition);
      if (order == 0) {
        return middle;
      }
      low = order < 0 ? middle + 1 : low;
      high = order < 0 ? high : middle - 1;
    }
    return -low - 1;
  }

  int partitionAt(int index) {
    return number << SHIFT | ((int) words[index * WORDS] & SLOT_MASK);
  }

  CommittedOffset at(int index) {
    int at = index * WORDS;
    Extra extra = extraAt(index);
    Uuid topicId =
        (words[at] & WITHOUT_TOPIC_ID) != 0 ? Uuid.ZERO : new Uuid(topicIdHigh, topicIdLow);
    return new CommittedOffset(
        words[at + RECORD_OFFSET],
        words[at + OFFSET],
        (int) (words[at] >> Integer.SIZE),
        extra == null ? "" : extra.metadata(),
        words[at + COMMIT_MS],
        extra == null ? -1 : extra.expireMs(),
        extra == null ? topicId : extra.topicId());
  }

  private @Nullable Extra extraAt(int index) {
    return extras == null ? null : extras[index];
  }

  /// The heap that an offset takes beyond [#OFFSET_BYTES].
  static long extraBytes(String metadata, long expireMs) {
    return metadata.isEmpty() && expireMs == -1 ? 0 : EXTRA_BYTES + HeapSizes.of(metadata);
  }

  long extraBytesAt(int index) {
    Extra extra = extraAt(index);
    return extra == null ? 0 : EXTRA_BYTES + HeapSizes.of(extra.metadata());
  }

  /// Stores an offset. Returns how much the block's heap size has grown.
  long put(int partition, CommittedOffset committed) {
    int index = indexOf(partition);
    long growth = index < 0 ? OFFSET_BYTES : -extraBytesAt(index);
    if (index < 0) {
      index = -index - 1;
      insert(index);
    }
    Uuid id = committed.topicId();
    if (topicIdHigh == 0 && topicIdLow == 0) {
      topicIdHigh = id.mostSignificantBits();
      topicIdLow = id.leastSignificantBits();
    }
    int at = index * WORDS;
    words[at] =
        (long) committed.leaderEpoch() << Integer.SIZE
            | (id.isZero() ? WITHOUT_TOPIC_ID : 0)
            | (partition & SLOT_MASK);
    words[at + RECORD_OFFSET] = committed.recordOffset();
    words[at + OFFSET] = committed.offset();
    words[at + COMMIT_MS] = committed.commitMs();
    boolean isPlain =
        extraBytes(committed.metadata(), committed.expireMs()) == 0
            && committed.isOf(new Uuid(topicIdHigh, topicIdLow));
    if (!isPlain && extras == null) {
      extras = new Extra[words.length / WORDS];
    }
    if (extras != null) {
      extras[index] = isPlain ? null : new Extra(committed.metadata(), committed.expireMs(), id);
    }
    return growth + extraBytesAt(index);
  }

  private void insert(int index) {
    if (size * WORDS == words.length) {
      resize(size + 1 + size / 8);
    }
    move(index, index + 1, size - index);
    size++;
  }

  /// Removes an offset. Returns how much the block's heap size has shrunk.
  long removeAt(int index) {
    long bytes = OFFSET_BYTES + extraBytesAt(index);
    size--;
    move(index + 1, index, size - index);
    if (extras != null) {
      extras[size] = null;
    }
    if (words.length / WORDS > size + 1 + size / 8) {
      resize(size);
    }
    return bytes;
  }

  private void move(int from, int to, int count) {
    System.arraycopy(words, from * WORDS, words, to * WORDS, count * WORDS);
    if (extras != null) {
      System.arraycopy(extras, from, extras, to, count);
    }
  }

  private void resize(int capacity) {
    words = Arrays.copyOf(words, capacity * WORDS);
    extras = extras == null ? null : Arrays.copyOf(extras, capacity);
  }
}
