package io.millrace.scenarios.broker;

import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.FetchAudit;
import io.millrace.broker.fixture.SimulatedBroker;
import io.millrace.host.Host;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.record.BatchCursor;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/// Checks the batches of a log after a run. Offsets have no gap, and the sequence numbers of each
/// producer have neither gaps nor duplicates.
final class LogAudit {
  private final TopicPartition partition;

  /// By producer id and epoch.
  private final Map<String, Integer> nextSequences = new TreeMap<>();

  private long endOffset;

  private LogAudit(TopicPartition partition) {
    this.partition = partition;
  }

  /// Fetches without the product's client, which does not show the headers of batches.
  static void check(Host host, String topic, int partitions) throws IOException {
    try (BrokerClient client = new BrokerClient(host, SimulatedBroker.ADDRESS)) {
      for (int index = 0; index < partitions; index++) {
        new LogAudit(new TopicPartition(topic, index)).read(client);
      }
    }
  }

  private void read(BrokerClient client) throws IOException {
    FetchResponse.PartitionData data;
    do {
      data = client.fetch(partition.topic(), partition.partition(), endOffset);
      BrokerClient.check(data.errorCode());
      for (BatchCursor batch = FetchAudit.batches(data.records()); batch.next(); ) {
        take(batch);
      }
    } while (endOffset < data.highWatermark());
  }

  private void take(BatchCursor batch) {
    if (batch.baseOffset() != endOffset) {
      throw new AssertionError(partition + ": a gap before offset " + batch.baseOffset());
    }
    endOffset = batch.nextOffset();
    if (!batch.isControl()) {
      String producer = batch.producerId() + "/" + batch.producerEpoch();
      int due = nextSequences.getOrDefault(producer, 0);
      if (batch.baseSequence() != due) {
        throw new AssertionError(
            "%s@%d: sequence %d of %s was due, not %d"
                .formatted(partition, batch.baseOffset(), due, producer, batch.baseSequence()));
      }
      nextSequences.put(producer, batch.lastSequence() + 1);
    }
  }
}
