package io.millrace.broker;

import io.millrace.checker.Action.Assign;
import io.millrace.checker.Action.Work;
import io.millrace.checker.Event;
import io.millrace.checker.Mop;
import io.millrace.client.Client;
import io.millrace.client.fetch.RecordStream;
import io.millrace.client.record.StoredRecord;
import io.millrace.host.Host;
import io.millrace.protocol.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/// The reader of Millrace's own client: all partitions in one stream, now and then from the start.
final class ProductReader {
  private static final Duration POLL = Duration.ofMillis(200);
  private static final int MAX_RECORDS = 20;

  private final Client client;
  private final Host host;
  private final ClusterHistory history;
  private final boolean readsCommitted;
  private final int process;

  ProductReader(Client client, Host host, ClusterHistory history, boolean readsCommitted) {
    this.client = client;
    this.host = host;
    this.history = history;
    this.readsCommitted = readsCommitted;
    this.process = history.newProcess();
  }

  void run(BooleanSupplier stopped) throws InterruptedException {
    while (!stopped.getAsBoolean()) {
      try (RecordStream records = client.stream(seekToStart(), Map.of())) {
        for (int i = 10 + host.entropy().nextInt(200); i > 0 && !stopped.getAsBoolean(); i--) {
          poll(records);
          host.clock().sleep(Duration.ofMillis(host.entropy().nextInt(60)));
        }
      }
    }
    client.close();
  }

  private Map<TopicPartition, Long> seekToStart() {
    Assign assign =
        new Assign(IntStream.range(0, history.keyCount()).boxed().toList(), false, true);
    history.invoke(process, assign);
    history.complete(process, Event.Type.OK, assign);
    Map<TopicPartition, Long> starts = new TreeMap<>();
    history.partitions().forEach(partition -> starts.put(partition, 0L));
    return starts;
  }

  /// Reads everything from the start, once all transactions have ended.
  List<StoredRecord<byte[], byte[]>> readAll() throws InterruptedException {
    Map<TopicPartition, Long> ends = awaitStable(client, host, history.partitions());
    List<StoredRecord<byte[], byte[]>> all = new ArrayList<>();
    try (RecordStream records = client.stream(seekToStart(), ends)) {
      while (!records.isAtEnd()) {
        all.addAll(poll(records));
      }
    }
    return all;
  }

  /// Waits until these partitions have no open transaction, and returns their end offsets.
  static Map<TopicPartition, Long> awaitStable(
      Client client, Host host, List<TopicPartition> partitions) throws InterruptedException {
    while (true) {
      var ends = ProductClients.patiently(() -> client.admin().offsets().end(partitions));
      if (ends.equals(ProductClients.patiently(() -> client.offsets().stable(partitions)))) {
        return ends;
      }
      host.clock().sleep(POLL);
    }
  }

  private List<StoredRecord<byte[], byte[]>> poll(RecordStream records) {
    history.invoke(process, work(List.of()));
    List<StoredRecord<byte[], byte[]>> reads = new ArrayList<>();
    StoredRecord<byte[], byte[]> record = records.next(client.in(POLL));
    while (record != null) {
      reads.add(record);
      record = reads.size() < MAX_RECORDS ? records.next(client.in(Duration.ZERO)) : null;
    }
    history.complete(process, Event.Type.OK, work(reads.stream().<Mop>map(history::read).toList()));
    return reads;
  }

  private Work work(List<Mop> reads) {
    return new Work(reads, false, readsCommitted, List.of());
  }
}
