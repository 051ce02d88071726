package io.millrace.interop;

import io.millrace.nodes.NodeProcess;
import java.time.Duration;
import java.util.Map;

/// Compacts many records and compares the result with the expected records, one by one. The
/// expected records do not depend on the broker, so two brokers that pass leave the same.
///
/// Usage: `interop/compaction [MILLIONS-OF-RECORDS [KEYS]]`.
final class Compaction {
  private static final int RECORDS_EACH = 25_000;
  private static final Duration LIMIT = Duration.ofMinutes(20);

  private Compaction() {}

  public static void main(String[] args) throws Exception {
    double millions = args.length > 0 ? Double.parseDouble(args[0]) : 1;
    int keys = args.length > 1 ? Integer.parseInt(args[1]) : 100_000;
    int rounds = Math.max(1, (int) (millions * 1e6 / (2 * RECORDS_EACH)));
    boolean isRight;
    try (NodeProcess broker =
        BrokerProcessExtension.create("Compaction", Map.of("log.cleaner.backoff.ms", "1000"))) {
      broker.start();
      var records =
          new CompactedRecords(new KafkaClients(broker.bootstrap()), "exact", 1 << 24, keys, 20);
      records.createTopic();
      long startNs = System.nanoTime();
      records.write(rounds, RECORDS_EACH);
      long writtenNs = System.nanoTime();
      isRight = records.areCompacted();
      while (!isRight && System.nanoTime() - writtenNs < LIMIT.toNanos()) {
        Thread.sleep(1000);
        isRight = records.areCompacted();
      }
      System.out.printf(
          "%s: %,d records, %,d keys, written in %d s, compacted %d s later: %s%n",
          BrokerProcessExtension.kind().title(),
          2L * rounds * RECORDS_EACH,
          keys,
          Duration.ofNanos(writtenNs - startNs).toSeconds(),
          Duration.ofNanos(System.nanoTime() - writtenNs).toSeconds(),
          isRight ? "the last record of each key is left, and nothing else" : "FAILED");
    }
    System.exit(isRight ? 0 : 1);
  }
}
