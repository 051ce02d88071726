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
/// @param isOnlyOfTransactions whether the report concerns only transactional records
public record Loss(
    TopicPartition partition, long first, long last, long nanos, boolean isOnlyOfTransactions) {
  private static final Pattern IN_STORE =
      Pattern.compile(
          "(\\S+)-(\\d+), offsets (\\d+) to (\\d+)(?: \\(and transactions from offset (\\d+)\\))?:");

  public Loss(TopicPartition partition, long first, long last, long nanos) {
    this(partition, first, last, nanos, false);
  }

  /// The losses that a line of `restore` or `backup skip-lost` names.
  public static List<Loss> inStore(String line, long nanos) {
    Matcher named = IN_STORE.matcher(line);
    if (!named.find()) {
      return List.of();
    }
    var partition = new TopicPartition(named.group(1), Integer.parseInt(named.group(2)));
    var all =
        new Loss(partition, Long.parseLong(named.group(3)), Long.parseLong(named.group(4)), nanos);
    return named.group(5) == null
        ? List.of(all)
        : List.of(
            all, new Loss(partition, Long.parseLong(named.group(5)), all.first - 1, nanos, true));
  }

  /// The lost offsets within a span.
  LongStream within(Span span) {
    return nanos < span.nanos()
        ? LongStream.empty()
        : LongStream.rangeClosed(Math.max(first, span.from()), Math.min(last, span.to() - 1));
  }
}
