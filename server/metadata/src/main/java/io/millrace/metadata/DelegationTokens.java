package io.millrace.metadata;

import io.millrace.metadata.record.DelegationTokenRecord;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.RemoveDelegationTokenRecord;
import java.util.List;
import java.util.Optional;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The delegation tokens (KIP-48): a part of [Clients]. A token's HMAC is derived from its id and a
/// key that only the nodes have.
public record DelegationTokens(PSortedMap<String, DelegationTokenRecord> byId) {
  static final DelegationTokens NONE = new DelegationTokens(TreePMap.empty());

  public Optional<DelegationTokenRecord> find(String id) {
    return Optional.ofNullable(byId.get(id));
  }

  DelegationTokens apply(DelegationTokenRecord record) {
    return new DelegationTokens(byId.plus(record.tokenId(), record));
  }

  DelegationTokens apply(RemoveDelegationTokenRecord record) {
    return new DelegationTokens(byId.minus(record.tokenId()));
  }

  /// The records that rebuild these tokens from scratch.
  List<MetadataRecord> toRecords() {
    return List.copyOf(byId.values());
  }
}
