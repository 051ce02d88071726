package io.millrace.console;

import io.millrace.client.Client;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.fetch.Offsets;
import io.millrace.client.fetch.RecordStream;
import io.millrace.client.record.Format;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.StoredRecord;
import io.millrace.ops.offset.Partitions;
import io.millrace.ops.offset.Position;
import io.millrace.ops.record.CopiedRecords;
import io.millrace.ops.record.DecodedRecord;
import io.millrace.ops.record.JsonRecords;
import io.millrace.ops.record.NewestRecord;
import io.millrace.ops.record.RecordFilter;
import io.millrace.ops.record.RecordPrinter;
import io.millrace.ops.record.RetentionWarning;
import io.millrace.ops.record.SchemaCoding;
import io.millrace.ops.text.Times;
import io.millrace.protocol.TopicPartition;
import io.millrace.rest.UserClients;
import io.millrace.schema.Schemas;
import io.millrace.schema.text.JsonLine;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Reads, finds and sends records.
final class RecordPages {
  /// How often a search reports its progress. Only a write reveals that the browser has
  /// disconnected.
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);

  /// The limits of one page.
  private static final int MAX_RECORDS = 1000;

  private static final int MAX_BYTES = 16 << 20;

  private RecordPages() {}

  /// Sends the records that contain a text, starting at a position, and the number of records
  /// searched.
  static void read(Client client, Parameters given, Lines lines) throws IOException {
    TopicView topic = client.describe(given.text("topic"));
    int index = given.number("partition", -1);
    List<TopicPartition> partitions =
        index < 0 ? Partitions.of(topic) : List.of(topic.named(index));
    Offsets offsets = client.offsets();
    Map<TopicPartition, Long> from =
        Position.ofWeb(given.text("from", "-100")).in(client, offsets, partitions);
    boolean follows = given.text("follow", "no").equals("yes");
    Map<TopicPartition, Long> ends = follows ? Map.of() : offsets.end(partitions);
    RecordFilter wanted = new RecordFilter(given.text("find", ""), "");
    RecordPrinter printer = new RecordPrinter(lines.out(), "jsonl", false);
    Masks masks = new Masks(client);
    long seen = 0;
    long found = 0;
    long bytes = 0;
    long newsNs = System.nanoTime() + PROGRESS_INTERVAL.toNanos();
    try (RecordStream records = client.stream(from, ends)) {
      if (follows && index < 0) {
        records.followNewPartitions(topic);
      }
      while (found < MAX_RECORDS && bytes < MAX_BYTES) {
        StoredRecord<byte[], byte[]> record = records.next(client.in(PROGRESS_INTERVAL));
        if (record == null && !follows && records.isAtEnd()) {
          break;
        }
        if (record != null) {
          seen++;
          record = undecoded(record, masks);
          if (wanted.containsText(record)) {
            found++;
            bytes += length(record.key()) + length(record.value());
            printer.print(record);
          }
        }
        if (record == null || System.nanoTime() > newsNs) {
          lines.add(new JsonLine().put("seen", seen));
          lines.flush();
          newsNs = System.nanoTime() + PROGRESS_INTERVAL.toNanos();
        }
      }
    }
    lines.add(
        new JsonLine().put("seen", seen).put("isCut", found == MAX_RECORDS || bytes >= MAX_BYTES));
  }

  /// Masks a record without decoding it, which hides all of a key or value that has a schema.
  private static StoredRecord<byte[], byte[]> undecoded(
      StoredRecord<byte[], byte[]> record, Masks masks) {
    return masks.of(record).apply(new DecodedRecord(record, null, null)).stored();
  }

  private static int length(byte @Nullable [] bytes) {
    return bytes == null ? 0 : bytes.length;
  }

  /// Sends the newest record of a key, if there is one.
  static void newest(UserClients.Lease lease, Parameters given, Lines lines) throws IOException {
    Client client = lease.reader();
    String topic = client.describe(given.text("topic")).name();
    Masks masks = new Masks(lease.client());
    if (masks.hidesKeys(topic)) {
      throw new IllegalArgumentException(
          "the keys of '" + topic + "' are masked for you, so they cannot be looked up");
    }
    Optional<StoredRecord<byte[], byte[]>> found =
        NewestRecord.find(
            client,
            Partitions.of(client.describe(topic)),
            given.text("key"),
            given.format("keys"),
            NewestRecord.Keys.of(lease.schemas()),
            _ -> lease.checkUser());
    // A dead letter may have a masked key in a topic that has no mask.
    if (found.isPresent() && !masks.of(found.get()).covers("key")) {
      new RecordPrinter(lines.out(), "jsonl", false).print(undecoded(found.get(), masks));
    }
  }

  /// Copies the records that contain a text to another topic, starting at a position.
  static void copy(Client client, Parameters given, Lines lines)
      throws IOException, InterruptedException {
    String source = given.text("topic");
    String target = given.text("to");
    if (source.equals(target)) {
      throw new IllegalArgumentException("copying '" + source + "' onto itself would double it");
    }
    client.describe(target); // fails at once if the topic does not exist
    Masks masks = new Masks(client);
    refuseCopy(masks.of(source), source);
    Offsets offsets = client.offsets();
    List<TopicPartition> partitions = Partitions.of(client.describe(source));
    Map<TopicPartition, Long> from =
        Position.ofWeb(given.text("from", "start")).in(client, offsets, partitions);
    RecordFilter wanted = new RecordFilter(given.text("find", ""), "");
    try (RecordStream records = client.stream(from, offsets.end(partitions))) {
      JsonLine answer = new JsonLine();
      var retention =
          new RetentionWarning(
              client,
              target,
              "'millrace copy --new-times'",
              warning -> answer.put("warning", warning));
      long copied =
          new CopiedRecords(client, target, false, retention)
              .copy(
                  records,
                  record -> {
                    refuseCopy(masks.of(record), record.place());
                    return wanted.containsText(record);
                  },
                  Long.MAX_VALUE);
      lines.add(answer.put("records", copied));
    }
  }

  /// The copy would show what the mask hides.
  private static void refuseCopy(Mask mask, String what) {
    if (!mask.isEmpty()) {
      throw new IllegalArgumentException(
          "'" + what + "' has fields that are masked for you, so the console does not copy it");
    }
  }

  /// Sends a record, which is written as `consume -o jsonl` prints it.
  static void send(Client client, Schemas schemas, Parameters given, String json, Lines lines)
      throws IOException {
    String topic = client.describe(given.text("topic")).name();
    JsonRecords.Line line;
    try {
      line = JsonRecords.parse(json, Times.WEB_ZONE);
    } catch (IOException e) {
      throw new IllegalArgumentException("the record cannot be read: " + e.getMessage(), e);
    }
    NewRecord<byte[], byte[]> record =
        SchemaCoding.encode(schemas, topic, line.record(), line.keySchema(), line.valueSchema());
    lines.add(
        new JsonLine()
            .put(
                "place",
                client.topic(topic, Format.bytes(), Format.bytes()).send(record).toString()));
  }
}
