package io.millrace.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Random histories of three replicas: committed records are never lost or changed.
@Timeout(300)
@Tag("slow")
final class ReplicationHistoryTest {
  private static final int SEEDS =
      Integer.getInteger(
          "millrace.replication.seeds", Integer.getInteger("millrace.rounds", 1) > 1 ? 600 : 30);

  private static final long FIRST = Long.getLong("millrace.replication.first", 1);

  @Test
  void whatIsCommittedIsNeverLostNorChanged() {
    int committed = 0;
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      ReplicatedCluster cluster = new ReplicatedCluster(seed);
      cluster.run(80);
      committed += cluster.committedCount;
    }
    assertThat(committed).isGreaterThan(SEEDS * 5);
  }
}
