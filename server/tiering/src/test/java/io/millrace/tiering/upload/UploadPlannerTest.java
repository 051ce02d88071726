package io.millrace.tiering.upload;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.storage.file.LogConfig;
import org.junit.jupiter.api.Test;

class UploadPlannerTest {
  private final PlannedPartition partition = new PlannedPartition();

  private UploadPlanner planner() {
    return new UploadPlanner(partition.catalog, true, true);
  }

  private PartitionArchive commitBounds(RewriteProgress progress, long nowMs) {
    planner().boundsChange(partition.target(), progress, nowMs).ifPresent(partition::commit);
    return partition.archive();
  }

  private PartitionArchive commitBounds() {
    return commitBounds(RewriteProgress.NONE, 0);
  }

  @Test
  void appendsFromTheEndOfTheArchiveToTheTarget() {
    partition.upload(2);
    assertThat(planner().nextAppend(partition.target())).isEmpty();
    assertThat(planner().boundsChange(partition.target(), RewriteProgress.NONE, 0)).isEmpty();

    partition.end = 25;
    assertThat(planner().nextAppend(partition.target()))
        .contains(new Job(Job.Source.APPEND, 20, 25, 5_000));
  }

  @Test
  void aLeaderHasCaughtUpOnlyWithACurrentHighWatermarkAndAllRecordsUploaded() {
    partition.upload(1);
    partition.end = 11;
    assertThat(planner().caughtUpChange(partition.target())).isEmpty();
    partition.end = 10;
    partition.isCurrent = false;
    assertThat(planner().caughtUpChange(partition.target())).isEmpty();

    partition.isCurrent = true;
    partition.commit(planner().caughtUpChange(partition.target()).orElseThrow());

    assertThat(partition.archive().coveredEpoch()).isEqualTo(3);
    assertThat(planner().caughtUpChange(partition.target())).isEmpty();
  }

  @Test
  void aBackupFollowsTheStartOfItsLogAndDropsWhatAnUncleanElectionHasLost() {
    partition.upload(4);
    partition.start = 10;
    partition.divergesAt = 35;

    assertThat(commitBounds().extents()).extracting(Extent::baseOffset).containsExactly(10L, 20L);
  }

  @Test
  void aTieredArchiveKeepsWhatTheLocalLogHasDeleted() {
    partition.upload(4);
    partition.tier();
    partition.start = 30;

    assertThat(commitBounds().start()).isZero();
  }

  @Test
  void retentionByTimeDeletesWholeExtents() {
    partition.upload(4);
    partition.tier();
    partition.retention = new LogConfig.Retention(true, false, false, 100, -1, 0);

    assertThat(commitBounds(RewriteProgress.NONE, 125).start()).isEqualTo(20);
  }

  @Test
  void retentionBySizeCountsARecordInBothTiersOnce() {
    partition.upload(4);
    partition.tier();
    partition.end = 50;
    partition.retention = new LogConfig.Retention(true, false, false, -1, 35_000, 0);

    assertThat(commitBounds().start()).isEqualTo(10);
  }

  @Test
  void tieringEndsOnlyWhenNoRecordIsLostByIt() {
    partition.upload(2);
    partition.tier();
    partition.isTiered = false;
    assertThat(commitBounds().isTiered()).isTrue();

    partition.isOnAllDisks = true;
    assertThat(commitBounds().isTiered()).isFalse();
  }

  @Test
  void anOperatorMayGiveUpTieredRecordsButNotRestoredOnes() {
    partition.upload(2);
    partition.tier();
    partition.commit(PlannedPartition.LEADERSHIP.change().restoredEnd(10).build());
    partition.isTiered = false;
    partition.settings.put("remote.log.delete.on.disable", "true");
    assertThat(commitBounds().isTiered()).isTrue();

    partition.commit(PlannedPartition.LEADERSHIP.change().startOffset(10).build());
    partition.start = 10;
    assertThat(commitBounds().isTiered()).isFalse();
  }

  @Test
  void tieringEndsOnlyWhenAllReplicasHaveFollowedATrim() {
    partition.upload(2);
    partition.tier();
    partition.commit(PlannedPartition.LEADERSHIP.change().startOffset(15).build());
    partition.isTiered = false;
    partition.settings.put("remote.log.delete.on.disable", "true");
    assertThat(commitBounds().isTiered()).isTrue();
    partition.start = 15;
    partition.followerStart = 0;
    assertThat(commitBounds().isTiered()).isTrue();

    partition.followerStart = 15;
    assertThat(commitBounds().isTiered()).isFalse();
  }

  @Test
  void aLogThatWasCompactedIsTieredOnlyAfterItsExtentsAreReplaced() {
    partition.upload(2);
    partition.compactedTo = 15;
    partition.isTiered = true;
    assertThat(commitBounds().isTiered()).isFalse();

    assertThat(commitBounds(new RewriteProgress(-1, 15, 15, 0), 0).isTiered()).isTrue();
  }

  @Test
  void aTopicThatLeavesTheBackupLosesItsExtentsAndKeepsItsOffset() {
    partition.upload(2);
    partition.isBackedUp = false;

    PartitionArchive archive = commitBounds();

    assertThat(archive.extents()).isEmpty();
    assertThat(archive.start()).isEqualTo(20);
  }
}
