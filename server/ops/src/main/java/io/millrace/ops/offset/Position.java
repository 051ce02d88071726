package io.millrace.ops.offset;

import io.millrace.client.Client;
import io.millrace.client.error.ClientException;
import io.millrace.client.fetch.Offsets;
import io.millrace.ops.text.Times;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ErrorCode;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A position in partitions as users write it: `start`, `end`, an offset, a number of records
/// before the end (`-5`), a time (`2026-12-18`, `2026-12-18T02:00`, `2026-12-18T02:00Z`,
/// `2026-12-18T02:00+01:00`), or how long ago (`-90s`, `-15m`, `-1h`, `-7d`).
public sealed interface Position {
  String HELP =
      "start (earliest), end (latest), OFFSET, -N records before the end, a time, or how long ago (-1h, -7d)";

  record Start() implements Position {}

  record End() implements Position {}

  record At(long offset) implements Position {
    /// Refuses what `date +%s` prints if no partition is that long. Clamped to the end, it would
    /// skip or delete every record. A round number is a common way to say "the end", and passes.
    void refuseIfMistakenTime(Collection<Long> clamped) {
      boolean looksLikeSeconds =
          offset > 1_500_000_000L && offset < 2_147_483_647L && offset % 10_000_000 != 0;
      if (looksLikeSeconds && !clamped.isEmpty() && Collections.max(clamped) < offset) {
        throw new ClientException.Refused(
            ErrorCode.OFFSET_OUT_OF_RANGE,
            "offset %d is past the end of every partition; for a time, write %s; for the end, write 'end'"
                .formatted(offset, Instant.ofEpochSecond(offset)));
      }
    }
  }

  record Last(long records) implements Position {}

  record Since(Instant time) implements Position {}

  /// No partition has so many records, but milliseconds since 1970 have as many digits.
  long FIRST_MILLISECONDS = 100_000_000_000L;

  /// Reads a position that was typed into the console, or sent over HTTP.
  static Position ofWeb(String text) {
    return parse(text, Instant.now(), Times.WEB_ZONE);
  }

  /// Throws `IllegalArgumentException` for anything else.
  static Position parse(String text, Instant now, ZoneId zone) {
    if (List.of("start", "earliest", "beginning").contains(text)) {
      return new Start();
    }
    if (List.of("end", "latest").contains(text)) {
      return new End();
    }
    if (text.matches("\\d{1,18}") && Long.parseLong(text) < FIRST_MILLISECONDS) {
      return new At(Long.parseLong(text));
    }
    if (text.matches("-\\d{1,18}")) {
      return new Last(Long.parseLong(text.substring(1)));
    }
    return new Since(
        Times.parse(text, now, zone)
            .orElseThrow(() -> new IllegalArgumentException("'" + text + "' is none of " + HELP)));
  }

  /// Resolves the position to an offset in each partition.
  ///
  /// @param offsets determines whether the end offsets include open transactions
  default Map<TopicPartition, Long> in(
      Client client, Offsets offsets, Collection<TopicPartition> partitions) {
    return switch (this) {
      case Start start -> offsets.start(partitions);
      case End end -> offsets.end(partitions);
      case Since since -> offsets.since(partitions, since.time);
      case At at -> {
        Map<TopicPartition, Long> found = within(offsets, partitions, (first, last) -> at.offset);
        at.refuseIfMistakenTime(found.values());
        yield found;
      }
      case Last last -> last(client, offsets, partitions, last.records);
    };
  }

  private static Map<TopicPartition, Long> last(
      Client client, Offsets offsets, Collection<TopicPartition> partitions, long records) {
    try {
      // Counting reads records, so it starts at the end offsets visible to this client.
      return client.lastRecords(client.offsets().end(partitions), records);
    } catch (ClientException.Refused e) {
      if (e.code() != ErrorCode.TOPIC_AUTHORIZATION_FAILED) {
        throw e;
      }
      // An administrator may trim a topic without permission to read it.
      return within(offsets, partitions, (first, end) -> end - records);
    }
  }

  /// Chooses an offset between the first and the last one.
  interface Choice {
    long of(long first, long end);
  }

  private static Map<TopicPartition, Long> within(
      Offsets offsets, Collection<TopicPartition> partitions, Choice choice) {
    Map<TopicPartition, Long> starts = offsets.start(partitions);
    Map<TopicPartition, Long> chosen = new TreeMap<>();
    offsets
        .end(partitions)
        .forEach(
            (partition, end) -> {
              long first = starts.getOrDefault(partition, 0L);
              chosen.put(partition, Math.max(first, Math.min(end, choice.of(first, end))));
            });
    return chosen;
  }
}
