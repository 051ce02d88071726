package io.millrace.scenarios.oracle;

import io.millrace.client.record.StoredRecord;
import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.TopicConfigs;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.storage.file.OffsetRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;

/// A topic with one partition, whose history a test writes by hand.
final class SmallHistory {
  private long nanos;
  final Ledger ledger = new Ledger(() -> nanos);
  final TopicLedger topic = ledger.open(new Uuid(1, 1), "keyed0");
  private final SortedMap<Long, Entry> log = new TreeMap<>();

  void pass(long millis) {
    nanos += millis * 1_000_000;
  }

  void set(String name, String value) {
    topic.apply(
        TopicConfigs.effective(BrokerConfigs.read(Map.of()), new TreeMap<>(Map.of(name, value))));
  }

  /// Acknowledges a record for each key, one a second, at the next offsets. `-a` is a tombstone.
  void write(String... keys) {
    for (String key : keys) {
      append(log.isEmpty() ? 0 : log.lastKey() + 1, key).dueNanos = nanos;
      pass(1_000);
    }
  }

  /// Writes a record with the timestamp 0.
  void writeBackdated(String key) {
    long now = nanos;
    nanos = 0;
    write(key);
    nanos = now;
  }

  /// Writes a transaction of one record, whose marker is at the next offset, and a record after
  /// that.
  void transact(long offset, boolean isAborted) {
    Entry entry = append(offset, "t" + offset);
    ledger.noteTransactional(entry, topic.name);
    entry.isAborted = isAborted;
    entry.dueNanos = isAborted ? Entry.NEVER : nanos;
    ledger.noteMarkers(List.of(entry));
    append(offset + 2, "u" + offset).dueNanos = nanos;
  }

  /// Acknowledges records in another topic of the same name.
  TopicLedger writeNamesake(int records) {
    TopicLedger other = ledger.open(new Uuid(2, 2), topic.name);
    for (int offset = 0; offset < records; offset++) {
      Entry entry = send(other, "n" + offset);
      other.place(entry, 0, offset);
      entry.dueNanos = nanos;
    }
    return other;
  }

  /// Acknowledges records of one client, which sends them in this order of offsets.
  void writeAt(long... offsets) {
    for (long offset : offsets) {
      Entry entry = append(offset, "w" + offset);
      entry.sender = this;
      entry.dueNanos = nanos;
    }
  }

  /// Sends a record that may or may not be in the log.
  void sendWithoutResponse(String key) {
    var _ = send(topic, key);
  }

  private Entry send(TopicLedger target, String key) {
    Entry entry =
        ledger.add(key.replace("-", ""), key.startsWith("-"), nanos / 1_000_000, new ArrayList<>());
    entry.topic = target;
    target.entries.add(entry);
    return entry;
  }

  private Entry append(long offset, String key) {
    Entry entry = send(topic, key);
    topic.place(entry, 0, offset);
    log.put(offset, entry);
    return entry;
  }

  Entry at(long offset) {
    return Objects.requireNonNull(log.get(offset));
  }

  void reportLost(String name, long offset) {
    ledger.report(new Loss(new TopicPartition(name, 0), offset, offset, nanos));
  }

  /// A restore up to the time at which the record at `offset` was acknowledged.
  Rewind restoreBefore(long offset, long end, String... notes) {
    long time = at(offset).dueNanos;
    return new Rewind(
        time, time, true, new RestoreNotes(List.of(notes), (_, _) -> new OffsetRange(0, end)));
  }

  /// All records, aborted ones too, except those at these offsets.
  List<StoredRecord<String, String>> recordsWithout(long... offsets) {
    return log.values().stream()
        .filter(each -> LongStream.of(offsets).noneMatch(offset -> offset == each.offset))
        .map(
            each ->
                new StoredRecord<>(
                    topic.name,
                    0,
                    each.offset,
                    0,
                    each.timestampMs,
                    each.key,
                    each.value(),
                    each.toRecord().headers()))
        .toList();
  }

  TopicAudit without(long... offsets) {
    return new TopicAudit(
        ledger,
        new TopicAudit.Contents(
            topic.id, recordsWithout(offsets), List.of(log.lastKey() + 1), nanos / 1_000_000, 0));
  }

  /// The row of the record at `offset`, which the table has read at `readAt`.
  TableAudit.Row row(long offset, long readAt) {
    return new TableAudit.Row(
        at(offset).id,
        0,
        readAt,
        at(offset).timestampMs * 1000,
        at(offset).key,
        at(offset).value());
  }
}
