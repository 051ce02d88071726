package io.millrace.console;

import io.millrace.client.Client;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.fetch.RecordStream;
import io.millrace.client.record.StoredRecord;
import io.millrace.host.Deadline;
import io.millrace.ops.offset.Partitions;
import io.millrace.ops.offset.Position;
import io.millrace.ops.record.Cursor;
import io.millrace.ops.record.DecodedRecord;
import io.millrace.ops.record.NewestFirst;
import io.millrace.ops.record.RecordFilter;
import io.millrace.ops.record.SchemaCoding;
import io.millrace.protocol.TopicPartition;
import io.millrace.rest.UserClients;
import io.millrace.schema.Decoded;
import io.millrace.schema.text.JsonLine;
import io.millrace.schema.text.Printable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The records of a topic that a visitor has selected: by partition, range, text and fields.
final class RecordSearch {
  private static final int PAGE_SIZE = 50;
  private static final int MAX_PAGE_BYTES = 8 << 20;

  /// Following stops after this many records, because the page would drop them anyway.
  private static final int MAX_FOLLOWED = 100_000;

  private final UserClients.Lease lease;
  private final Client client;
  private final Parameters given;
  private final TopicView topic;
  private final List<TopicPartition> partitions;
  private final RecordFilter filter;

  /// Receives the selected records.
  interface Receiver {
    void accept(DecodedRecord record) throws IOException;
  }

  RecordSearch(UserClients.Lease lease, Parameters given) {
    this.lease = lease;
    this.given = given;
    this.client = lease.reader();
    this.filter = new RecordFilter(given.text("find", ""), given.text("where", ""));
    this.topic = client.describe(given.text("topic"));
    int index = given.number("partition", -1);
    this.partitions =
        index < 0 ? Partitions.withLeader(List.of(topic)) : List.of(topic.named(index));
  }

  private Map<TopicPartition, Long> position(String parameter, String otherwise) {
    return Position.ofWeb(given.text(parameter, otherwise))
        .in(client, client.offsets(), partitions);
  }

  /// Sends one page, newest first, with lines of progress. With `follow`, new records come after
  /// it.
  ///
  /// @param cursor from the last line of the page before; empty for the first
  void page(String cursor, Lines lines) throws IOException {
    Map<TopicPartition, Long> starts = position("since", "start");
    Map<TopicPartition, Long> ends =
        cursor.isEmpty() ? position("before", "end") : Cursor.parse(topic.name(), cursor);
    long total =
        ends.entrySet().stream()
            .mapToLong(
                end ->
                    Math.max(0, end.getValue() - starts.getOrDefault(end.getKey(), end.getValue())))
            .sum();
    NewestFirst records =
        new NewestFirst(
            client,
            starts,
            ends,
            PAGE_SIZE,
            new NewestFirst.Search() {
              @Override
              public boolean matches(StoredRecord<byte[], byte[]> record) throws IOException {
                return filter.isEmpty()
                    || filter.test(SchemaCoding.decode(lease.schemas(), record));
              }

              @Override
              public void progress(long seen) throws IOException {
                lease.checkUser();
                lines.add(new JsonLine().put("seen", Math.min(seen, total)).put("total", total));
                lines.flush();
              }
            });
    long bytes = 0;
    for (int count = 0; count < PAGE_SIZE && bytes < MAX_PAGE_BYTES; count++) {
      StoredRecord<byte[], byte[]> record = records.next();
      if (record == null) {
        break;
      }
      bytes += NewestFirst.size(record);
      lines.add(show(SchemaCoding.decode(lease.schemas(), record)));
    }
    int offline =
        given.number("partition", -1) < 0 ? topic.partitions().size() - partitions.size() : 0;
    lines.add(
        new JsonLine()
            .put("cursor", Cursor.format(records.rest()))
            .put("total", total)
            .put("offline", offline));
    if (given.text("follow", "no").equals("yes")) {
      follow(ends, lines);
    }
  }

  private void follow(Map<TopicPartition, Long> from, Lines lines) throws IOException {
    try (RecordStream records = client.stream(from, Map.of())) {
      if (given.number("partition", -1) < 0) {
        records.followNewPartitions(topic);
      }
      for (int count = 0; count < MAX_FOLLOWED; ) {
        // Only a write shows that the browser has left.
        lease.checkUser();
        lines.add(new JsonLine().put("isFollowing", true));
        lines.flush();
        lease.releaseRecords();
        Deadline end = client.in(Duration.ofMillis(300));
        for (StoredRecord<byte[], byte[]> record = records.next(end);
            record != null;
            record = end.hasPassed(System.nanoTime()) ? null : records.next(end)) {
          DecodedRecord decoded = SchemaCoding.decode(lease.schemas(), record);
          if (filter.isEmpty() || filter.test(decoded)) {
            count++;
            lines.add(show(decoded).put("isNew", true));
          }
        }
      }
    }
    throw new IllegalArgumentException(
        "following has stopped after "
            + MAX_FOLLOWED
            + " records. Add a filter, or use 'millrace tail'");
  }

  /// Passes on all selected records, in the order of each partition.
  void forEach(Receiver receiver) throws IOException {
    try (RecordStream records =
        client.stream(position("since", "start"), position("before", "end"))) {
      while (!records.isAtEnd()) {
        lease.checkUser();
        lease.releaseRecords();
        StoredRecord<byte[], byte[]> record = records.next(client.in(Duration.ofSeconds(1)));
        DecodedRecord decoded =
            record == null ? null : SchemaCoding.decode(lease.schemas(), record);
        if (decoded != null && (filter.isEmpty() || filter.test(decoded))) {
          receiver.accept(decoded);
        }
      }
    }
  }

  /// Keys and values go as text, because the browser's JSON parser would round large numbers.
  private static JsonLine show(DecodedRecord decoded) {
    StoredRecord<byte[], byte[]> record = decoded.stored();
    List<String> headers =
        record.headers().stream()
            .map(
                header ->
                    "[" + JsonLine.quoted(header.name()) + "," + part(header.value(), null) + "]")
            .toList();
    return new JsonLine()
        .put("partition", record.partition())
        .put("offset", record.offset())
        .put("timeMs", record.timeMs())
        .raw("key", part(record.key(), decoded.key()))
        .raw("value", part(record.value(), decoded.value()))
        .put("headers", headers);
  }

  private static String part(byte @Nullable [] bytes, @Nullable Decoded decoded) {
    if (bytes == null) {
      return "null";
    }
    JsonLine part = new JsonLine().put("bytes", bytes.length);
    if (decoded != null) {
      return part.put("text", decoded.json())
          .raw("schema", decoded.schemaId().json())
          .put("message", decoded.message())
          .toString();
    }
    // Text with control characters would not survive an edit.
    Optional<String> text =
        Printable.utf8(ByteBuffer.wrap(bytes))
            .filter(
                each ->
                    each.chars()
                        .noneMatch(
                            unit -> unit < ' ' && unit != '\n' && unit != '\t' && unit != '\r'));
    return (text.isPresent()
            ? part.put("text", text.get())
            : part.put("base64", Base64.getEncoder().encodeToString(bytes)))
        .toString();
  }
}
