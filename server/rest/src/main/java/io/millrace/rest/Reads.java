package io.millrace.rest;

import io.millrace.client.Client;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.client.fetch.RecordStream;
import io.millrace.client.record.StoredRecord;
import io.millrace.host.Deadline;
import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.ops.offset.Position;
import io.millrace.ops.record.Cursor;
import io.millrace.ops.record.DecodedRecord;
import io.millrace.ops.record.NewestRecord;
import io.millrace.ops.record.RecordFilter;
import io.millrace.protocol.TopicPartition;
import io.millrace.schema.Schemas;
import io.millrace.schema.text.JsonLine;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The routes that read records. A reader keeps no state here: a cursor says where it goes on.
final class Reads {
  private static final int MAX_PAGE_CHARS = 1 << 20;

  /// A page ends after this long, even if its filter has found nothing yet.
  private static final Duration PAGE_LIMIT = Duration.ofSeconds(10);

  private static final Duration SEARCH_LIMIT = Duration.ofSeconds(30);

  /// Only a write shows that a client has left, and proxies close silent connections.
  private static final Duration HEARTBEAT = Duration.ofSeconds(5);

  private final TopicView topic;
  private final RecordJson json;
  private final RecordFilter filter;
  private final boolean isWholeTopic;

  /// The next offset of each partition.
  private final Map<TopicPartition, Long> next;

  private Reads(RestCall call, String cursor, String defaultFrom) {
    topic = call.topic();
    json = RecordJson.of(call.target());
    filter = new RecordFilter("", call.target().text("where", ""));
    isWholeTopic = call.target().text("partition", "").isEmpty();
    List<TopicPartition> partitions = call.partitions(topic);
    Client client = call.lease().reader();
    if (cursor.isEmpty()) {
      next =
          new TreeMap<>(
              Position.ofWeb(call.target().text("from", defaultFrom))
                  .in(client, client.offsets(), partitions));
      return;
    }
    Map<TopicPartition, Long> given = Cursor.parse(topic.name(), cursor);
    Map<TopicPartition, Long> ends = client.admin().offsets().end(partitions);
    next = new TreeMap<>(client.offsets().start(partitions));
    given.forEach(
        (partition, offset) -> {
          if (offset > ends.getOrDefault(partition, -1L)) {
            throw new HttpError(
                HttpReply.CONFLICT,
                "The cursor has offset %d of %s, which does not exist. The topic may have been created again: read with from=start."
                    .formatted(offset, partition));
          }
          next.merge(partition, offset, Math::max);
        });
  }

  /// `GET /topics/{topic}/records`
  static HttpReply page(RestCall call) throws IOException {
    call.allowParameters("from", "cursor", "partition", "limit", "wait", "where", "decode");
    Reads reads = new Reads(call, call.target().text("cursor", ""), "start");
    int limit = call.target().number("limit", 100, 1, 10_000);
    Duration wait = call.waitLimit();
    List<String> found = reads.existing(call.lease(), limit);
    if (!found.isEmpty() || wait.isZero()) {
      return RestCall.json(reads.pageOf(call.lease(), found));
    }
    return HttpReply.longLived(
        HttpReply.JSON,
        out -> {
          try (UserClients.Lease lease = call.leases().get()) {
            out.write(
                (reads.pageOf(lease, reads.await(lease, limit, wait)) + "\n")
                    .getBytes(StandardCharsets.UTF_8));
          }
        });
  }

  /// Reads up to the current end.
  private List<String> existing(UserClients.Lease lease, int limit) throws IOException {
    Client client = lease.reader();
    Map<TopicPartition, Long> ends = client.offsets().end(next.keySet());
    try (RecordStream records = client.stream(next, ends)) {
      Deadline deadline = client.in(PAGE_LIMIT);
      List<String> found = new ArrayList<>();
      for (long chars = 0;
          found.size() < limit
              && chars < MAX_PAGE_CHARS
              && !deadline.hasPassed(System.nanoTime()); ) {
        StoredRecord<byte[], byte[]> record = records.next(deadline);
        if (record == null) {
          if (records.isAtEnd()) {
            ends.forEach(
                (partition, end) -> next.merge(partition, end, Math::max)); // past markers and gaps
          }
          break;
        }
        String line = take(lease, record);
        if (line != null) {
          found.add(line);
          chars += line.length();
        }
      }
      return found;
    }
  }

  /// Waits for one record, and adds those that exist by then.
  private List<String> await(UserClients.Lease lease, int limit, Duration wait) throws IOException {
    Client client = lease.reader();
    Deadline deadline = client.in(wait);
    String first = null;
    try (RecordStream records = client.stream(next, Map.of())) {
      while (first == null) {
        StoredRecord<byte[], byte[]> record =
            deadline.hasPassed(System.nanoTime()) ? null : records.next(deadline);
        if (record == null) {
          return List.of();
        }
        first = take(lease, record);
      }
    }
    return Stream.concat(
            Stream.of(first), limit == 1 ? Stream.empty() : existing(lease, limit - 1).stream())
        .toList();
  }

  /// Moves past a record. Returns its JSON, or null if the filter leaves it out.
  private @Nullable String take(UserClients.Lease lease, StoredRecord<byte[], byte[]> record)
      throws IOException {
    DecodedRecord decoded = json.decode(lease.schemas(), record);
    next.put(new TopicPartition(record.topic(), record.partition()), record.offset() + 1);
    return filter.isEmpty() || filter.test(decoded) ? json.show(decoded).toString() : null;
  }

  private JsonLine pageOf(UserClients.Lease lease, List<String> records) {
    boolean hasMore =
        lease.reader().offsets().end(next.keySet()).entrySet().stream()
            .anyMatch(end -> end.getValue() > next.getOrDefault(end.getKey(), 0L));
    return new JsonLine()
        .put("records", records)
        .put("cursor", Cursor.format(next))
        .put("hasMore", hasMore);
  }

  /// `GET /topics/{topic}/events`: server-sent events, whose IDs are cursors.
  static HttpReply events(RestCall call) {
    call.allowParameters("from", "cursor", "partition", "where", "decode");
    String resumed = call.request().header("last-event-id");
    Reads reads =
        new Reads(call, resumed.isEmpty() ? call.target().text("cursor", "") : resumed, "end");
    return HttpReply.longLived(
            "text/event-stream",
            out -> {
              try (UserClients.Lease lease = call.leases().get()) {
                reads.follow(lease, out);
              } catch (ClientException | HttpError e) {
                HttpError error = Failures.of(e);
                write(
                    out,
                    "event: error\ndata: "
                        + new JsonLine()
                            .put("error_code", error.code())
                            .put("message", error.getMessage()));
              }
            })
        .with("X-Accel-Buffering", "no");
  }

  /// A cursor grows with the partitions, so it follows a burst of records instead of each one.
  private void follow(UserClients.Lease lease, OutputStream out) throws IOException {
    Client client = lease.reader();
    try (RecordStream records = client.stream(next, Map.of())) {
      if (isWholeTopic) {
        records.followNewPartitions(topic);
      }
      for (String last = null; ; ) {
        lease.checkUser();
        write(out, "id: " + Cursor.format(next) + (last == null ? "" : "\ndata: " + last));
        out.flush();
        last = null;
        lease.releaseRecords();
        StoredRecord<byte[], byte[]> record = records.next(client.in(HEARTBEAT));
        for (int count = 1;
            record != null;
            record = count++ < 1000 ? records.next(client.in(Duration.ZERO)) : null) {
          String line = take(lease, record);
          if (line != null && last != null) {
            write(out, "data: " + last);
          }
          last = line == null ? last : line;
        }
      }
    }
  }

  private static void write(OutputStream out, String event) throws IOException {
    out.write((event + "\n\n").getBytes(StandardCharsets.UTF_8));
  }

  /// `GET /topics/{topic}/keys/{key}`
  static HttpReply newest(RestCall call) throws IOException {
    call.allowParameters("partition", "decode");
    RecordJson json = RecordJson.of(call.target());

    Client client = call.lease().reader();
    Schemas schemas = call.lease().schemas();
    List<TopicPartition> partitions = call.partitions(call.topic());
    Deadline deadline = client.in(SEARCH_LIMIT);
    NewestRecord.Progress limit =
        seen -> {
          if (deadline.hasPassed(System.nanoTime())) {
            throw new HttpError(
                HttpReply.UNAVAILABLE,
                "The key is not among the newest %d records, and a search ends after %d s. Name the partition, or compact the topic."
                    .formatted(seen, SEARCH_LIMIT.toSeconds()));
          }
        };
    StoredRecord<byte[], byte[]> found =
        NewestRecord.find(
                client, partitions, call.variable("key"), NewestRecord.Keys.of(schemas), limit)
            .orElse(null);
    if (found == null || found.value() == null) {
      throw found == null
          ? new HttpError(40403, "No record has this key.")
          : new HttpError(40404, "The key was deleted by the tombstone at " + found.place() + ".");
    }
    return RestCall.json(json.show(json.decode(schemas, found)));
  }
}
