package io.millrace.interop;

import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;

/// What the workers of a [Pipeline] have written.
///
/// @param source the topic that they read, and the name of their group
/// @param sink the topic that they write
public record PipelineOutput(KafkaClients clients, String source, String sink, int partitions) {
  /// How many records of the source the group has committed in all.
  public long processedCount() throws Exception {
    try (var admin = clients.admin()) {
      return admin
          .listConsumerGroupOffsets(source)
          .partitionsToOffsetAndMetadata()
          .get()
          .values()
          .stream()
          .mapToLong(OffsetAndMetadata::offset)
          .sum();
    }
  }

  /// Waits until this many more offsets of the sink are stable.
  public void awaitMore(long more) throws Exception {
    var all = KafkaClients.partitions(sink, partitions);
    try (var consumer =
        clients.consumer("isolation.level", "read_committed", "reconnect.backoff.max.ms", 100)) {
      long before = sum(consumer.endOffsets(all));
      KafkaClients.await(
          more + " more in " + sink, () -> sum(consumer.endOffsets(all)) >= before + more);
    }
  }

  private static long sum(Map<?, Long> offsets) {
    return offsets.values().stream().mapToLong(Long::longValue).sum();
  }

  /// The sink holds `f` of the source, record for record.
  public void assertIsImage() {
    new TextHistory(clients.readAll(sink, "isolation.level", "read_committed"))
        .copiedFrom(clients.readAll(source), Pipeline::f)
        .assertLogIsExact();
  }
}
