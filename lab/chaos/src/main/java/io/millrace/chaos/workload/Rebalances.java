package io.millrace.chaos.workload;

import io.millrace.checker.Action.FetchOffsets;
import io.millrace.checker.Action.KeyOffset;
import io.millrace.checker.Event;
import io.millrace.checker.Mop;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/// Records which partitions a group member is assigned and loses, and fetches the committed offsets
/// of new ones. Used by the consumer's thread.
final class Rebalances implements ConsumerRebalanceListener {
  private final Session session;
  private final String group;
  private final KafkaConsumer<byte[], byte[]> consumer;
  private final TreeSet<Integer> touched = new TreeSet<>();

  Rebalances(Session session, String group, KafkaConsumer<byte[], byte[]> consumer) {
    this.session = session;
    this.group = group;
    this.consumer = consumer;
  }

  /// The partitions that were gained or lost since the last call.
  List<Integer> take() {
    List<Integer> taken = List.copyOf(touched);
    touched.clear();
    return taken;
  }

  @Override
  public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
    partitions.forEach(partition -> touched.add(session.keys().of(partition)));
  }

  @Override
  public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
    partitions.forEach(partition -> touched.add(session.keys().of(partition)));
    if (partitions.isEmpty()) {
      return;
    }
    long invokedNs = System.nanoTime();
    Map<TopicPartition, OffsetAndMetadata> committed;
    try {
      committed = consumer.committed(new HashSet<>(partitions));
    } catch (KafkaException e) {
      // No node could respond. The consumer will detect that itself.
      return;
    }
    List<KeyOffset> offsets = new ArrayList<>();
    for (TopicPartition partition : partitions) {
      OffsetAndMetadata offset = committed.get(partition);
      offsets.add(
          new KeyOffset(
              session.keys().of(partition), offset == null ? Mop.UNKNOWN : offset.offset()));
    }
    session
        .recording()
        .add(
            session.recording().nextProcess(),
            invokedNs,
            Event.Type.OK,
            new FetchOffsets(group, offsets));
  }
}
