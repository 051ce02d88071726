package io.millrace.interop;

import io.millrace.checker.Checker;
import io.millrace.checker.Event;
import io.millrace.checker.Guarantee;
import io.millrace.checker.Mop;
import io.millrace.checker.Observations;
import io.millrace.checker.Report;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/// Has the [Checker] compare a topic with the distinct texts that were written to it, for clients
/// that report no offsets. In a report, a key is a partition, and a value is the index of a text
/// among those written.
public final class TextHistory {
  private final List<ConsumerRecord<String, String>> log;
  private final Map<String, ConsumerRecord<String, String>> places = new HashMap<>();
  private final Map<String, Long> values = new HashMap<>();
  private final List<Mop.Write> writes = new ArrayList<>();

  /// @param log the committed records of the topic, from its beginning
  public TextHistory(List<ConsumerRecord<String, String>> log) {
    this.log = log;
    log.forEach(record -> places.putIfAbsent(record.value(), record));
  }

  /// Adds texts that may be in any partition and in any order.
  public TextHistory written(List<String> texts) {
    texts.forEach(text -> add(locate(text).key(), text, Mop.UNKNOWN));
    return this;
  }

  /// Adds texts that must be in this partition and in this order.
  public TextHistory writtenInOrder(int partition, List<String> texts) {
    texts.forEach(text -> add(partition, text, 0));
    return this;
  }

  /// Adds the transformed values of another topic, which must keep their partitions and order.
  public TextHistory copiedFrom(
      List<ConsumerRecord<String, String>> source, UnaryOperator<String> transform) {
    source.forEach(record -> add(record.partition(), transform.apply(record.value()), 0));
    return this;
  }

  private void add(int partition, String text, long session) {
    int index = writes.size();
    values.putIfAbsent(text, (long) index);
    writes.add(new Mop.Write(partition, index, Mop.UNKNOWN, session, index));
  }

  /// Asserts that the topic has each text once, and nothing else.
  public void assertLogIsExact() {
    check(
        "the topic",
        new Observations().finallyRead(log.stream().map(this::read).toList()),
        Guarantee.EXACTLY_ONCE);
  }

  /// Asserts that a group has received only texts of the topic, and as often as guaranteed.
  public void assertDelivered(String group, List<String> texts, Guarantee guarantee) {
    check(
        "group " + group,
        new Observations().delivered(texts.stream().map(this::locate).toList()),
        guarantee);
  }

  private Mop.Read locate(String text) {
    ConsumerRecord<String, String> record = places.get(text);
    return record == null ? new Mop.Read(0, Mop.UNKNOWN, Mop.UNKNOWN) : read(record);
  }

  private Mop.Read read(ConsumerRecord<String, String> record) {
    return new Mop.Read(
        record.partition(),
        record.offset(),
        values.getOrDefault(record.value(), -1 - record.offset()));
  }

  private void check(String subject, Observations seen, Guarantee guarantee) {
    Report report = Checker.check(seen.sent(Event.Type.OK, writes).history(), guarantee);
    if (!report.isClean()) {
      throw new AssertionError(subject + ": " + report);
    }
  }
}
