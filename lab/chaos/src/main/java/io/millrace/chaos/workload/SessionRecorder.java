package io.millrace.chaos.workload;

import io.millrace.checker.Action;
import io.millrace.checker.Event;
import io.millrace.checker.Mop;
import io.millrace.client.record.StoredRecord;
import io.millrace.protocol.TopicPartition;
import io.millrace.workloads.Recorder;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// Lets the workloads that chaos shares with the simulator write to a session's [Recording].
final class SessionRecorder implements Recorder {
  private final Session session;
  private final List<TopicPartition> partitions;
  private final Map<Integer, Long> invokedNs = new ConcurrentHashMap<>();
  private final AtomicLong values;

  SessionRecorder(Session session) {
    this.session = session;
    this.partitions =
        session.keys().all().stream()
            .map(each -> new TopicPartition(each.topic(), each.partition()))
            .toList();
    this.values = new AtomicLong(Payload.value(session.recording().nextProcess(), 0));
  }

  @Override
  public List<TopicPartition> partitions() {
    return partitions;
  }

  @Override
  public TopicPartition partition(int key) {
    return partitions.get(key);
  }

  @Override
  public int keyCount() {
    return partitions.size();
  }

  @Override
  public int newProcess() {
    return session.recording().nextProcess();
  }

  @Override
  public long newValue() {
    return values.getAndIncrement();
  }

  @Override
  public byte[] encode(int key, long value) {
    return new Payload(session.run(), key, value).encode();
  }

  @Override
  public Mop.Read read(StoredRecord<byte[], byte[]> record) {
    return Reads.check(session, record)
        .orElseThrow(() -> new AssertionError(record.place() + " is corrupt"));
  }

  @Override
  public void invoke(int process, Action action) {
    invokedNs.put(process, System.nanoTime());
  }

  @Override
  public void complete(int process, Event.Type type, Action action) {
    long startNs = Objects.requireNonNull(invokedNs.remove(process));
    session.recording().add(process, startNs, type, action);
    if (type == Event.Type.OK
        && action instanceof Action.Work work
        && !work.isTransactional()
        && work.mops().size() == 1
        && work.mops().getFirst() instanceof Mop.Write write) {
      session.availability().acknowledged(write.key(), System.nanoTime());
    }
  }
}
