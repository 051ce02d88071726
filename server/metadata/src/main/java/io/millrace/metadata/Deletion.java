package io.millrace.metadata;

import io.millrace.metadata.record.NoOpRecord;
import io.millrace.protocol.OwnField;
import io.millrace.protocol.Uuid;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// One deletion of a topic, with the outcomes of the transactions that may have been open in it.
/// Their markers could not be written then, so the leaders write them when the topic returns. It
/// outlives the undelete, because a partition may have no leader for a while.
///
/// @param ends the first transaction of each producer that ended afterwards, by producer id. No
///   later one can have written to the topic
public record Deletion(Key key, long deletedMs, PSortedMap<Long, End> ends) {
  private static final int END_BYTES = 8 + 2 + 1 + 2;

  /// Identifies a deletion.
  ///
  /// @param name the name by which transactions know the topic
  /// @param returnEpoch see [DeletedTopic#returnEpoch]
  public record Key(String name, Uuid topicId, int returnEpoch) implements Comparable<Key> {
    private static final Comparator<Key> ORDER =
        Comparator.comparing(Key::name)
            .thenComparingInt(Key::returnEpoch)
            .thenComparing(Key::topicId);

    @Override
    public int compareTo(Key other) {
      return ORDER.compare(this, other);
    }
  }

  /// The marker of a transaction.
  public record End(short producerEpoch, boolean isCommit, short transactionVersion) {}

  static Deletion of(DeletedTopic topic) {
    return new Deletion(
        new Key(topic.name(), topic.id(), topic.returnEpoch()),
        topic.deletedMs(),
        TreePMap.empty());
  }

  /// Whether the topic is back under the same name, so that markers reach it again.
  public boolean isUndoneIn(ClusterImage image) {
    return image.topic(key.name()).filter(topic -> topic.id().equals(key.topicId())).isPresent();
  }

  /// The record that adds the end of a transaction.
  public NoOpRecord recordToAdd(long producerId, End end) {
    return new Deletion(key, deletedMs, TreePMap.singleton(producerId, end)).toRecord();
  }

  NoOpRecord toRecord() {
    byte[] name = key.name().getBytes(StandardCharsets.UTF_8);
    ByteBuffer out = ByteBuffer.allocate(2 + name.length + 16 + 4 + 8 + ends.size() * END_BYTES);
    out.putShort((short) name.length).put(name);
    out.putLong(key.topicId().mostSignificantBits()).putLong(key.topicId().leastSignificantBits());
    out.putInt(key.returnEpoch()).putLong(deletedMs);
    ends.forEach(
        (producerId, end) ->
            out.putLong(producerId)
                .putShort(end.producerEpoch())
                .put((byte) (end.isCommit() ? 1 : 0))
                .putShort(end.transactionVersion()));
    return NoOpRecord.builder().unknownTaggedFields(OwnField.DELETION.of(out.flip())).build();
  }

  static Deletion read(ByteBuffer in) {
    byte[] name = new byte[in.getShort()];
    in.get(name);
    Key key =
        new Key(
            new String(name, StandardCharsets.UTF_8),
            new Uuid(in.getLong(), in.getLong()),
            in.getInt());
    long deletedMs = in.getLong();
    PSortedMap<Long, End> ends = TreePMap.empty();
    while (in.remaining() >= END_BYTES) {
      ends = ends.plus(in.getLong(), new End(in.getShort(), in.get() != 0, in.getShort()));
    }
    return new Deletion(key, deletedMs, ends);
  }
}
