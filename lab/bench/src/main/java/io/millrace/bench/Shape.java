package io.millrace.bench;

import io.millrace.bench.raw.Percentile;
import io.millrace.bench.raw.Producers;
import io.millrace.protocol.record.Compression;
import java.util.Locale;

/// A shape of traffic that [ShapePart] measures. The part of the same name runs it.
enum Shape {
  SMALL_BATCHES(100, new Producers(8, 20, 5, 200, 0), 0),
  WIDE(2000, new Producers(8, 50, 4, 250, 0), 0),
  SINGLE(6, new Producers(16, 1, 1, 100, 0), 0),
  CROWD(50, new Producers(1000, 1, 1, 100, 0), 0),
  BULK(6, new Producers(4, 1, 64, 1000, 0), 0),
  TINY_RECORDS(6, new Producers(4, 1, 1000, 20, 0), 0),
  LZ4(12, new Producers(4, 3, 180, 300, 0, Compression.LZ4), 0),
  ZSTD(12, new Producers(4, 3, 300, 300, 0, Compression.ZSTD), 0),
  STEADY(50, new Producers(50, 1, 1, 1000, 5000), 0),
  PIPELINE(100, new Producers(10, 10, 2, 1000, 1000), 1),
  TRICKLE(6, new Producers(4, 1, 1, 1000, 500), 0),
  FAN_OUT(12, new Producers(4, 1, 16, 1000, 1500), 8),
  CATCH_UP(6, new Producers(4, 1, 64, 1000, 4000), 2),
  REPLICATED_SMALL_BATCHES(100, new Producers(8, 20, 5, 200, 0), 0);

  private final int partitions;

  @SuppressWarnings("ImmutableEnumChecker") // an immutable record
  private final Producers producers;

  private final int readers;

  Shape(int partitions, Producers producers, int readers) {
    this.partitions = partitions;
    this.producers = producers;
    this.readers = readers;
  }

  int partitions() {
    return partitions;
  }

  Producers producers() {
    return producers;
  }

  int readers() {
    return readers;
  }

  /// Whether the readers start after the producers have ended, and only they are measured.
  boolean isCatchUp() {
    return this == CATCH_UP;
  }

  /// Whether the measured records are sent at a fixed rate.
  boolean hasRate() {
    return producers.hasRate() && !isCatchUp();
  }

  /// Whether the shape is run for its latency, whose high percentiles need a longer run.
  boolean isForLatency() {
    return this == STEADY || this == PIPELINE || this == TRICKLE;
  }

  /// Whether the latency ends at the reader instead of at the acknowledgement.
  boolean isEndToEnd() {
    return this == PIPELINE;
  }

  String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  Measure throughput() {
    return measure("RECORDS");
  }

  Measure cpu() {
    return measure("CPU");
  }

  /// Not if [#isCatchUp].
  Measure disk() {
    return measure("DISK");
  }

  /// Only if [#hasRate].
  Measure latency(Percentile percentile) {
    return measure(percentile.name());
  }

  private Measure measure(String figure) {
    return Measure.valueOf(name() + "_" + figure);
  }
}
