package io.millrace.metadata;

import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.Uuid;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.pcollections.PSortedMap;

/// A topic in the [Trash], as it was when it was deleted.
///
/// @param settings its dynamic settings
/// @param deletedMs when it was deleted, by the controller's clock
public record DeletedTopic(Topic topic, PSortedMap<String, String> settings, long deletedMs) {
  public String name() {
    return topic.name();
  }

  public Uuid id() {
    return topic.id();
  }

  /// The leader epoch of all its partitions if it returns: higher than any that they have had.
  public int returnEpoch() {
    return 1
        + topic.partitions().values().stream().mapToInt(Partition::leaderEpoch).max().orElse(0);
  }

  /// When its time in the trash ends.
  public long expiresMs(Duration retention) {
    return deletedMs + Math.min(retention.toMillis(), Long.MAX_VALUE - deletedMs);
  }

  /// The records that create the topic, with its settings, under `name`.
  public List<MetadataRecord> recordsToCreate(String name, Map<Integer, Partition> partitions) {
    List<MetadataRecord> records = new ArrayList<>();
    records.add(Topic.empty(name, id()).toRecord());
    ConfigResource resource = ConfigResource.topic(name);
    settings.forEach((key, value) -> records.add(resource.toRecord(key, value)));
    partitions.forEach((index, partition) -> records.add(partition.toRecord(id(), index)));
    return records;
  }
}
