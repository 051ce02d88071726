package io.millrace.mirror.copy;

import io.millrace.broker.replicas.PartitionListener;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.mirror.state.MirrorServices;
import io.millrace.protocol.TopicPartition;
import io.millrace.replication.LedPartition;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The mirrored partitions that this broker leads.
public final class Copies implements PartitionListener {
  private final MirrorServices services;
  private final Map<TopicPartition, PartitionCopy> all = new ConcurrentSkipListMap<>();
  private final AtomicLong additions = new AtomicLong();

  public Copies(MirrorServices services) {
    this.services = services;
  }

  @Override
  public void beforeLeading(LedPartition partition) {
    MirroredTopicRecord topic =
        partition.isMirrored()
            ? services.image().mirrors().topics().get(partition.topicId())
            : null;
    if (topic != null && partition.name().partition() < topic.partitions().size()) {
      all.put(partition.name(), new PartitionCopy(partition, topic, services));
      additions.incrementAndGet();
    }
  }

  @Override
  public void onResigning(TopicPartition partition) {
    all.remove(partition);
  }

  /// Grows with each new copy. A log that opens late gets its copy without a change of its topic.
  long additions() {
    return additions.get();
  }

  public @Nullable PartitionCopy find(TopicPartition name) {
    return all.get(name);
  }

  public List<PartitionCopy> of(String mirror) {
    return all.values().stream().filter(copy -> copy.mirror().equals(mirror)).toList();
  }
}
