package io.millrace.replication;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A fetch session reads only changed partitions. Its responses equal those of an oracle that reads
/// all partitions.
@Timeout(300)
final class FetchSessionOracleTest {
  @Test
  void tellsWhatTheOracleTells() {
    for (long seed = 1; seed <= 40; seed++) {
      new SessionAndOracle(seed).run();
    }
  }
}
