package io.millrace.tiering.upload;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.record.PartitionArchiveRecord.StoredObject;
import io.millrace.storage.file.LogConfig;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RewritePlannerTest {
  private static final long REPACK_AGE_MS = 1_000;

  private final PlannedPartition partition = new PlannedPartition();
  private final Set<Long> lost = new HashSet<>();
  private final Set<StoredObject> toEmpty = new HashSet<>();
  private RewriteProgress progress = RewriteProgress.NONE;
  private long nowMs;

  private RewritePlanner planner() {
    return new RewritePlanner(
        partition.catalog, each -> lost.contains(each.baseOffset()), toEmpty, REPACK_AGE_MS, nowMs);
  }

  private Optional<Job> nextMerge() {
    RewritePlanner.Merge merge = planner().nextMerge(partition.target(), progress);
    progress = merge.progress();
    return merge.job();
  }

  private Optional<Job> nextMove() {
    return planner().nextMove(partition.target(), progress);
  }

  private void compact(long offset, long removedBytes) {
    partition.retention = new LogConfig.Retention(false, true, false, -1, -1, 0);
    partition.compactedTo = offset;
    partition.removedBytes = removedBytes;
  }

  @Test
  void eightSmallExtentsAreMergedAndFewerOnlyInAFullCatalog() {
    partition.upload(7);
    assertThat(nextMerge()).isEmpty();
    assertThat(planner().nextTightMerge(partition.target(), progress))
        .contains(new Job(Job.Source.COPY, 0, 70, 70_000));

    partition.upload(1);
    assertThat(nextMerge()).contains(new Job(Job.Source.COPY, 0, 80, 80_000));
  }

  @Test
  void aMergeReadsTheStoreIfTheLogLacksRecordsOrDiffers() {
    partition.upload(8);
    partition.start = 1;
    assertThat(nextMerge()).map(Job::source).contains(Job.Source.STORE);

    partition.start = 0;
    progress = progress.differingBelow(80);
    assertThat(nextMerge()).map(Job::source).contains(Job.Source.STORE);
  }

  @Test
  void aLostExtentIsRepairedFromTheLogOrElseLeftOutOfMerges() {
    partition.upload(8);
    lost.add(30L);
    assertThat(nextMerge()).contains(new Job(Job.Source.REPAIR, 30, 40, 10_000));

    partition.start = 31;
    assertThat(nextMerge()).contains(new Job(Job.Source.STORE, 0, 30, 30_000));
  }

  @Test
  void aCompactedLogReplacesItsExtentsFromTheStartOnceThatPays() {
    partition.upload(7);
    compact(70, 1_000);
    assertThat(nextMerge()).isEmpty();
    assertThat(progress.replacedTo()).isEqualTo(-1);

    compact(70, 69_000);
    Job job = nextMerge().orElseThrow();

    assertThat(job).isEqualTo(new Job(Job.Source.COMPACTED, 0, 70, 70_000));
    assertThat(progress.replacedTo()).isZero();
    assertThat(progress.afterReplacing(job, partition.archive()))
        .isEqualTo(new RewriteProgress(-1, 70, 70, 0));
  }

  @Test
  void aReplacementContinuesWhereItHasStopped() {
    partition.upload(7);
    compact(70, 0);
    progress = new RewriteProgress(30, 50, -1, 0);

    assertThat(nextMerge()).contains(new Job(Job.Source.COMPACTED, 30, 70, 40_000));
    assertThat(progress.replacing()).isEqualTo(50);
  }

  @Test
  void oldValuesStayInTheStoreUntilItHasTheNewerOnes() {
    partition.upload(7);
    partition.end = 75;
    compact(75, 74_000);
    lost.add(0L);

    assertThat(nextMerge()).isEmpty();
  }

  @Test
  void extentsLeaveAnObjectThatIsEmptiedAndASkippedOneIsCopiedVerbatim() {
    partition.upload(3);
    assertThat(nextMove()).isEmpty();
    toEmpty.add(partition.archive().extents().get(1).stored());
    assertThat(nextMove()).contains(new Job(Job.Source.COPY, 10, 20, 10_000));

    partition.commit(PlannedPartition.LEADERSHIP.change().skipped(List.of(10L)).build());
    assertThat(nextMove()).contains(new Job(Job.Source.VERBATIM, 10, 20, 10_000));
  }

  @Test
  void aTrimmedExtentIsRewrittenAfterAWhile() {
    partition.upload(2);
    partition.commit(PlannedPartition.LEADERSHIP.change().startOffset(4).build());
    assertThat(nextMove()).isEmpty();

    nowMs = REPACK_AGE_MS + 1;
    assertThat(nextMove()).contains(new Job(Job.Source.STORE, 4, 10, 10_000));
  }
}
