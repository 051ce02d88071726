package io.millrace.chaos.workload;

import io.millrace.chaos.cluster.Pace;
import io.millrace.checker.Mop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/// Reads every partition from its beginning to its end. Repeats that until all acknowledged records
/// were seen and the pipeline has copied everything, or until the time is up.
public final class FinalRead {
  static final Duration LIMIT = Duration.ofSeconds(200);
  private static final long STALLED_NS = 20_000_000_000L;

  private final Session session;
  private final List<String> outputs;
  private final List<Set<Long>> seen = new ArrayList<>();
  private String missing = "nothing was read";

  /// @param outputs the topics that have to be copies of [Keys#PIPE_IN]
  public FinalRead(Session session, List<String> outputs) {
    this.session = session;
    this.outputs = outputs;
  }

  /// Returns a description of what is still missing; empty if nothing is.
  public String run() {
    long deadlineNs = System.nanoTime() + LIMIT.toNanos();
    do {
      try {
        readAll();
      } catch (KafkaException e) {
        missing = e.toString();
      }
      if (!missing.isEmpty()) {
        Pace.millis(2000);
      }
    } while (!missing.isEmpty() && System.nanoTime() < deadlineNs);
    return missing;
  }

  private void readAll() {
    seen.clear();
    session.keys().all().forEach(partition -> seen.add(new LinkedHashSet<>()));
    int process = session.recording().nextProcess();
    KafkaConsumer<byte[], byte[]> consumer =
        session.clients().consumer(Optional.empty(), true, Map.of());
    try {
      Map<TopicPartition, Long> ends = ends();
      consumer.assign(session.keys().all());
      session.keys().all().forEach(partition -> consumer.seek(partition, 0));
      Reads.assignedAll(session, process);
      long progressNs = System.nanoTime();
      String behind = behind(consumer, ends);
      while (!behind.isEmpty() && System.nanoTime() - progressNs < STALLED_NS) {
        long invokedNs = System.nanoTime();
        ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofMillis(200));
        if (!records.isEmpty()) {
          progressNs = System.nanoTime();
          Reads.add(session, process, invokedNs, true, List.of(), records);
          records.forEach(this::see);
        }
        behind = behind(consumer, ends);
      }
      missing = behind.isEmpty() ? unseen() : behind;
    } finally {
      Closing.close(consumer, false);
    }
  }

  private void see(ConsumerRecord<byte[], byte[]> record) {
    seen.get(session.keys().of(record.topic(), record.partition()))
        .add(Payload.decode(record.value()).value());
  }

  /// The log end offsets, whatever the state of transactions. If a transaction stays open, the
  /// reader never reaches them.
  private Map<TopicPartition, Long> ends() {
    KafkaConsumer<byte[], byte[]> asking =
        session.clients().consumer(Optional.empty(), false, Map.of());
    try {
      return new HashMap<>(asking.endOffsets(session.keys().all()));
    } finally {
      Closing.close(asking, false);
    }
  }

  private static String behind(
      KafkaConsumer<byte[], byte[]> consumer, Map<TopicPartition, Long> ends) {
    StringBuilder text = new StringBuilder();
    ends.forEach(
        (partition, end) -> {
          long position = consumer.position(partition);
          if (position < end) {
            text.append("%s is read to %d of %d; ".formatted(partition, position, end));
          }
        });
    return text.toString();
  }

  private String unseen() {
    int count = 0;
    String example = "";
    for (Mop.Write write : session.recording().acknowledgedWrites()) {
      if (!seen.get(write.key()).contains(write.value())) {
        count++;
        example = session.keys().partition(write.key()) + " " + write;
      }
    }
    if (count > 0) {
      return count + " acknowledged records are not seen, such as " + example;
    }
    for (int i = 0; i < Keys.PARTITIONS; i++) {
      for (String output : outputs) {
        Set<Long> uncopied = new HashSet<>(seen.get(session.keys().of(Keys.PIPE_IN, i)));
        copied(output, i).forEach(uncopied::remove);
        if (!uncopied.isEmpty()) {
          return "the pipeline has not copied %d records to %s-%d"
              .formatted(uncopied.size(), output, i);
        }
      }
    }
    return "";
  }

  /// The input values that the pipeline's output was copied from.
  private List<Long> copied(String output, int partition) {
    return seen.get(session.keys().of(output, partition)).stream()
        .map(session.recording()::sourceOf)
        .toList();
  }

  /// Describes where the output of a pipeline differs from its input.
  public List<String> pipelineAnomalies() {
    return outputs.stream().flatMap(output -> anomalies(output).stream()).toList();
  }

  private List<String> anomalies(String output) {
    List<String> anomalies = new ArrayList<>();
    for (int i = 0; i < Keys.PARTITIONS; i++) {
      List<Long> in = List.copyOf(seen.get(session.keys().of(Keys.PIPE_IN, i)));
      List<Long> out = copied(output, i);
      int same = 0;
      while (same < Math.min(in.size(), out.size()) && in.get(same).equals(out.get(same))) {
        same++;
      }
      if (same < in.size() || same < out.size()) {
        anomalies.add(
            "pipeline: %s-%d: %d records went in, %d came out, the first %d are the same"
                .formatted(output, i, in.size(), out.size(), same));
      }
    }
    return anomalies;
  }
}
