package io.millrace.tiering.upload;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.controller.archive.StateChange;
import io.millrace.metadata.record.ArchiveRecord;
import io.millrace.metadata.record.PartitionArchiveRecord;
import io.millrace.replication.LedPartition;
import io.millrace.storage.checkpoint.LostOffsets;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.repair.LossReport;
import io.millrace.tiering.OpenLoss;
import io.millrace.tiering.extent.Holes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Notes in the catalog that a log has lost records, before the backup follows the log and drops
/// them too. See [OpenLoss].
record LogLosses(UploadContext context) {
  private static final Logger LOG = LoggerFactory.getLogger(LogLosses.class);

  /// To be called before a change of a partition's bounds is committed.
  void beforeChange(
      LedPartition led, TopicPolicy policy, PartitionArchive before, PartitionArchiveRecord change)
      throws IOException, InterruptedException {
    PartitionLog log = led.log();
    PartitionArchive after = before.after(change);
    var _ = reportLaterUploads(log, before, before.end(), after.start());
    if (before.isTiered() || !policy.isBackedUp()) {
      return;
    }
    List<OffsetRange> dropped = new ArrayList<>();
    if (after.start() > before.start() && !before.extents().isEmpty()) {
      for (OffsetRange lost :
          LostOffsets.read(context.host().disk(), log.path()).orElse(List.of())) {
        // The backup keeps the records of a hole until the start of the log passes over it.
        if (lost.to() == after.start() && lost.from() < before.end()) {
          dropped.add(new OffsetRange(Math.max(lost.from(), before.start()), lost.to()));
        }
      }
    }
    before.extents().stream()
        .filter(each -> each.bytes() > 0 && each.endOffset() > after.end())
        .findFirst()
        .ifPresent(
            each ->
                dropped.add(
                    new OffsetRange(Math.max(each.baseOffset(), before.start()), before.end())));
    note(led, dropped);
  }

  /// Reports offsets between a tiered archive and its local log, if the catalog may be that of a
  /// backup of the controllers. Returns false if there are none, or if they have merely expired.
  static boolean reportLaterUploads(
      PartitionLog log, PartitionArchive archive, long from, long start) {
    // DeleteRecords raises the start too, but no segment is deleted while retention is suspended.
    long to = Math.min(start, log.view().segments().first().baseOffset());
    if (from >= to || !archive.isTiered() || !log.home().health().isRetentionSuspended()) {
      return false;
    }
    LOG.error(
        "{} lacks offsets {} to {}, which have left its disk since the backup of the controllers. Unless they had expired, the earlier archive has them: keep it. If the cluster keeps a backup, restore that archive into another cluster",
        log.partition(),
        from,
        to - 1);
    return true;
  }

  /// To be called before a compacted log replaces its extents.
  void beforeReplacement(LedPartition led, Job job) throws IOException, InterruptedException {
    note(
        led,
        LossReport.of(led.log()).stream()
            .flatMap(report -> report.missing().stream())
            .filter(each -> each.from() < job.to() && each.to() > job.from())
            .toList());
  }

  /// To be called before a log is uploaded again as a whole.
  void beforeRestart(LedPartition led, PartitionArchive archive)
      throws IOException, InterruptedException {
    List<OffsetRange> lacking = new ArrayList<>();
    LossReport.of(led.log()).ifPresent(report -> lacking.addAll(report.missing()));
    lacking.add(new OffsetRange(led.log().logEndOffset(), archive.end()));
    lacking.replaceAll(each -> each.within(archive.start(), archive.end()));
    List<OffsetRange> holes =
        archive.extents().stream()
            .flatMap(extent -> extent.holes().stream())
            .map(Holes::rangeOf)
            .toList();
    note(led, LostOffsets.without(lacking, holes));
  }

  private void note(LedPartition led, List<OffsetRange> ranges)
      throws IOException, InterruptedException {
    // A deposed leader lacks what its successor has uploaded. The controller refuses its change.
    if (context
        .catalog()
        .committed()
        .partition(led.name())
        .filter(now -> now.leaderEpoch() > led.leaderEpoch())
        .isPresent()) {
      return;
    }
    ArchiveRecord state = context.archive().state();
    List<ArchiveRecord.LogLoss> fresh = new ArrayList<>();
    for (OffsetRange range : ranges) {
      ArchiveRecord.LogLoss loss =
          ArchiveRecord.LogLoss.builder()
              .topicId(led.topicId())
              .partitionId(led.name().partition())
              .firstOffset(range.from())
              .lastOffset(range.to() - 1)
              .savedMs(state.savedMs())
              .build();
      if (state.losses().stream().noneMatch(known -> StateChange.isSame(known, loss))) {
        fresh.add(loss);
      }
    }
    if (!fresh.isEmpty() && state.savedMs() >= 0 && context.ownership().isInForce()) {
      context
          .catalog()
          .commit(context.clock(), List.of(StateChange.lose(state.id(), fresh)), false);
      fresh.forEach(each -> LOG.error("{}", new OpenLoss(led.name().topic(), each).describe()));
    }
  }

  /// Gives up the losses of the cluster, if this is its first broker. Returns a line for each.
  ///
  /// @param topics empty for all
  List<String> giveUp(Set<String> topics, boolean isDryRun)
      throws IOException, InterruptedException {
    ClusterImage image = context.catalog().committed();
    List<OpenLoss> open =
        OpenLoss.in(image).stream()
            .filter(
                each ->
                    context.isFirstIn(image) && (topics.isEmpty() || topics.contains(each.topic())))
            .toList();
    if (!open.isEmpty() && !isDryRun) {
      List<ArchiveRecord.LogLoss> givenUp =
          open.stream().map(each -> each.entry().toBuilder().isGivenUp(true).build()).toList();
      context
          .catalog()
          .commit(
              context.clock(),
              List.of(StateChange.lose(image.archive().state().id(), givenUp)),
              false);
    }
    return open.stream().map(OpenLoss::describe).toList();
  }
}
