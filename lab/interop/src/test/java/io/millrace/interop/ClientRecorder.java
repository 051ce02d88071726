package io.millrace.interop;

import io.millrace.checker.Action;
import io.millrace.checker.Anomaly;
import io.millrace.checker.Anomaly.Kind;
import io.millrace.checker.Checker;
import io.millrace.checker.Event;
import io.millrace.checker.Guarantee;
import io.millrace.checker.History;
import io.millrace.checker.Mop;
import io.millrace.checker.Observations;
import io.millrace.checker.Report;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.common.TopicPartition;

/// Records what one idempotent producer of ascending numbers and the members of one group report,
/// and hands it to the [Checker]. Tests also wait on it for the clients' progress.
///
/// Times come from the monotonic clock, which all processes of a Linux machine share, so an
/// external program may report its own. Thread-safe.
public final class ClientRecorder {
  /// How an ownership ended.
  public enum End {
    /// The member revoked the partition; no other member may have owned it before that.
    REVOKED,
    /// The group had removed the member before it noticed: others may have owned the partition
    /// already.
    LOST,
    /// The member is gone.
    DIED
  }

  private record Span(String member, long startNs, long endNs, End end) {}

  private static final class Partition {
    final int key;
    final Map<String, Long> ownedSinceNs = new TreeMap<>();
    final List<Span> spans = new ArrayList<>();
    final List<Mop.Write> writes = new ArrayList<>();
    final List<Long> deliveries = new ArrayList<>();
    final BitSet deliveredOffsets = new BitSet();

    Partition(int key) {
      this.key = key;
    }

    void end(String member, End end, long atNs) {
      Long sinceNs = ownedSinceNs.remove(member);
      if (sinceNs != null) {
        spans.add(new Span(member, sinceNs, atNs, end));
      }
    }

    /// Members report only offsets. One that was never acknowledged gets a value that nobody wrote.
    List<Mop.Read> reads() {
      Map<Long, Long> values = new HashMap<>();
      writes.forEach(write -> values.put(write.offset(), write.value()));
      return deliveries.stream()
          .map(offset -> new Mop.Read(key, offset, values.getOrDefault(offset, -1 - offset)))
          .toList();
    }

    long undelivered() {
      return writes.stream().filter(write -> !deliveredOffsets.get((int) write.offset())).count();
    }
  }

  private final ReentrantLock lock = new ReentrantLock();
  private final Map<TopicPartition, Partition> partitions =
      new TreeMap<>(
          Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition));
  private final List<String> failures = new ArrayList<>();
  private final long slackNs;

  public ClientRecorder() {
    this(Duration.ZERO);
  }

  /// @param slack how late the reported end of an ownership may be, when it is known only from the
  ///   time a line was read
  public ClientRecorder(Duration slack) {
    this.slackNs = slack.toNanos();
  }

  // --- Reports of clients

  public void assigned(String member, Collection<TopicPartition> gained) {
    assigned(member, gained, System.nanoTime());
  }

  public void assigned(String member, Collection<TopicPartition> gained, long atNs) {
    update(() -> gained.forEach(name -> partition(name).ownedSinceNs.put(member, atNs)));
  }

  public void ended(String member, Collection<TopicPartition> given, End end) {
    long atNs = System.nanoTime();
    update(() -> given.forEach(name -> partition(name).end(member, end, atNs)));
  }

  /// The member owns nothing any more.
  public void endedAll(String member, End end, long atNs) {
    update(() -> partitions.values().forEach(partition -> partition.end(member, end, atNs)));
  }

  /// Returns the producer's callback for the record with this number.
  Callback onSent(long number) {
    return (metadata, failure) -> {
      if (failure == null) {
        acknowledged(metadata.topic(), metadata.partition(), metadata.offset(), number);
      } else {
        failed("record " + number + ": " + failure);
      }
    };
  }

  void acknowledged(String topic, int index, long offset, long number) {
    update(
        () -> {
          Partition partition = partition(new TopicPartition(topic, index));
          partition.writes.add(
              new Mop.Write(partition.key, number, offset, 0, Math.toIntExact(number)));
        });
  }

  public void delivered(String topic, int index, long offset) {
    update(
        () -> {
          Partition partition = partition(new TopicPartition(topic, index));
          partition.deliveries.add(offset);
          partition.deliveredOffsets.set(Math.toIntExact(offset));
        });
  }

  /// A client got an error that must not happen.
  public void failed(String what) {
    update(() -> failures.add(what));
  }

  // --- Progress

  /// The partitions that a member owns now.
  public List<String> ownedBy(String member) {
    return query(
        () ->
            partitions.entrySet().stream()
                .filter(entry -> entry.getValue().ownedSinceNs.containsKey(member))
                .map(entry -> entry.getKey().toString())
                .toList());
  }

  /// Whether every partition of the topic has one owner, and the owners are exactly these members.
  public boolean isShared(String topic, int count, Collection<String> members) {
    return query(
        () -> {
          var owners = new TreeSet<String>();
          for (TopicPartition name : KafkaClients.partitions(topic, count)) {
            Partition partition = partitions.get(name);
            if (partition == null || partition.ownedSinceNs.size() != 1) {
              return false;
            }
            owners.addAll(partition.ownedSinceNs.keySet());
          }
          return owners.equals(new TreeSet<>(members));
        });
  }

  long acknowledgedCount() {
    return sum(partition -> partition.writes.size());
  }

  long acknowledgedCount(String topic, int index) {
    return query(() -> partition(new TopicPartition(topic, index)).writes.size());
  }

  public long deliveredCount() {
    return sum(partition -> partition.deliveries.size());
  }

  /// How many acknowledged records the group has not received yet.
  public long undeliveredCount() {
    return sum(Partition::undelivered);
  }

  /// The first errors of the clients.
  public List<String> failures() {
    return query(() -> List.copyOf(failures.subList(0, Math.min(20, failures.size()))));
  }

  // --- Verdicts, once the producer has finished

  /// The clients' errors, and the anomalies in what the group has owned and received.
  public List<String> checkGroup(Guarantee guarantee) {
    return checkGroup(guarantee, 0);
  }

  /// The same for a client that is known to drop up to this many records.
  List<String> checkGroup(Guarantee guarantee, int droppedByClient) {
    Report report = Checker.check(query(this::groupHistory), guarantee);
    List<Anomaly> anomalies = new ArrayList<>(report.anomalies());
    if (anomalies.stream().filter(each -> each.kind() == Kind.UNSEEN).count() <= droppedByClient) {
      // Every lost write is unseen too.
      anomalies.removeIf(each -> each.kind() == Kind.UNSEEN || each.kind() == Kind.LOST_WRITE);
    }
    return withFailures(new Report(anomalies, report.operations()));
  }

  private History groupHistory() {
    Observations seen = writes();
    long nowNs = System.nanoTime();
    for (Partition partition : partitions.values()) {
      seen.delivered(partition.reads());
      var spans = new ArrayList<>(partition.spans);
      partition.ownedSinceNs.forEach(
          (member, sinceNs) -> spans.add(new Span(member, sinceNs, nowNs, End.REVOKED)));
      for (Span span : spans) {
        seen.owned(
            new Action.Own("group", span.member, partition.key),
            span.startNs,
            span.endNs - slackNs,
            span.end == End.LOST ? Event.Type.INFO : Event.Type.OK);
      }
    }
    return seen.history();
  }

  /// The clients' errors, and the anomalies in a final read of records with their numbers as keys.
  /// The group's reads are left out: they would hide a record that was lost after its delivery.
  List<String> checkLog(List<ConsumerRecord<String, String>> log) {
    History history =
        query(() -> writes().finallyRead(log.stream().map(this::read).toList()).history());
    return withFailures(Checker.checkWithFinalReads(history));
  }

  private Mop.Read read(ConsumerRecord<String, String> record) {
    int key = partition(new TopicPartition(record.topic(), record.partition())).key;
    return new Mop.Read(key, record.offset(), Long.parseLong(record.key()));
  }

  private Observations writes() {
    var seen = new Observations();
    for (Partition partition : partitions.values()) {
      // After a retry, callbacks may come in another order than the sends.
      partition.writes.sort(Comparator.comparingLong(Mop.Write::value));
      seen.sent(Event.Type.OK, partition.writes);
    }
    return seen;
  }

  private List<String> withFailures(Report report) {
    var found = new ArrayList<>(failures());
    if (!report.isClean()) {
      var keys = new TreeMap<Integer, TopicPartition>();
      update(() -> partitions.forEach((name, partition) -> keys.put(partition.key, name)));
      found.add("keys " + keys + ", " + report);
    }
    return found;
  }

  private Partition partition(TopicPartition name) {
    return partitions.computeIfAbsent(name, _ -> new Partition(partitions.size()));
  }

  private long sum(ToLongFunction<Partition> count) {
    return query(() -> partitions.values().stream().mapToLong(count).sum());
  }

  private void update(Runnable change) {
    lock.lock();
    try {
      change.run();
    } finally {
      lock.unlock();
    }
  }

  private <T> T query(Supplier<T> question) {
    lock.lock();
    try {
      return question.get();
    } finally {
      lock.unlock();
    }
  }
}
