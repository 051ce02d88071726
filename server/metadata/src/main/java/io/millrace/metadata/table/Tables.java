package io.millrace.metadata.table;

import io.millrace.metadata.record.TableRecord;
import io.millrace.metadata.record.TableRecord.TablePartition;
import io.millrace.metadata.record.TopicRecord;
import io.millrace.protocol.Uuid;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The tables of topics. One record has both the pointer to a table's files and its positions in
/// the topic, so neither can advance without the other. A table outlives its topic.
///
/// @param idsByTopic the tables that are not dropped
public record Tables(PSortedMap<Uuid, TableRecord> byId, PSortedMap<Uuid, Uuid> idsByTopic) {
  /// The feature that a node advertises in its registration.
  public static final String FEATURE = "millrace.tables";

  public static final int MAX_TABLES = 10_000;

  public static final Tables NONE = new Tables(TreePMap.empty(), TreePMap.empty());

  /// The table of a topic, unless it is dropped.
  public Optional<TableRecord> ofTopic(Uuid topicId) {
    return Optional.ofNullable(idsByTopic.get(topicId)).map(byId::get);
  }

  /// Whether a table has a metadata file. Its first version has only the address of its folder.
  public static boolean hasBegun(TableRecord table) {
    return !table.metadata().isEmpty();
  }

  /// Starts the next version of a table, with unchanged positions.
  public static TableRecord.Builder next(TableRecord table) {
    return table.toBuilder().version(table.version() + 1).partitions(List.of());
  }

  public static TableRecord recordToDrop(TableRecord table) {
    return next(table).isDropped(true).sweptMs(-1).build();
  }

  public Tables apply(TableRecord change) {
    PSortedMap<Uuid, Uuid> others =
        change.id().equals(idsByTopic.get(change.topicId()))
            ? idsByTopic.minus(change.topicId())
            : idsByTopic;
    if (change.isRemoved()) {
      return new Tables(byId.minus(change.id()), others);
    }
    SortedMap<Integer, TablePartition> partitions = new TreeMap<>();
    byId.getOrDefault(change.id(), change)
        .partitions()
        .forEach(each -> partitions.put(each.index(), each));
    change.partitions().forEach(each -> partitions.put(each.index(), each));
    return new Tables(
        byId.plus(
            change.id(), change.toBuilder().partitions(List.copyOf(partitions.values())).build()),
        change.isDropped() ? others : others.plus(change.topicId(), change.id()));
  }

  /// Follows a topic that is undeleted under another name.
  public Tables apply(TopicRecord topic) {
    return ofTopic(topic.topicId())
        .map(table -> apply(table.toBuilder().topic(topic.name()).build()))
        .orElse(this);
  }
}
