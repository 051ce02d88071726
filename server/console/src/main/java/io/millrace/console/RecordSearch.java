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
import io.millrace.protocol.TopicPartition;
import io.millrace.rest.UserClients;
import io.millrace.schema.text.JsonLine;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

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
  private final RecordViews views;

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
    this.views = new RecordViews(lease.schemas(), new Masks(lease.client()), given);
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
                return filter.isEmpty() || filter.test(views.of(record).shown());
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
      lines.add(RecordLines.of(views.of(record)));
    }
    int offline =
        given.number("partition", -1) < 0 ? topic.partitions().size() - partitions.size() : 0;
    lines.add(
        new JsonLine()
            .put("cursor", Cursor.format(records.rest()))
            .put("total", total)
            .put("offline", offline)
            .put(
                "uncommitted",
                cursor.isEmpty() && given.text("before", "").isEmpty() ? uncommitted() : 0));
    if (given.text("follow", "no").equals("yes")) {
      follow(ends, lines);
    }
  }

  /// Returns the offsets at the end of the topic that an open transaction hides.
  private long uncommitted() {
    Map<TopicPartition, Long> ends = client.admin().offsets().end(partitions);
    // Asked later, the last stable offset is not below the end unless a transaction is open.
    Map<TopicPartition, Long> stable = client.offsets().end(partitions);
    return partitions.stream()
        .mapToLong(each -> Math.max(0, ends.getOrDefault(each, 0L) - stable.getOrDefault(each, 0L)))
        .sum();
  }

  /// Sends one page of a partition from the offset `at` on, oldest first. It ignores the filter.
  void pageAt(Lines lines) throws IOException {
    TopicPartition partition = topic.named(given.number("partition", 0));
    Map<TopicPartition, Long> from =
        Position.ofWeb(given.text("at")).in(client, client.offsets(), List.of(partition));
    Map<TopicPartition, Long> ends = client.offsets().end(List.of(partition));
    long bytes = 0;
    int count = 0;
    try (RecordStream records = client.stream(from, ends)) {
      while (count < PAGE_SIZE && bytes < MAX_PAGE_BYTES && !records.isAtEnd()) {
        StoredRecord<byte[], byte[]> record = records.next(client.in(Duration.ofSeconds(1)));
        if (record == null) {
          // Only a write shows that the browser has left.
          lease.checkUser();
          lines.add(new JsonLine().put("isWaiting", true));
          lines.flush();
        } else {
          count++;
          bytes += NewestFirst.size(record);
          lines.add(RecordLines.of(views.of(record)));
        }
      }
    }
    lines.add(new JsonLine().put("end", ends.getOrDefault(partition, 0L)));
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
          RecordViews.View view = views.of(record);
          if (filter.isEmpty() || filter.test(view.shown())) {
            count++;
            lines.add(RecordLines.of(view).put("isNew", true));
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
  ///
  /// @param isFormatted whether keys and values are in the chosen formats
  void forEach(boolean isFormatted, Receiver receiver) throws IOException {
    try (RecordStream records =
        client.stream(position("since", "start"), position("before", "end"))) {
      while (!records.isAtEnd()) {
        lease.checkUser();
        lease.releaseRecords();
        StoredRecord<byte[], byte[]> record = records.next(client.in(Duration.ofSeconds(1)));
        if (record != null) {
          RecordViews.View view = views.of(record);
          if (filter.isEmpty() || filter.test(view.shown())) {
            receiver.accept(isFormatted ? view.shown() : views.unformatted(record, view));
          }
        }
      }
    }
  }
}
