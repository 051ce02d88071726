package io.millrace.metadata.controller.balance;

import io.millrace.metadata.Broker;
import io.millrace.metadata.BrokerStorage;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DirectoryStatus;
import io.millrace.metadata.DiskUse;
import io.millrace.metadata.Impairment;
import io.millrace.protocol.Uuid;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Remembers when brokers last started or stopped, as far as this controller has seen. A new
/// controller begins again, so it waits too long rather than too little.
final class BrokerWatch {
  private final Map<Integer, Seen> seen = new HashMap<>();

  /// Since when each broker has been down or without a usable disk.
  private final Map<Integer, Long> unableSinceNanos = new HashMap<>();

  /// Since when each directory has been on a disk that is full or hangs.
  private final Map<Uuid, Long> impairedSinceNanos = new HashMap<>();

  private long lastChangeNanos;

  private record Seen(long epoch, boolean isActive, long sinceNanos) {}

  void observe(ClusterImage image, Map<Integer, DiskUse> disks, long nowNanos) {
    SortedSet<Integer> ids = ids(image);
    seen.keySet().retainAll(ids);
    unableSinceNanos.keySet().retainAll(ids);
    Set<Uuid> impaired = new HashSet<>();
    for (int id : ids) {
      impaired.addAll(
          impairedDirectories(
              image.nodes().storageOf(id), disks.getOrDefault(id, DiskUse.UNKNOWN)));
      long epoch = image.broker(id).map(Broker::epoch).orElse(-1L);
      boolean isActive = image.broker(id).filter(Broker::isActive).isPresent();
      Seen before = seen.get(id);
      // A broker that keeps registering without ever serving is still down.
      if (before == null || before.isActive != isActive || (isActive && before.epoch != epoch)) {
        seen.put(id, new Seen(epoch, isActive, nowNanos));
        lastChangeNanos = nowNanos;
      }
      if (isActive && hasUsableDisk(image.nodes().storageOf(id))) {
        unableSinceNanos.remove(id);
      } else {
        unableSinceNanos.putIfAbsent(id, nowNanos);
      }
    }
    impairedSinceNanos.keySet().retainAll(impaired);
    impaired.forEach(directory -> impairedSinceNanos.putIfAbsent(directory, nowNanos));
  }

  /// The directories that take no copies, because their disks are full or hang.
  static Set<Uuid> impairedDirectories(BrokerStorage storage, DiskUse use) {
    Stream<Uuid> reported =
        storage.directories().stream()
            .filter(each -> each.impairment() != Impairment.NONE)
            .map(DirectoryStatus::id);
    return Stream.concat(reported, Headroom.exhausted(use)).collect(Collectors.toSet());
  }

  static boolean hasUsableDisk(BrokerStorage storage) {
    return storage.directories().isEmpty()
        || storage.directories().stream().anyMatch(each -> each.impairment() == Impairment.NONE);
  }

  /// The registered brokers, and unregistered ones that still have replicas.
  static SortedSet<Integer> ids(ClusterImage image) {
    TreeSet<Integer> ids = new TreeSet<>(image.brokers().keySet());
    ids.addAll(image.topics().replicaCounts().keySet());
    return ids;
  }

  boolean isDownFor(int broker, Duration time, long nowNanos) {
    Seen last = seen.get(broker);
    return last != null && !last.isActive && nowNanos - last.sinceNanos >= time.toNanos();
  }

  boolean hasStartedWithin(int broker, Duration time, long nowNanos) {
    Seen last = seen.get(broker);
    return last != null && last.isActive && nowNanos - last.sinceNanos < time.toNanos();
  }

  boolean isUnableToCopyFor(int broker, Uuid directory, Duration time, long nowNanos) {
    return Stream.of(unableSinceNanos.get(broker), impairedSinceNanos.get(directory))
        .anyMatch(sinceNanos -> sinceNanos != null && nowNanos - sinceNanos >= time.toNanos());
  }

  boolean isQuietFor(Duration time, long nowNanos) {
    return nowNanos - lastChangeNanos >= time.toNanos();
  }
}
