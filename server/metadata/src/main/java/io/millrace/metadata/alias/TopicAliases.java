package io.millrace.metadata.alias;

import io.millrace.host.Entropy;
import io.millrace.metadata.record.TopicAliasRecord;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.Uuid;
import java.util.List;
import java.util.Optional;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The ids by which clients know the topics that were undeleted under another name: a part of
/// `Topics`. Clients take an id for a name, some for as long as they run, and would send the old
/// name's records to the renamed topic. Logs, offsets, queues, tables and the object store keep the
/// stored id.
///
/// An alias has a record of its own, which earlier versions cannot read. They would ignore a tagged
/// field, give clients the stored id, and leave the alias out of their snapshots.
///
/// @param records by stored id
/// @param storedIds by alias
public record TopicAliases(
    PSortedMap<Uuid, TopicAliasRecord> records, PSortedMap<Uuid, Uuid> storedIds) {
  /// The feature that a node advertises in its registration.
  public static final String FEATURE = "millrace.topic.aliases";

  public static final TopicAliases NONE = new TopicAliases(TreePMap.empty(), TreePMap.empty());

  public boolean isEmpty() {
    return records.isEmpty();
  }

  public boolean has(Uuid storedId) {
    return records.containsKey(storedId);
  }

  /// Exchanges a stored id and its alias, and leaves other ids as they are. So one function serves
  /// requests and responses: a client that sends the stored id names an unknown topic, and finds
  /// its own id in the error.
  public Uuid swap(Uuid id) {
    TopicAliasRecord record = records.get(id);
    return record != null ? record.alias() : resolve(id);
  }

  /// Returns a request or response with all its topic ids swapped.
  public ApiMessage swap(ApiMessage message) {
    return isEmpty() ? message : message.withTopicIds(this::swap);
  }

  /// Returns the stored id for an alias, and any other id as it is.
  public Uuid resolve(Uuid id) {
    return storedIds.getOrDefault(id, id);
  }

  /// The stored ids of the topics that clients know by another id in `after`.
  public List<Uuid> renewedIn(TopicAliases after) {
    return equals(after)
        ? List.of()
        : after.records.keySet().stream().filter(id -> !swap(id).equals(after.swap(id))).toList();
  }

  /// The record that gives a topic a new alias, which has the same origin ([Uuid#hasSameOrigin]).
  ///
  /// @param leaderEpoch the first one under the new name
  public static TopicAliasRecord recordToRenew(Uuid storedId, int leaderEpoch, Entropy entropy) {
    return TopicAliasRecord.builder()
        .topicId(storedId)
        .alias(new Uuid(storedId.mostSignificantBits(), entropy.nextLong()))
        .leaderEpoch(leaderEpoch)
        .build();
  }

  public TopicAliases apply(TopicAliasRecord record) {
    Uuid id = record.topicId();
    TopicAliases others = without(id);
    return new TopicAliases(
        others.records.plus(id, record), others.storedIds.plus(record.alias(), id));
  }

  public TopicAliases without(Uuid storedId) {
    return find(storedId)
        .map(record -> new TopicAliases(records.minus(storedId), storedIds.minus(record.alias())))
        .orElse(this);
  }

  public Optional<TopicAliasRecord> find(Uuid storedId) {
    return Optional.ofNullable(records.get(storedId));
  }
}
