package io.millrace.cli.record;

import io.millrace.cli.client.Glob;
import io.millrace.cli.client.KeyValues;
import io.millrace.client.Client;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.fetch.Offsets;
import io.millrace.client.fetch.RecordStream;
import io.millrace.client.record.StoredRecord;
import io.millrace.ops.offset.Partitions;
import io.millrace.ops.offset.Position;
import io.millrace.ops.record.RecordFilter;
import io.millrace.protocol.TopicPartition;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that select records.
final class Selection {
  @Option(
      names = "--from",
      paramLabel = "POSITION",
      description = "Where to begin: " + Position.HELP + ". Default: start.")
  @Nullable String from;

  @Option(
      names = "--to",
      paramLabel = "POSITION",
      description = "Where to stop. Default: where the topic ends now.")
  @Nullable String to;

  @Option(names = "-n", paramLabel = "N", description = "Stops after this many records.")
  long count = Long.MAX_VALUE;

  @Option(
      names = {"-f", "--follow"},
      description = "Follows the topic: waits for new records.")
  boolean follows;

  @Option(
      names = "-p",
      split = ",",
      paramLabel = "N",
      description = "Only these partitions, such as 0,3-5.")
  List<String> partitions = new ArrayList<>();

  @Option(
      names = "--key",
      paramLabel = "PATTERN",
      description = "Only records whose key matches; * is a wildcard.")
  @Nullable String key;

  @Option(
      names = "--header",
      paramLabel = "NAME=PATTERN",
      description = "Only records with a matching header.")
  List<String> headers = new ArrayList<>();

  @Option(
      names = "--grep",
      paramLabel = "REGEX",
      description = "Only records whose value contains a match.")
  @Nullable String grep;

  @Option(
      names = "--contains",
      paramLabel = "TEXT",
      description = "Only records whose key, value or a header contains the text, ignoring case.")
  String text = "";

  private static Position position(@Nullable String text, Position otherwise, String option) {
    try {
      return text == null ? otherwise : Position.parse(text, Instant.now(), ZoneId.systemDefault());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(option + ": " + e.getMessage(), e);
    }
  }

  /// A stream, so that an absurd range ends at the first partition that the topic lacks.
  private static IntStream indexes(String range) {
    int dash = range.indexOf('-', 1);
    String problem = "-p: '" + range + "' is neither a partition nor a range such as 3-5";
    try {
      int first = Integer.parseInt(dash < 0 ? range : range.substring(0, dash));
      int last = dash < 0 ? first : Integer.parseInt(range.substring(dash + 1));
      if (last < first) {
        throw new IllegalArgumentException(problem);
      }
      return IntStream.rangeClosed(first, last);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(problem, e);
    }
  }

  void checkCount() {
    if (count < 0) {
      throw new IllegalArgumentException("-n: " + count + " records cannot be read");
    }
  }

  /// The position of `--from`, if it is given.
  Optional<Position> start() {
    return Optional.ofNullable(from).map(text -> position(text, new Position.Start(), "--from"));
  }

  boolean hasFilters() {
    return key != null || grep != null || !headers.isEmpty() || !text.isEmpty();
  }

  /// Throws `IllegalArgumentException` with a message for the user.
  RecordStream open(Client client, List<String> topics) {
    checkCount();
    Position first = position(from, new Position.Start(), "--from");
    Position last = position(to, new Position.End(), "--to");
    List<TopicPartition> all = new ArrayList<>();
    Collection<TopicView> views = Glob.topics(client, topics);
    for (TopicView view : views) {
      if (partitions.isEmpty()) {
        all.addAll(Partitions.of(view));
      }
      partitions.forEach(range -> indexes(range).forEach(index -> all.add(view.named(index))));
    }
    Offsets offsets = client.offsets();
    // An offset or a time may lie beyond the last stable offset, and must not be clamped to it.
    boolean isAbsolute = first instanceof Position.At || first instanceof Position.Since;
    // Resolved before the end offsets, which may advance: otherwise a start relative to the end
    // could lie beyond them.
    Map<TopicPartition, Long> starts =
        first.in(client, isAbsolute ? client.admin().offsets() : offsets, all);
    boolean isEndless = follows && to == null;
    RecordStream records =
        client.stream(starts, isEndless ? Map.of() : last.in(client, offsets, all));
    if (isEndless && partitions.isEmpty()) {
      views.forEach(records::followNewPartitions);
    }
    return records;
  }

  /// Throws `IllegalArgumentException` with a message for the user.
  Predicate<StoredRecord<byte[], byte[]>> filter() {
    Predicate<StoredRecord<byte[], byte[]>> filter = new RecordFilter(text, "")::containsText;
    if (key != null) {
      Glob wanted = new Glob(key);
      filter = filter.and(record -> record.key() != null && wanted.matches(text(record.key())));
    }
    for (var header : KeyValues.parse(headers).entrySet()) {
      Glob wanted = new Glob(header.getValue());
      filter =
          filter.and(
              record -> {
                String value = record.header(header.getKey());
                return value != null && wanted.matches(value);
              });
    }
    if (grep != null) {
      try {
        Pattern wanted = Pattern.compile(grep);
        filter =
            filter.and(
                record -> record.value() != null && wanted.matcher(text(record.value())).find());
      } catch (PatternSyntaxException e) {
        throw new IllegalArgumentException("--grep: " + e.getDescription() + ": " + grep, e);
      }
    }
    return filter;
  }

  private static String text(byte @Nullable [] bytes) {
    return bytes == null ? "" : new String(bytes, StandardCharsets.UTF_8);
  }
}
