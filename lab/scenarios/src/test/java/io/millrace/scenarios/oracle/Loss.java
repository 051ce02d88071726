package io.millrace.scenarios.oracle;

import io.millrace.protocol.TopicPartition;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/// Offsets of a partition that the product has reported as lost.
///
/// @param nanos the time of the report. It excuses no later record, which may have one of these
///   offsets after a rewind
public record Loss(TopicPartition partition, long first, long last, long nanos, Kind kind) {
  public enum Kind {
    ON_DISK,
    IN_STORE,
    /// Only the transactional records, whose markers the store has lost.
    TRANSACTIONS_IN_STORE
  }

  private static final Pattern IN_STORE =
      Pattern.compile(
          "(\\S+)-(\\d+), offsets (\\d+) to (\\d+)(?: \\(and transactions from offset (\\d+)\\))?:");

  public Loss(TopicPartition partition, long first, long last, long nanos) {
    this(partition, first, last, nanos, Kind.ON_DISK);
  }

  /// The losses that a line of `restore` or `backup skip-lost` names.
  public static List<Loss> inStore(String line, long nanos) {
    Matcher named = IN_STORE.matcher(line);
    if (!named.find()) {
      return List.of();
    }
    var partition = new TopicPartition(named.group(1), Integer.parseInt(named.group(2)));
    var all =
        new Loss(
            partition,
            Long.parseLong(named.group(3)),
            Long.parseLong(named.group(4)),
            nanos,
            Kind.IN_STORE);
    return named.group(5) == null
        ? List.of(all)
        : List.of(
            all,
            new Loss(
                partition,
                Long.parseLong(named.group(5)),
                all.first - 1,
                nanos,
                Kind.TRANSACTIONS_IN_STORE));
  }

  boolean isOnlyOfTransactions() {
    return kind == Kind.TRANSACTIONS_IN_STORE;
  }

  /// The lost offsets within a span.
  LongStream within(Span span) {
    return nanos < span.nanos()
        ? LongStream.empty()
        : LongStream.rangeClosed(Math.max(first, span.from()), Math.min(last, span.to() - 1));
  }
}
