package io.millrace.metadata;

import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.ProducerIdsRecord;
import java.util.List;

/// The allocated producer ids: a part of the [ClusterImage].
///
/// @param next the first unallocated id
public record ProducerIds(long next) {
  static final ProducerIds NONE = new ProducerIds(0);

  ProducerIds apply(ProducerIdsRecord record) {
    return new ProducerIds(record.nextProducerId());
  }

  /// One record with this state and no broker id; no record if no id was allocated.
  List<MetadataRecord> toRecords() {
    return next == 0
        ? List.of()
        : List.of(
            ProducerIdsRecord.builder().brokerId(-1).brokerEpoch(-1).nextProducerId(next).build());
  }
}
