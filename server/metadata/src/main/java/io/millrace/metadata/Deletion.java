package io.millrace.metadata;

import io.millrace.metadata.record.NoOpRecord;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.DecisionTime;
import io.millrace.protocol.message.TopicDeletion;
import io.millrace.protocol.message.TransactionEnd;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// One deletion of a topic, with the outcomes of the transactions that may have been open in it.
/// Their markers could not be written then, so the leaders write them when the topic returns. It
/// outlives the undelete, because a partition may have no leader for a while.
///
/// @param ends the first transaction of each producer that ended afterwards, by producer id. No
///   later one can have written to the topic
/// @param isNameReused whether another topic may have had the name since. Its producers may have
///   begun their sequence numbers again there. True if an earlier version has written the record
public record Deletion(Key key, long deletedMs, PSortedMap<Long, End> ends, boolean isNameReused) {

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
  ///
  /// @param decidedMs the timestamp of its markers in other topics, by which a restore keeps or
  ///   drops them together; -1 if an earlier version has recorded the outcome
  public record End(
      short producerEpoch, boolean isCommit, short transactionVersion, long decidedMs) {
    /// Whether the markers are the same except for their timestamps.
    public boolean hasOutcomeOf(End other) {
      return producerEpoch == other.producerEpoch
          && isCommit == other.isCommit
          && transactionVersion == other.transactionVersion;
    }
  }

  static Deletion of(DeletedTopic topic) {
    return new Deletion(
        new Key(topic.name(), topic.id(), topic.returnEpoch()),
        topic.deletedMs(),
        TreePMap.empty(),
        false);
  }

  Deletion withNameReused() {
    return new Deletion(key, deletedMs, ends, true);
  }

  /// Whether the topic is back under the same name, so that markers reach it again.
  public boolean isUndoneIn(ClusterImage image) {
    return image.topic(key.name()).filter(topic -> topic.id().equals(key.topicId())).isPresent();
  }

  /// The record that adds the end of a transaction.
  public NoOpRecord recordToAdd(long producerId, End end) {
    return new Deletion(key, deletedMs, TreePMap.singleton(producerId, end), isNameReused)
        .toRecord();
  }

  NoOpRecord toRecord() {
    List<TransactionEnd> all = new ArrayList<>();
    List<DecisionTime> times = new ArrayList<>();
    ends.forEach(
        (producerId, end) -> {
          all.add(
              new TransactionEnd(
                  producerId, end.producerEpoch(), end.isCommit(), end.transactionVersion()));
          if (end.decidedMs() >= 0) {
            times.add(new DecisionTime(producerId, end.decidedMs()));
          }
        });
    return NoOpRecord.builder()
        .deletion(new TopicDeletion(key.name(), key.topicId(), key.returnEpoch(), deletedMs, all))
        .decisionTimes(times)
        .nameUnused(isNameReused ? -1 : 1)
        .build();
  }

  static Deletion of(TopicDeletion stored, NoOpRecord record) {
    Map<Long, Long> decidedMs = new HashMap<>();
    record.decisionTimes().forEach(each -> decidedMs.put(each.producerId(), each.decidedMs()));
    PSortedMap<Long, End> ends = TreePMap.empty();
    for (TransactionEnd end : stored.ends()) {
      ends =
          ends.plus(
              end.producerId(),
              new End(
                  end.producerEpoch(),
                  end.isCommit(),
                  end.transactionVersion(),
                  decidedMs.getOrDefault(end.producerId(), -1L)));
    }
    return new Deletion(
        new Key(stored.name(), stored.topicId(), stored.returnEpoch()),
        stored.deletedMs(),
        ends,
        record.nameUnused() != 1);
  }
}
