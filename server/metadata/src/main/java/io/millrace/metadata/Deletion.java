package io.millrace.metadata;

import io.millrace.metadata.record.NoOpRecord;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.TopicDeletion;
import io.millrace.protocol.message.TransactionEnd;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// One deletion of a topic, with the outcomes of the transactions that may have been open in it.
/// Their markers could not be written then, so the leaders write them when the topic returns. It
/// outlives the undelete, because a partition may have no leader for a while.
///
/// @param ends the first transaction of each producer that ended afterwards, by producer id. No
///   later one can have written to the topic
public record Deletion(Key key, long deletedMs, PSortedMap<Long, End> ends) {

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
    List<TransactionEnd> all = new ArrayList<>();
    ends.forEach(
        (producerId, end) ->
            all.add(
                new TransactionEnd(
                    producerId, end.producerEpoch(), end.isCommit(), end.transactionVersion())));
    return NoOpRecord.builder()
        .deletion(new TopicDeletion(key.name(), key.topicId(), key.returnEpoch(), deletedMs, all))
        .build();
  }

  static Deletion of(TopicDeletion stored) {
    PSortedMap<Long, End> ends = TreePMap.empty();
    for (TransactionEnd end : stored.ends()) {
      ends =
          ends.plus(
              end.producerId(),
              new End(end.producerEpoch(), end.isCommit(), end.transactionVersion()));
    }
    return new Deletion(
        new Key(stored.name(), stored.topicId(), stored.returnEpoch()), stored.deletedMs(), ends);
  }
}
