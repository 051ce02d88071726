package io.millrace.bench;

/// The measured values, in the order of the table. Smaller is better, except for throughput and
/// rates.
public enum Measure {
  PRODUCE_CPU("Produce: broker CPU per GB", "s", 2, "≤ 0.3 × Kafka"),
  PRODUCE_THROUGHPUT("Produce: throughput, client on the same cores", "MB/s", 0, ""),
  CONSUME_CPU("Consume: broker CPU per GB", "s", 2, "≤ 0.5 × Kafka"),
  CONSUME_THROUGHPUT("Consume: throughput, client on the same cores", "MB/s", 0, ""),
  LOAD_ONE_PARTITION("1 partition, 1 KB: throughput", "records/s", 0, "≥ 1.2 × Kafka"),
  LOAD_SIX_PARTITIONS("6 partitions, 100 B", "records/s", 0, "≥ 1.2 × Kafka"),
  LOAD_COMPRESSED("The same with lz4", "records/s", 0, "≥ 1.2 × Kafka"),
  LOAD_HUNDRED_PARTITIONS("100 partitions, 200 B", "records/s", 0, "≥ 1.2 × Kafka"),
  LOAD_SINGLE_RECORDS("6 partitions, one record a request", "records/s", 0, "≥ Kafka"),
  FORMAT("Format step before the first start", "ms", 0, ""),
  FIRST_ACK("Process start to first acknowledged record", "ms", 0, "< 600 ms"),
  IDLE_RESIDENT("Idle memory, resident (RSS)", "MB", 0, "< 120 MB"),
  IDLE_PROPORTIONAL("Idle memory, proportional (PSS)", "MB", 0, ""),
  LATENCY_P50("Produce latency, 3,000 records/s: p50", "ms", 2, "≤ Kafka"),
  LATENCY_P99("Produce latency: p99", "ms", 2, "≤ 0.5 × Kafka"),
  LATENCY_P999("Produce latency: p99.9", "ms", 2, ""),
  LATENCY_MANY_P50("The same with 100 partitions: p50", "ms", 2, "≤ Kafka"),
  LATENCY_MANY_P99("The same with 100 partitions: p99", "ms", 2, "≤ 0.5 × Kafka"),
  PARTITIONS_CREATE(
      "2,000 partitions: create to first acknowledged record", "ms", 0, "≤ 0.5 × Kafka"),
  PARTITIONS_STOP("2,000 partitions: clean stop", "ms", 0, ""),
  PARTITIONS_RESTART(
      "2,000 partitions: start after it to first acknowledged record", "ms", 0, "≤ 0.5 × Kafka"),
  PARTITIONS_CRASH(
      "2,000 partitions: start after kill -9 to first acknowledged record",
      "ms",
      0,
      "≤ 0.5 × Kafka"),
  COMPACTION_TIME("Compaction of a log with ten records of each key", "s", 1, ""),
  COMPACTION_CPU("Compaction: broker CPU per GB of log", "s", 2, "≤ 0.5 × Kafka"),
  GROUPS_CLASSIC(
      "Group of 200 on 400 partitions, one leaves and one joins, classic: until all are fetched",
      "ms",
      0,
      "≤ Kafka"),
  GROUPS_CONSUMER("The same, consumer protocol", "ms", 0, "≤ Kafka"),
  COMMITS_RATE("Offset commits sustained, of 10,000/s", "1/s", 0, "10,000"),
  COMMITS_CPU("Offset commits: broker CPU per commit", "µs", 1, "≤ 0.6 × Kafka"),
  COMMITS_CORES("Offset commits: broker cores busy", "cores", 2, "≤ 1"),
  COMMITS_P99("Offset commits: p99", "ms", 2, "≤ Kafka"),
  OFFSETS_SIZE("Size of __consumer_offsets a minute after the last commit", "MB", 1, "≤ 10 MB"),
  OFFSETS_LOAD("Until its coordinators have loaded it", "ms", 0, "≤ 1,000 ms"),
  TRANSACTIONS_RATE("Read, process, write: transactions of 100 records", "1/s", 0, "≥ Kafka"),
  TRANSACTIONS_P50("Commit of a transaction: p50", "ms", 2, ""),
  TRANSACTIONS_P99("Commit of a transaction: p99", "ms", 2, "≤ Kafka"),
  IDLE_GROUPS_RESIDENT("10,000 idle groups of one member: resident (RSS)", "MB", 0, ""),
  IDLE_GROUPS_CORES("10,000 idle groups: broker cores busy", "cores", 3, ""),
  QUEUE_FEW_RECORDS("Share group of 4 on one partition: acknowledged", "records/s", 0, "≥ Kafka"),
  QUEUE_FEW_CPU("Share group of 4: broker CPU per record", "µs", 2, "< Kafka"),
  QUEUE_MANY_RECORDS("Share group of 64 on one partition: acknowledged", "records/s", 0, "≥ Kafka"),
  QUEUE_MANY_CPU("Share group of 64: broker CPU per record", "µs", 2, "< Kafka"),
  SCHEDULED_P50("1,000,000 scheduled records: lateness, p50", "ms", 0, ""),
  SCHEDULED_P99("1,000,000 scheduled records: lateness, p99", "ms", 0, "≤ 1,000 ms"),
  SCHEDULED_RESIDENT("1,000,000 scheduled records: resident (RSS)", "MB", 0, ""),
  OWN_START(
      "Millrace's client: main to first acknowledged record", "ms", 0, "≤ 0.3 × Kafka's client"),
  OWN_SMALL("Millrace's client: 100 B, throughput", "records/s", 0, "≥ Kafka's client"),
  OWN_LARGE("Millrace's client: 1 KB, throughput", "records/s", 0, "≥ Kafka's client"),
  OWN_SMALL_CPU(
      "Millrace's client: 100 B, CPU of the client per GB", "s", 2, "≤ 0.6 × Kafka's client"),
  OWN_LARGE_CPU(
      "Millrace's client: 1 KB, CPU of the client per GB", "s", 2, "≤ 0.6 × Kafka's client"),
  OWN_MEMORY("Millrace's client: memory after the load (RSS)", "MB", 0, ""),
  OWN_P50("Millrace's client: 3,000 records/s, p50", "ms", 2, ""),
  OWN_P99("Millrace's client: 3,000 records/s, p99", "ms", 2, ""),
  KAFKAS_START("Kafka's client: main to first acknowledged record", "ms", 0, ""),
  KAFKAS_SMALL("Kafka's client: 100 B, throughput", "records/s", 0, ""),
  KAFKAS_LARGE("Kafka's client: 1 KB, throughput", "records/s", 0, ""),
  KAFKAS_SMALL_CPU("Kafka's client: 100 B, CPU of the client per GB", "s", 2, ""),
  KAFKAS_LARGE_CPU("Kafka's client: 1 KB, CPU of the client per GB", "s", 2, ""),
  KAFKAS_MEMORY("Kafka's client: memory after the load (RSS)", "MB", 0, ""),
  KAFKAS_P50("Kafka's client: 3,000 records/s, p50", "ms", 2, ""),
  KAFKAS_P99("Kafka's client: 3,000 records/s, p99", "ms", 2, ""),
  HANDLERS_TIME("Millrace's client: 1,000,000 records of 10 ms, 500 handlers", "s", 1, "≤ 24 s"),
  QUEUE_HANDLERS_TIME(
      "Queue ordered by key: 100,000 records of 10 ms, 500 handlers", "s", 2, "≤ 3 s"),
  QUEUE_HANDLERS_COLD_TIME("The same, as the first work of broker and client", "s", 2, ""),
  FAILOVER_GAP("Three nodes, leader killed (-9): until acknowledged again, p50", "ms", 0, ""),
  FAILOVER_BOTH_GAP("The same, leader and active controller in one, p50", "ms", 0, ""),
  FAILOVER_P99("The same, all kills, p99", "ms", 0, "≤ 1,000 ms"),
  TUNED_GAP("Session of 1 s, leader killed: until acknowledged again, p50", "ms", 0, ""),
  TUNED_BOTH_GAP("The same, leader and active controller in one, p50", "ms", 0, ""),
  TUNED_P99("The same, all kills, p99", "ms", 0, "≤ 1,000 ms"),
  CONTROLLER_GAP("Active controller killed: until CreateTopics succeeds, p50", "ms", 0, ""),
  CONTROLLER_P99("The same, p99", "ms", 0, "≤ 1,000 ms, however many partitions"),
  REPLICATION_CPU("RF 3, acks=all: CPU of all three per GB", "s", 2, "≤ 0.5 × Kafka"),
  REPLICATION_THROUGHPUT("RF 3, acks=all: throughput", "MB/s", 0, "≥ 2 × Kafka"),
  CLUSTER_IDLE_RESIDENT("Three idle nodes: resident (RSS)", "MB", 0, ""),
  CLUSTER_RESIDENT("Three nodes after the load: resident (RSS)", "MB", 0, ""),
  CLUSTER_CREATE("Partitions with RF 3: create to acknowledged on the last", "ms", 0, ""),
  CLUSTER_STOP("Partitions with RF 3: clean stop of one node", "ms", 0, ""),
  CLUSTER_RESTART("Partitions with RF 3: start of that node until every ISR is full", "ms", 0, ""),
  ROLLING("Rolling restart under load", "ms", 0, ""),
  ROLLING_FAILED("Rolling restart: acknowledgements that failed", "records", 0, "0"),
  ROLLING_LATENCY("Rolling restart: longest wait for an acknowledgement", "ms", 0, ""),
  MOVES_QUIET_RECORDS("pipeline on three nodes, quiet: throughput", "records/s", 0, ""),
  MOVES_QUIET_P99("pipeline on three nodes, quiet: end-to-end latency, p99", "ms", 2, ""),
  MOVES_RECORDS("While replicas move: throughput", "records/s", 0, ""),
  MOVES_P99("While replicas move: end-to-end latency, p99", "ms", 2, ""),
  MOVES_RATIO("While replicas move: p99 ÷ quiet p99", "times", 2, ""),
  MOVES_COMPLETED("While replicas move: completed", "moves", 0, ""),
  MOVES_RETRIES("While replicas move: NOT_LEADER_OR_FOLLOWER retried", "errors", 0, ""),
  // Shape finds these by their names.
  SMALL_BATCHES_RECORDS("small-batches: throughput", "records/s", 0, ""),
  SMALL_BATCHES_CPU("small-batches: broker CPU per record", "µs", 2, ""),
  SMALL_BATCHES_DISK("small-batches: written to disk per byte produced", "B", 2, ""),
  WIDE_RECORDS("wide: throughput", "records/s", 0, ""),
  WIDE_CPU("wide: broker CPU per record", "µs", 2, ""),
  WIDE_DISK("wide: written to disk per byte produced", "B", 2, ""),
  SINGLE_RECORDS("single: throughput", "records/s", 0, ""),
  SINGLE_CPU("single: broker CPU per record", "µs", 2, ""),
  SINGLE_DISK("single: written to disk per byte produced", "B", 2, ""),
  CROWD_RECORDS("crowd: throughput", "records/s", 0, ""),
  CROWD_CPU("crowd: broker CPU per record", "µs", 2, ""),
  CROWD_DISK("crowd: written to disk per byte produced", "B", 2, ""),
  BULK_RECORDS("bulk: throughput", "records/s", 0, ""),
  BULK_CPU("bulk: broker CPU per record", "µs", 2, ""),
  BULK_DISK("bulk: written to disk per byte produced", "B", 2, ""),
  TINY_RECORDS_RECORDS("tiny-records: throughput", "records/s", 0, ""),
  TINY_RECORDS_CPU("tiny-records: broker CPU per record", "µs", 3, ""),
  TINY_RECORDS_DISK("tiny-records: written to disk per byte produced", "B", 2, ""),
  LZ4_RECORDS("lz4: throughput", "records/s", 0, ""),
  LZ4_CPU("lz4: broker CPU per record", "µs", 3, ""),
  LZ4_DISK("lz4: written to disk per byte produced", "B", 2, ""),
  ZSTD_RECORDS("zstd: throughput", "records/s", 0, ""),
  ZSTD_CPU("zstd: broker CPU per record", "µs", 3, ""),
  ZSTD_DISK("zstd: written to disk per byte produced", "B", 2, ""),
  STEADY_RECORDS("steady: throughput", "records/s", 0, ""),
  STEADY_CPU("steady: broker CPU per record", "µs", 2, ""),
  STEADY_DISK("steady: written to disk per byte produced", "B", 2, ""),
  STEADY_P50("steady: produce latency, p50", "ms", 2, ""),
  STEADY_P90("steady: produce latency, p90", "ms", 2, ""),
  STEADY_P99("steady: produce latency, p99", "ms", 2, ""),
  STEADY_P999("steady: produce latency, p99.9", "ms", 2, ""),
  PIPELINE_RECORDS("pipeline: throughput", "records/s", 0, ""),
  PIPELINE_CPU("pipeline: broker CPU per record", "µs", 2, ""),
  PIPELINE_DISK("pipeline: written to disk per byte produced", "B", 2, ""),
  PIPELINE_P50("pipeline: end-to-end latency, p50", "ms", 2, ""),
  PIPELINE_P90("pipeline: end-to-end latency, p90", "ms", 2, ""),
  PIPELINE_P99("pipeline: end-to-end latency, p99", "ms", 2, ""),
  PIPELINE_P999("pipeline: end-to-end latency, p99.9", "ms", 2, ""),
  TRICKLE_RECORDS("trickle: throughput", "records/s", 0, ""),
  TRICKLE_CPU("trickle: broker CPU per record", "µs", 2, ""),
  TRICKLE_DISK("trickle: written to disk per byte produced", "B", 2, ""),
  TRICKLE_P50("trickle: produce latency, p50", "ms", 2, ""),
  TRICKLE_P90("trickle: produce latency, p90", "ms", 2, ""),
  TRICKLE_P99("trickle: produce latency, p99", "ms", 2, ""),
  TRICKLE_P999("trickle: produce latency, p99.9", "ms", 2, ""),
  FAN_OUT_RECORDS("fan-out: throughput", "records/s", 0, ""),
  FAN_OUT_CPU("fan-out: broker CPU per record", "µs", 2, ""),
  FAN_OUT_DISK("fan-out: written to disk per byte produced", "B", 2, ""),
  FAN_OUT_P50("fan-out: produce latency, p50", "ms", 2, ""),
  FAN_OUT_P90("fan-out: produce latency, p90", "ms", 2, ""),
  FAN_OUT_P99("fan-out: produce latency, p99", "ms", 2, ""),
  FAN_OUT_P999("fan-out: produce latency, p99.9", "ms", 2, ""),
  CATCH_UP_RECORDS("catch-up: throughput", "records/s", 0, ""),
  CATCH_UP_CPU("catch-up: broker CPU per record", "µs", 3, ""),
  REPLICATED_SMALL_BATCHES_RECORDS("replicated-small-batches: throughput", "records/s", 0, ""),
  REPLICATED_SMALL_BATCHES_CPU("replicated-small-batches: broker CPU per record", "µs", 2, ""),
  REPLICATED_SMALL_BATCHES_DISK(
      "replicated-small-batches: written to disk per byte produced", "B", 2, "");

  private final String title;
  private final String unit;
  private final int decimals;
  private final String aim;

  Measure(String title, String unit, int decimals, String aim) {
    this.title = title;
    this.unit = unit;
    this.decimals = decimals;
    this.aim = aim;
  }

  String title() {
    return title + ", " + unit;
  }

  String unit() {
    return unit;
  }

  /// Millrace's target value, empty if there is none.
  String aim() {
    return aim;
  }

  String format(double value) {
    return String.format(java.util.Locale.ROOT, "%,." + decimals + "f", value);
  }
}
