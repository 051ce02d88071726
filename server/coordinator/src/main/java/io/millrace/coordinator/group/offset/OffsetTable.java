package io.millrace.coordinator.group.offset;

import io.millrace.coordinator.HeapSizes;
import io.millrace.coordinator.Machine;
import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.record.OffsetCommitKey;
import io.millrace.coordinator.group.record.OffsetCommitValue;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The offsets that groups have committed: hard state.
///
/// Offsets that are committed in a transaction are *pending* until the transaction ends (KIP-447).
/// If there is another commit for the same partition, the later one in the log wins.
final class OffsetTable {

  /// The heap size of a pending offset without metadata, with its share of a transaction.
  private static final int PENDING_BYTES = 480;

  private final TreeSet<OffsetBlock> blocks = new TreeSet<>(OffsetBlock.ORDER);

  /// The pending offsets, by producer id.
  private final TreeMap<Long, TreeMap<GroupPartition, CommittedOffset>> pending = new TreeMap<>();

  /// The epoch of each producer that has committed offsets in a transaction that has not ended.
  private final TreeMap<Long, Short> epochs = new TreeMap<>();

  /// The producers that have pending offsets for a partition.
  private final TreeMap<GroupPartition, TreeSet<Long>> producers = new TreeMap<>();

  private long heapBytes;
  private long size;

  /// The offset that a group has committed for a partition.
  record Entry(String topic, int partition, CommittedOffset offset) {}

  /// A partition for which a group commits offsets.
  record GroupPartition(String groupId, String topic, int partition)
      implements Comparable<GroupPartition> {
    @Override
    public int compareTo(GroupPartition other) {
      int order = groupId.compareTo(other.groupId);
      if (order == 0) {
        order = topic.compareTo(other.topic);
      }
      return order == 0 ? Integer.compare(partition, other.partition) : order;
    }
  }

  void apply(StateRecord record, Machine.Provenance provenance) {
    OffsetCommitKey key = (OffsetCommitKey) record.key();
    GroupPartition place = new GroupPartition(key.group(), key.topic(), key.partition());
    if (!(record.value() instanceof OffsetCommitValue value)) {
      remove(place);
      return;
    }
    CommittedOffset committed = CommittedOffset.of(value, provenance.offset());
    if (provenance.isTransactional()) {
      GroupPartition kept =
          new GroupPartition(key.group().intern(), key.topic().intern(), key.partition());
      CommittedOffset before =
          pending
              .computeIfAbsent(provenance.producerId(), _ -> new TreeMap<>())
              .put(kept, committed);
      heapBytes += pendingBytes(committed) - pendingBytes(before);
      producers.computeIfAbsent(kept, _ -> new TreeSet<>()).add(provenance.producerId());
      epochs.put(provenance.producerId(), provenance.producerEpoch());
    } else {
      put(place, committed);
    }
  }

  private static long pendingBytes(@Nullable CommittedOffset offset) {
    return offset == null ? 0 : pendingBytes(offset.metadata());
  }

  static long pendingBytes(String metadata) {
    return PENDING_BYTES + HeapSizes.of(metadata);
  }

  /// The block that would hold this offset; null if there is none.
  @Nullable OffsetBlock block(String groupId, String topic, int partition) {
    OffsetBlock wanted = new OffsetBlock(groupId, topic, partition);
    OffsetBlock found = blocks.floor(wanted);
    return found != null && OffsetBlock.ORDER.compare(found, wanted) == 0 ? found : null;
  }

  private void put(GroupPartition place, CommittedOffset committed) {
    OffsetBlock block = block(place.groupId(), place.topic(), place.partition());
    if (block == null) {
      // Each record has its own copies of the names.
      block = new OffsetBlock(place.groupId().intern(), place.topic().intern(), place.partition());
      blocks.add(block);
      heapBytes += OffsetBlock.BLOCK_BYTES;
    }
    size -= block.size();
    heapBytes += block.put(place.partition(), committed);
    size += block.size();
  }

  private void remove(GroupPartition place) {
    OffsetBlock block = block(place.groupId(), place.topic(), place.partition());
    int index = block == null ? -1 : block.indexOf(place.partition());
    if (block != null && index >= 0) {
      heapBytes -= block.removeAt(index);
      size--;
      if (block.size() == 0) {
        blocks.remove(block);
        heapBytes -= OffsetBlock.BLOCK_BYTES;
      }
    }
    TreeSet<Long> open = producers.remove(place);
    if (open != null) {
      open.forEach(producerId -> removePending(producerId, place));
    }
  }

  private void removePending(long producerId, GroupPartition place) {
    TreeMap<GroupPartition, CommittedOffset> offsets = pending.get(producerId);
    if (offsets != null) {
      heapBytes -= pendingBytes(offsets.remove(place));
      if (offsets.isEmpty()) {
        // Its epoch stays: the transaction is open in the log until its marker arrives.
        pending.remove(producerId);
      }
    }
  }

  /// Commits or discards the pending offsets of a transaction.
  void applyMarker(Machine.EndMarker marker) {
    TreeMap<GroupPartition, CommittedOffset> ended = pending.remove(marker.producerId());
    epochs.remove(marker.producerId());
    if (ended == null) {
      return;
    }
    ended.forEach(
        (place, committed) -> {
          heapBytes -= pendingBytes(committed);
          TreeSet<Long> open = producers.get(place);
          if (open != null) {
            open.remove(marker.producerId());
            if (open.isEmpty()) {
              producers.remove(place);
            }
          }
          if (marker.isCommit()) {
            CommittedOffset earlier = find(place.groupId(), place.topic(), place.partition());
            if (earlier == null || earlier.recordOffset() < committed.recordOffset()) {
              put(place, committed);
            }
          }
        });
  }

  long heapBytes() {
    return heapBytes;
  }

  /// The number of committed offsets.
  long size() {
    return size;
  }

  /// Calls `action` at least once for each group with committed or pending offsets.
  void forEachGroup(Consumer<String> action) {
    blocks.forEach(block -> action.accept(block.groupId));
    producers.keySet().forEach(place -> action.accept(place.groupId()));
  }

  @Nullable CommittedOffset find(String groupId, String topic, int partition) {
    OffsetBlock block = block(groupId, topic, partition);
    int index = block == null ? -1 : block.indexOf(partition);
    return block == null || index < 0 ? null : block.at(index);
  }

  /// The blocks of a group, in order.
  SortedSet<OffsetBlock> blocksOf(String groupId) {
    return blocks.subSet(
        new OffsetBlock(groupId, "", Integer.MIN_VALUE),
        new OffsetBlock(groupId + "\0", "", Integer.MIN_VALUE));
  }

  /// The offsets of a group, by topic and partition.
  Iterable<Entry> of(String groupId) {
    return entries(blocksOf(groupId));
  }

  Iterable<Entry> of(String groupId, String topic) {
    return entries(
        blocks.subSet(
            new OffsetBlock(groupId, topic, Integer.MIN_VALUE),
            new OffsetBlock(groupId, topic + "\0", Integer.MIN_VALUE)));
  }

  /// Unpacks one offset at a time.
  private static Iterable<Entry> entries(SortedSet<OffsetBlock> some) {
    return () ->
        new Iterator<>() {
          private final Iterator<OffsetBlock> rest = some.iterator();
          private OffsetBlock block = new OffsetBlock("", "", 0);
          private int index;

          @Override
          public boolean hasNext() {
            return index < block.size() || rest.hasNext();
          }

          @Override
          public Entry next() {
            if (index == block.size()) {
              block = rest.next();
              index = 0;
            }
            index++;
            return new Entry(block.topic, block.partitionAt(index - 1), block.at(index - 1));
          }
        };
  }

  /// The names of all topics with offsets, by topic id where that is known.
  Map<Uuid, String> topicIds() {
    Map<Uuid, String> found = new TreeMap<>();
    entries(blocks).forEach(entry -> found.put(entry.offset().topicId(), entry.topic()));
    pending
        .values()
        .forEach(
            offsets ->
                offsets.forEach((place, offset) -> found.put(offset.topicId(), place.topic())));
    found.remove(Uuid.ZERO);
    return found;
  }

  /// The last partition of each topic that has offsets.
  SortedMap<String, Integer> lastPartitions() {
    TreeMap<String, Integer> last = new TreeMap<>();
    blocks.forEach(
        block -> last.merge(block.topic, block.partitionAt(block.size() - 1), Math::max));
    producers.keySet().forEach(place -> last.merge(place.topic(), place.partition(), Math::max));
    return last;
  }

  /// The partitions for which a group has pending offsets.
  SortedSet<GroupPartition> pendingOf(String groupId) {
    return producers
        .navigableKeySet()
        .subSet(
            new GroupPartition(groupId, "", Integer.MIN_VALUE),
            new GroupPartition(groupId + "\0", "", Integer.MIN_VALUE));
  }

  boolean isPending(String groupId, String topic, int partition) {
    return producers.containsKey(new GroupPartition(groupId, topic, partition));
  }

  /// The pending offsets for a partition.
  List<CommittedOffset> pendingAt(GroupPartition place) {
    List<CommittedOffset> found = new ArrayList<>();
    for (long producerId : producers.getOrDefault(place, new TreeSet<>())) {
      TreeMap<GroupPartition, CommittedOffset> offsets =
          pending.getOrDefault(producerId, new TreeMap<>());
      found.add(Objects.requireNonNull(offsets.get(place)));
    }
    return found;
  }

  /// The epoch in which a producer has committed offsets in a transaction that has not ended; -1 if
  /// there is none.
  short pendingEpoch(long producerId) {
    return epochs.getOrDefault(producerId, (short) -1);
  }

  /// Whether the group has offsets, committed or pending.
  boolean has(String groupId) {
    return !blocksOf(groupId).isEmpty() || !pendingOf(groupId).isEmpty();
  }

  /// The committed and the pending offsets.
  List<Object> hardState() {
    TreeMap<GroupPartition, CommittedOffset> committed = new TreeMap<>();
    for (OffsetBlock block : blocks) {
      for (int i = 0; i < block.size(); i++) {
        committed.put(
            new GroupPartition(block.groupId, block.topic, block.partitionAt(i)), block.at(i));
      }
    }
    return List.of(committed, pending);
  }
}
