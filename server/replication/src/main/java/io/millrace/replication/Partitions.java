package io.millrace.replication;

import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/// The partitions that this broker leads or follows, by topic id and by name. Only the task that
/// applies the metadata changes them. Any task may read them.
public final class Partitions {
  private final ConcurrentHashMap<TopicPartition, LedPartition> byName = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<Id, LedPartition> byId = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<TopicPartition, FollowedPartition> followedByName =
      new ConcurrentHashMap<>();
  private final ConcurrentHashMap<Id, FollowedPartition> followedById = new ConcurrentHashMap<>();

  /// The same partitions, sorted. Sorting 100,000 of them for each review would occupy a CPU.
  private final Map<TopicPartition, LedPartition> ledInOrder = new ConcurrentSkipListMap<>();

  private final Map<TopicPartition, FollowedPartition> followedInOrder =
      new ConcurrentSkipListMap<>();

  /// Adds a partition that is led here. It replaces and closes the object of an earlier leader
  /// epoch.
  public void add(LedPartition partition) {
    LedPartition before = byName.put(partition.name(), partition);
    byId.put(id(partition), partition);
    ledInOrder.put(partition.name(), partition);
    if (before != null && before != partition) {
      before.close();
    }
  }

  /// Adds a partition that is followed here.
  public void add(FollowedPartition partition) {
    followedByName.put(partition.name(), partition);
    followedById.put(id(partition), partition);
    followedInOrder.put(partition.name(), partition);
  }

  /// Removes a partition and ends its leadership. Does nothing if it is not led here.
  public void remove(TopicPartition name) {
    LedPartition partition = byName.remove(name);
    if (partition != null) {
      byId.remove(id(partition));
      ledInOrder.remove(name);
      partition.close();
    }
  }

  /// Removes a partition that was followed, and returns it without closing it.
  public Optional<FollowedPartition> removeFollowed(TopicPartition name) {
    FollowedPartition partition = followedByName.remove(name);
    if (partition != null) {
      followedById.remove(id(partition));
      followedInOrder.remove(name);
    }
    return Optional.ofNullable(partition);
  }

  private static Id id(HostedPartition partition) {
    return new Id(partition.topicId(), partition.name().partition());
  }

  /// The partition, if it is led here.
  public Optional<LedPartition> find(TopicPartition name) {
    return Optional.ofNullable(byName.get(name));
  }

  /// The partition, if it is led here.
  public Optional<LedPartition> find(Uuid topicId, int partition) {
    return Optional.ofNullable(byId.get(new Id(topicId, partition)));
  }

  /// The partition, if it is led here and serves requests.
  public Optional<LedPartition> find(PartitionKey key) {
    Optional<LedPartition> found =
        key.isById()
            ? find(key.topicId(), key.partition())
            : find(new TopicPartition(key.topic(), key.partition()));
    return found.isPresent() && found.get().redirectsClients() ? Optional.empty() : found;
  }

  /// The partition, if it is followed here.
  public Optional<FollowedPartition> findFollowed(TopicPartition name) {
    return Optional.ofNullable(followedByName.get(name));
  }

  /// The partition, if it is followed here.
  public Optional<FollowedPartition> findFollowed(PartitionKey key) {
    return key.isById()
        ? Optional.ofNullable(followedById.get(new Id(key.topicId(), key.partition())))
        : findFollowed(new TopicPartition(key.topic(), key.partition()));
  }

  /// The partition, if it is led or followed here.
  public Optional<HostedPartition> findHosted(PartitionKey key) {
    Optional<HostedPartition> led = find(key).map(partition -> partition);
    return led.isPresent() ? led : findFollowed(key).map(partition -> partition);
  }

  /// The replica that may serve this reader, if this broker has it.
  Optional<HostedPartition> find(PartitionKey key, FetchReader reader) {
    return reader.mayReadFollowers() ? findHosted(key) : find(key).map(partition -> partition);
  }

  /// All partitions that are led here, ordered by topic and partition.
  public List<LedPartition> led() {
    return List.copyOf(ledInOrder.values());
  }

  /// All partitions that are followed here, ordered by topic and partition.
  public List<FollowedPartition> followed() {
    return List.copyOf(followedInOrder.values());
  }

  private record Id(Uuid topicId, int partition) {}
}
