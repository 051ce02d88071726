package io.millrace.bench.raw;

import java.util.Arrays;

/// The counts of all connections of a load.
final class Tally {
  long requestsSent;
  long requestsAcknowledged;
  long recordsAcknowledged;
  long recordsRead;

  /// When records were last acknowledged or read.
  long progressNs;

  /// The number of requests that producers may still send.
  long requestsLeft;

  private long[] latenciesNs = new long[0];

  /// Keeps the latencies of the first `count` requests.
  void keepLatencies(int count) {
    latenciesNs = new long[count];
  }

  void acknowledged(int records, long dueNs) {
    progressNs = System.nanoTime();
    if (requestsAcknowledged < latenciesNs.length) {
      latenciesNs[(int) requestsAcknowledged] = progressNs - dueNs;
    }
    requestsAcknowledged++;
    recordsAcknowledged += records;
  }

  void read(long records) {
    if (records > 0) {
      progressNs = System.nanoTime();
      recordsRead += records;
    }
  }

  long[] sortedLatenciesNs() {
    long[] sorted =
        Arrays.copyOf(latenciesNs, (int) Math.min(requestsAcknowledged, latenciesNs.length));
    Arrays.sort(sorted);
    return sorted;
  }
}
