package io.millrace.metadata;

import io.millrace.metadata.record.ClientQuotaRecord;
import io.millrace.metadata.record.MetadataRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The client quotas (KIP-13, 546): a part of [Clients].
///
/// @param byOwner each entity's values by key, such as `producer_byte_rate`; at least one per
///   entity
public record Quotas(PSortedMap<QuotaEntity, PSortedMap<String, Double>> byOwner) {
  static final Quotas NONE = new Quotas(TreePMap.empty());

  /// The quotas of an entity, by key; possibly empty.
  public PSortedMap<String, Double> of(QuotaEntity owner) {
    @Nullable PSortedMap<String, Double> found = byOwner.get(owner);
    return found == null ? TreePMap.empty() : found;
  }

  Quotas apply(ClientQuotaRecord record) {
    if (record.entity().stream().anyMatch(part -> "".equals(part.entityName()))) {
      // Only imported metadata has such a record. It must not become the default of all clients.
      return this;
    }
    QuotaEntity owner = QuotaEntity.of(record);
    PSortedMap<String, Double> after =
        record.remove()
            ? of(owner).minus(record.key())
            : of(owner).plus(record.key(), record.value());
    return new Quotas(after.isEmpty() ? byOwner.minus(owner) : byOwner.plus(owner, after));
  }

  /// The records that rebuild these quotas from scratch.
  List<MetadataRecord> toRecords() {
    List<MetadataRecord> records = new ArrayList<>();
    byOwner.forEach(
        (owner, values) ->
            values.forEach((key, value) -> records.add(owner.toRecord(key, Optional.of(value)))));
    return records;
  }
}
