package io.millrace.chaos.workload;

import io.millrace.chaos.cluster.Pace;
import io.millrace.client.Client;
import io.millrace.client.error.ClientException;
import io.millrace.client.fetch.RecordStream;
import io.millrace.client.record.StoredRecord;
import io.millrace.protocol.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/// Like [AssignedReader], with Millrace's own client.
final class OwnReader implements Runnable {
  private static final int BACK = 200;
  private static final int MOST = 2000;

  private final Session session;
  private final boolean committed;
  private final SplittableRandom random;
  private final long[] positions;

  OwnReader(Session session, boolean committed, SplittableRandom random) {
    this.session = session;
    this.committed = committed;
    this.random = random;
    this.positions = new long[session.keys().count()];
  }

  @Override
  public void run() {
    while (session.isRunning()) {
      live();
    }
  }

  private void live() {
    int process = session.recording().nextProcess();
    long crashNs = session.nextCrashNs(random);
    Map<TopicPartition, Long> from = new TreeMap<>();
    for (int key = 0; key < positions.length; key++) {
      var partition = session.keys().partition(key);
      from.put(
          new TopicPartition(partition.topic(), partition.partition()),
          Math.max(0, positions[key] - random.nextInt(BACK)));
    }
    try (Client client = session.clients().own(committed);
        RecordStream records = client.stream(from, Map.of())) {
      Reads.assignedAll(session, process);
      while (session.isRunning() && System.nanoTime() < crashNs) {
        long invokedNs = System.nanoTime();
        List<StoredRecord<byte[], byte[]>> found = poll(client, records);
        Reads.add(session, process, invokedNs, committed, List.of(), found);
        found.forEach(
            each ->
                positions[session.keys().of(each.topic(), each.partition())] = each.offset() + 1);
      }
    } catch (ClientException e) {
      // No cluster fault should make a reader fail.
      session.recording().anomaly("reader", e.toString());
      Pace.millis(1000);
    }
  }

  private static List<StoredRecord<byte[], byte[]>> poll(Client client, RecordStream records) {
    List<StoredRecord<byte[], byte[]>> found = new ArrayList<>();
    var record = records.next(client.in(Duration.ofMillis(100)));
    while (record != null) {
      found.add(record);
      record = found.size() < MOST ? records.next(client.in(Duration.ZERO)) : null;
    }
    return found;
  }
}
