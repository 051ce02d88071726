package io.millrace.bench.raw;

import io.millrace.protocol.message.ErrorCode;

/// The counts of all connections of a load.
final class Tally {
  long requestsSent;
  long requestsAcknowledged;
  long recordsAcknowledged;
  long recordsRead;

  /// The errors that were retried. Only if [#retriesNotLeader].
  long retries;

  boolean retriesNotLeader;

  /// When records were last acknowledged or read.
  long progressNs;

  /// The number of requests that producers may still send.
  long requestsLeft;

  // These keep nothing unless the load replaces them.
  Latencies toAcknowledgement = new Latencies(0);
  Latencies toReader = new Latencies(0);

  boolean isRetriable(short error) {
    return retriesNotLeader && error == ErrorCode.NOT_LEADER_OR_FOLLOWER.code();
  }

  void acknowledged(int records, long dueNs) {
    progressNs = System.nanoTime();
    toAcknowledgement.add(progressNs - dueNs);
    requestsAcknowledged++;
    recordsAcknowledged += records;
  }

  void read(long records) {
    if (records > 0) {
      progressNs = System.nanoTime();
      recordsRead += records;
    }
  }
}
