package io.millrace.metadata.controller.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.record.ArchiveRecord;
import io.millrace.metadata.record.ArchiveWriterRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The time up to which the catalog is complete. Broker 1 leads `a`, and broker 2 leads `b`.
final class CoverageTest {
  private final ArchivingCluster cluster = new ArchivingCluster();

  @BeforeEach
  void create() {
    cluster.create("a", 1, 2);
    cluster.create("b", 2);
  }

  private ArchiveRecord state() {
    return cluster.image().archive().state();
  }

  private void endRound(int broker, long startMs) {
    cluster.commit(broker, cluster.round(broker, startMs));
  }

  @Test
  void theSlowestLeaderDecides() {
    endRound(1, 100);
    assertThat(Coverage.of(cluster.image()).gap())
        .contains("b-0 has not been uploaded by its leader, broker 2");
    assertThat(state().completeMs()).isEqualTo(-1);

    endRound(2, 200);
    assertThat(state().completeMs()).isEqualTo(100);
    endRound(1, 300);
    assertThat(state().completeMs()).isEqualTo(200);
  }

  @Test
  void aNewLeaderHasToCoverItsEpoch() {
    endRound(1, 100);
    endRound(2, 100);
    cluster.fence(1);

    endRound(2, 200);
    assertThat(Coverage.of(cluster.image()).gap())
        .contains("a-0 has not been uploaded by its leader, broker 2");
    assertThat(state().completeMs()).isEqualTo(100);

    cluster.commit(
        2,
        cluster.change("a").coveredEpoch(cluster.partition("a").leaderEpoch()).build(),
        cluster.round(2, 300));
    assertThat(state().completeMs()).as("broker 1 leads nothing").isEqualTo(300);
  }

  @Test
  void aPartitionWithoutALeaderStopsTheTime() {
    endRound(1, 100);
    endRound(2, 100);
    cluster.fence(2);

    endRound(1, 200);

    assertThat(Coverage.of(cluster.image()).gap()).contains("b-0 has no leader");
    assertThat(state().completeMs()).isEqualTo(100);
  }

  @Test
  void transactionsCountOnceEveryLeaderHasSeenTheCandidateBeforeARound() {
    endRound(1, 100);
    ArchiveWriterRecord beganEarlier = cluster.round(1, 300);
    endRound(2, 200);
    assertThat(state().candidateMs()).isEqualTo(100);

    cluster.commit(1, beganEarlier);
    endRound(2, 400);
    assertThat(state().completeMs()).isEqualTo(300);
    assertThat(state().transactionsMs()).isEqualTo(-1);

    endRound(1, 500);
    assertThat(state().transactionsMs()).isEqualTo(100);
    assertThat(state().candidateMs()).isEqualTo(400);
  }
}
