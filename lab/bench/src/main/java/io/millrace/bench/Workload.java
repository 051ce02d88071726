package io.millrace.bench;

/// A load that producers write as fast as they can in [WorkloadsPart]. All other settings are the
/// defaults of Kafka's producer, so batches are small when there are many partitions.
enum Workload {
  ONE_PARTITION(1, 1000, 60_000, Measure.LOAD_ONE_PARTITION, "compression.type=none"),
  SIX_PARTITIONS(6, 100, 500_000, Measure.LOAD_SIX_PARTITIONS, "compression.type=none"),
  COMPRESSED(6, 100, 500_000, Measure.LOAD_COMPRESSED, "compression.type=lz4"),
  HUNDRED_PARTITIONS(100, 200, 300_000, Measure.LOAD_HUNDRED_PARTITIONS, "compression.type=none"),
  SINGLE_RECORDS(6, 200, 25_000, Measure.LOAD_SINGLE_RECORDS, "batch.size=1");

  private final int partitions;
  private final int recordBytes;
  private final int usualRate;
  private final Measure throughput;
  private final String property;

  Workload(int partitions, int recordBytes, int usualRate, Measure throughput, String property) {
    this.partitions = partitions;
    this.recordBytes = recordBytes;
    this.usualRate = usualRate;
    this.throughput = throughput;
    this.property = property;
  }

  int partitions() {
    return partitions;
  }

  int recordBytes() {
    return recordBytes;
  }

  /// The measure that holds the records per second.
  Measure throughput() {
    return throughput;
  }

  /// The producer setting that distinguishes this workload, as `name=value`.
  String property() {
    return property;
  }

  /// Roughly the number of records that two cores write per second.
  int usualRate() {
    return usualRate;
  }
}
