package io.millrace.cluster.metadata;

import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.message.FollowMetadataRequest;
import io.millrace.protocol.message.FollowMetadataResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A snapshot that a follower has partly received. None of it is applied until it is complete:
/// topics that are still to come would look deleted.
final class ArrivingSnapshot {
  private long id;
  private List<MetadataRecord> records = new ArrayList<>();

  /// Makes the request ask for the next part.
  void askWith(FollowMetadataRequest.Builder request) {
    request.snapshotId(id).snapshotPosition(records.size());
  }

  /// Adds the records of the part in `response`. Returns all records once the snapshot is complete.
  /// An older controller sends it in one piece.
  Optional<List<MetadataRecord>> add(FollowMetadataResponse response, List<MetadataRecord> part) {
    if (response.snapshotId() != id) {
      forget();
      id = response.snapshotId();
    }
    records.addAll(part);
    if (records.size() < response.snapshotSize()) {
      return Optional.empty();
    }
    List<MetadataRecord> all = records;
    forget();
    return Optional.of(all);
  }

  void forget() {
    id = 0;
    records = new ArrayList<>();
  }
}
