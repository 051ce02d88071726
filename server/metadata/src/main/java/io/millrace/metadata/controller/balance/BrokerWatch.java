package io.millrace.metadata.controller.balance;

import io.millrace.metadata.Broker;
import io.millrace.metadata.BrokerStorage;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Impairment;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/// Remembers when brokers last started or stopped, as far as this controller has seen. A new
/// controller begins again, so it waits too long rather than too little.
final class BrokerWatch {
  private final Map<Integer, Seen> seen = new HashMap<>();

  /// Since when each broker has been down or without a usable disk.
  private final Map<Integer, Long> unableSinceNanos = new HashMap<>();

  private long lastChangeNanos;

  private record Seen(long epoch, boolean isActive, long sinceNanos) {}

  void observe(ClusterImage image, long nowNanos) {
    SortedSet<Integer> ids = ids(image);
    seen.keySet().retainAll(ids);
    unableSinceNanos.keySet().retainAll(ids);
    for (int id : ids) {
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

  boolean isUnableToCopyFor(int broker, Duration time, long nowNanos) {
    Long sinceNanos = unableSinceNanos.get(broker);
    return sinceNanos != null && nowNanos - sinceNanos >= time.toNanos();
  }

  boolean isQuietFor(Duration time, long nowNanos) {
    return nowNanos - lastChangeNanos >= time.toNanos();
  }
}
