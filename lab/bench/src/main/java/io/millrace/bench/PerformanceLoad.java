package io.millrace.bench;

import io.millrace.bench.peer.Repository;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Kafka's `ProducerPerformance` with `acks=all`.
final class PerformanceLoad {
  private static final int RECORD_BYTES = 1024;
  private static final Pattern RATES =
      Pattern.compile("([0-9.,]+) records/sec \\(([0-9.,]+) MB/sec\\)");

  /// How fast records were written.
  ///
  /// @param megabytesPerSecond in MB of 10^6 bytes of values
  record Throughput(double recordsPerSecond, double megabytesPerSecond) {}

  private final Repository repository;
  private final int recordBytes;
  private final List<String> properties;

  /// Writes records of 1 KB in batches of 64 KB.
  PerformanceLoad(Repository repository) {
    this(repository, RECORD_BYTES, List.of("batch.size=65536"));
  }

  /// Writes records of any size with settings of the producer in the form `name=value`.
  PerformanceLoad(Repository repository, int recordBytes, List<String> properties) {
    this.repository = repository;
    this.recordBytes = recordBytes;
    this.properties = properties;
  }

  /// The number of records of 1 KB for this many GB (10^9 bytes of values).
  static long records(double gigabytes) {
    return (long) (gigabytes * 1e9 / RECORD_BYTES);
  }

  static double gigabytes(long records) {
    return records * RECORD_BYTES / 1e9;
  }

  /// Writes the records as fast as possible.
  Throughput produce(String bootstrap, String topic, long count)
      throws IOException, InterruptedException {
    var arguments =
        new ArrayList<>(
            List.of(
                "--topic",
                topic,
                "--num-records",
                Long.toString(count),
                "--record-size",
                Integer.toString(recordBytes),
                "--throughput",
                "-1",
                "--command-property",
                "bootstrap.servers=" + bootstrap,
                "acks=all"));
    arguments.addAll(properties);
    return throughput(
        Tool.kafka(repository, "org.apache.kafka.tools.ProducerPerformance", arguments)
            .orFail()
            .output());
  }

  /// The last result in the output of `ProducerPerformance`, whose MB are 2^20 bytes.
  static Throughput throughput(String output) {
    Matcher matcher = RATES.matcher(output);
    Throughput last = null;
    while (matcher.find()) {
      last = new Throughput(number(matcher.group(1)), number(matcher.group(2)) * 1.048576);
    }
    if (last == null) {
      throw new IllegalArgumentException("no MB/sec in: " + output);
    }
    return last;
  }

  private static double number(String text) {
    return Double.parseDouble(text.replace(",", ""));
  }
}
