package io.millrace.coordinator.group.offset;

import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.OffsetFetchResponse.OffsetFetchResponsePartitions;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.Objects;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/// The offsets of a topic in a response. The elements are created on access, so that a response
/// with all offsets takes less heap than the offsets do.
final class FetchedPartitions extends AbstractList<OffsetFetchResponsePartitions>
    implements RandomAccess {
  /// Stands in for the metadata of an offset that a transaction is about to replace.
  private static final Object UNSTABLE = new Object();

  /// For each offset its partition and leader epoch, then the offset itself.
  private long[] words = new long[2];

  private @Nullable Object @Nullable [] metadata;
  private int size;

  void append(int partition, CommittedOffset offset, boolean isUnstable) {
    if (2 * size == words.length) {
      words = Arrays.copyOf(words, 2 * (size + 1 + size / 4));
    }
    words[2 * size] =
        (long) partition << Integer.SIZE | Integer.toUnsignedLong(offset.leaderEpoch());
    words[2 * size + 1] = offset.offset();
    if (isUnstable || !offset.metadata().isEmpty()) {
      if (metadata == null || metadata.length <= size) {
        metadata = Arrays.copyOf(metadata == null ? new Object[0] : metadata, words.length / 2);
      }
      metadata[size] = isUnstable ? UNSTABLE : offset.metadata();
    }
    size++;
  }

  @Override
  public OffsetFetchResponsePartitions get(int index) {
    long first = words[2 * Objects.checkIndex(index, size)];
    int partition = (int) (first >> Integer.SIZE);
    Object extra = metadata == null || index >= metadata.length ? null : metadata[index];
    if (UNSTABLE.equals(extra)) {
      return none(partition, ErrorCode.UNSTABLE_OFFSET_COMMIT);
    }
    return OffsetFetchResponsePartitions.builder()
        .partitionIndex(partition)
        .committedOffset(words[2 * index + 1])
        .committedLeaderEpoch((int) first)
        .metadata(extra instanceof String text ? text : "")
        .build();
  }

  @Override
  public int size() {
    return size;
  }

  /// The element for a partition without an offset.
  static OffsetFetchResponsePartitions none(int partition, ErrorCode error) {
    return OffsetFetchResponsePartitions.builder()
        .partitionIndex(partition)
        .committedOffset(-1)
        .committedLeaderEpoch(-1)
        .metadata("")
        .errorCode(error.code())
        .build();
  }
}
