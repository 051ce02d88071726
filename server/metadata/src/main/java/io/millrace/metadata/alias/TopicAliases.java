package io.millrace.metadata.alias;

import io.millrace.host.Entropy;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.NoOpRecord;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.Uuid;
import java.util.List;
import java.util.Map;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The ids by which clients know the topics that were undeleted under another name: a part of
/// `Topics`. Clients take an id for a name, some for as long as they run, and would send the old
/// name's records to the renamed topic. Logs, offsets, queues, tables and the object store keep the
/// stored id.
///
/// @param aliases by stored id
/// @param storedIds by alias
public record TopicAliases(PSortedMap<Uuid, Uuid> aliases, PSortedMap<Uuid, Uuid> storedIds) {
  /// The feature that a node advertises in its registration.
  public static final String FEATURE = "millrace.topic.aliases";

  public static final TopicAliases NONE = new TopicAliases(TreePMap.empty(), TreePMap.empty());

  public boolean isEmpty() {
    return aliases.isEmpty();
  }

  public boolean has(Uuid storedId) {
    return aliases.containsKey(storedId);
  }

  /// Exchanges a stored id and its alias, and leaves other ids as they are. So one function serves
  /// requests and responses: a client that sends the stored id names an unknown topic, and finds
  /// its own id in the error.
  public Uuid swap(Uuid id) {
    Uuid alias = aliases.get(id);
    return alias != null ? alias : resolve(id);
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
        : after.aliases.keySet().stream().filter(id -> !swap(id).equals(after.swap(id))).toList();
  }

  /// The record that gives a topic a new alias, which has the same origin ([Uuid#hasSameOrigin]).
  public static NoOpRecord recordToRenew(Uuid storedId, Entropy entropy) {
    return record(storedId, new Uuid(storedId.mostSignificantBits(), entropy.nextLong()));
  }

  private static NoOpRecord record(Uuid storedId, Uuid alias) {
    return NoOpRecord.builder().aliasedTopic(storedId).alias(alias).build();
  }

  public TopicAliases apply(NoOpRecord record) {
    Uuid id = record.aliasedTopic();
    if (id.isZero()) {
      return this;
    }
    TopicAliases others = without(id);
    return new TopicAliases(
        others.aliases.plus(id, record.alias()), others.storedIds.plus(record.alias(), id));
  }

  public TopicAliases without(Uuid storedId) {
    Uuid alias = aliases.get(storedId);
    return alias == null ? this : new TopicAliases(aliases.minus(storedId), storedIds.minus(alias));
  }

  /// Gives clients the stored ids again. The entries stay, so that groups resend their assignments.
  public TopicAliases withdrawn() {
    PSortedMap<Uuid, Uuid> same = TreePMap.empty();
    for (Uuid id : aliases.keySet()) {
      same = same.plus(id, id);
    }
    return new TopicAliases(same, same);
  }

  public List<? extends MetadataRecord> toRecords() {
    return aliases.entrySet().stream().map(TopicAliases::record).toList();
  }

  private static NoOpRecord record(Map.Entry<Uuid, Uuid> entry) {
    return record(entry.getKey(), entry.getValue());
  }
}
