package io.millrace.client;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.fetch.FetchSettings;
import io.millrace.client.produce.ProduceSettings;
import io.millrace.client.record.Header;
import io.millrace.client.record.StoredRecord;
import java.util.List;
import java.util.function.Consumer;

/// The parts of a client that its subscriptions use.
///
/// @param forward sends a record to another topic
/// @param register has a subscription end before the connections do. Throws
///   [io.millrace.client.error.ClientException.Closed] if these are about to end
record Consuming(
    Cluster cluster,
    FetchSettings settings,
    ProduceSettings produce,
    Forward forward,
    Consumer<Subscription> register) {
  /// Sends a record that was read to another topic as it is, with more headers, and waits for that.
  interface Forward {
    void to(String topic, StoredRecord<byte[], byte[]> record, List<Header> more);
  }
}
