package io.millrace.tiering.upload;

import io.millrace.host.Deadline;
import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.controller.archive.AlterArchive;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.PartitionArchiveRecord;
import io.millrace.replication.LedPartition;
import io.millrace.storage.log.LogHome;
import io.millrace.storage.repair.StoreHoles;
import io.millrace.tiering.Catalog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The steps of one round. Each asks a planner with the newest catalog, and hands the jobs to the
/// [Uploader] or the records to the controller. [Archiver] has the order of the steps.
record UploadRound(
    UploadContext context,
    Reports reports,
    Rewrites rewrites,
    Uploader uploader,
    RoundTargets targets) {
  private static final Logger LOG = LoggerFactory.getLogger(UploadRound.class);

  /// Commits the changes that need no store, such as retention.
  void commitBounds(long nowMs) throws IOException, InterruptedException {
    UploadPlanner planner = context.planner();
    List<MetadataRecord> changes = new ArrayList<>();
    Map<LogHome, List<MetadataRecord>> ends = new LinkedHashMap<>();
    for (RoundTargets.Led each : targets.partitions()) {
      Optional<PartitionArchiveRecord> change =
          planner.boundsChange(each.target(), rewrites.progressOf(each.led()), nowMs);
      if (change.isPresent()) {
        PartitionArchive before = each.target().archiveIn(planner.catalog());
        new LogLosses(context)
            .beforeChange(each.led(), each.target().policy(), before, change.get());
        if (before.isTiered() && change.get().mode() != PartitionArchive.TIERED) {
          ends.computeIfAbsent(each.led().log().home(), _ -> new ArrayList<>()).add(change.get());
        } else {
          changes.add(change.get());
        }
      }
    }
    for (var each : ends.entrySet()) {
      if (tryCheckpoint(each.getKey())) {
        changes.addAll(each.getValue());
      }
    }
    reports.commitAll(changes);
  }

  /// After the end of tiering, nothing but the start of a log hides its trimmed records.
  private static boolean tryCheckpoint(LogHome directory) {
    if (directory.health().state().hangs()) {
      return false;
    }
    try {
      directory.checkpoints().writeIfChanged();
      return true;
    } catch (IOException e) {
      LOG.warn("Tiering ends when the start offsets can be stored: {}. Retrying", e.getMessage());
      return false;
    }
  }

  /// Empties the backups of logs whose first records were restored. Call only while the store
  /// works.
  void commitRestarts() throws IOException, InterruptedException {
    UploadPlanner planner = context.planner();
    for (RoundTargets.Led each : targets.partitions()) {
      Optional<PartitionArchiveRecord> restart = planner.restartChange(each.target());
      if (restart.isPresent()
          && prepareRestart(each.led(), each.target().archiveIn(planner.catalog()))) {
        LOG.warn(
            "{} is uploaded again, because its first records were restored", each.led().name());
        reports.commitAll(List.of(restart.get()));
      }
    }
  }

  /// Returns false for a new leader that starts earlier only because its retention has yet to run.
  private boolean prepareRestart(LedPartition led, PartitionArchive archive)
      throws InterruptedException {
    try {
      if (led.log().hangs() || StoreHoles.restoredBelow(led.log(), archive.start()).isEmpty()) {
        return false;
      }
      new LogLosses(context).beforeRestart(led, archive);
      return true;
    } catch (IOException e) {
      LOG.warn("Cannot compare {} with its backup: {}. Retrying", led.name(), e.getMessage());
      return false;
    }
  }

  /// Uploads new records until all partitions have reached their targets or failed, or until `end`.
  void append(Deadline end) throws IOException, InterruptedException {
    while (!context.clock().isPast(end) && appendOnce(end)) {
      // Each pass gives every partition one extent.
    }
  }

  /// Uploads an extent for as many partitions as the catalog has room for. Returns whether there
  /// was any.
  private boolean appendOnce(Deadline end) throws IOException, InterruptedException {
    int limit = context.settings().broker().get().get(BrokerKeys.REMOTE_LOG_MAX_EXTENTS);
    UploadPlanner planner = context.planner();
    List<Uploader.Upload> uploads = plan(each -> planner.nextAppend(each.target()));
    if (uploads.size() > limit - context.archive().extents()
        && rewriteOnce(Rewrite.TIGHT_MERGE, end)) {
      return true;
    }
    int room = limit - context.archive().extents();
    if (room <= 0 && !uploads.isEmpty()) {
      throw new Catalog.Refused(AlterArchive.full(limit));
    }
    return uploader.run(
        uploads.subList(0, Math.clamp(room, 0, uploads.size())), context.archive(), Deadline.NEVER);
  }

  /// Tells the controller which partitions have caught up. Returns whether all have.
  boolean commitCaughtUp() throws IOException, InterruptedException {
    UploadPlanner planner = context.planner();
    List<MetadataRecord> changes = new ArrayList<>();
    boolean isAll = targets.includesAll();
    for (RoundTargets.Led each : targets.partitions()) {
      isAll &= planner.nextAppend(each.target()).isEmpty();
      planner.caughtUpChange(each.target()).ifPresent(changes::add);
    }
    reports.commitAll(changes);
    return isAll;
  }

  /// Merges and moves extents until none is left, or until `end`. Each kind has at least one turn.
  void rewrite(Deadline end) throws IOException, InterruptedException {
    boolean hasMerged;
    boolean hasMoved;
    do {
      hasMerged = rewriteOnce(Rewrite.MERGE, end);
      hasMoved = rewriteOnce(Rewrite.MOVE, end);
    } while ((hasMerged || hasMoved) && !context.clock().isPast(end));
    uploader.moveDeleted();
  }

  private enum Rewrite {
    MERGE,
    TIGHT_MERGE,
    MOVE
  }

  /// Runs one job for each partition that has one. Returns whether there was any.
  private boolean rewriteOnce(Rewrite kind, Deadline end) throws IOException, InterruptedException {
    Archive catalog = context.archive();
    RewritePlanner planner = rewrites.planner(catalog);
    return uploader.run(
        plan(each -> rewrites.isPaused(each.led()) ? Optional.empty() : next(kind, planner, each)),
        catalog,
        end);
  }

  private Optional<Job> next(Rewrite kind, RewritePlanner planner, RoundTargets.Led partition) {
    RewriteProgress progress = rewrites.progressOf(partition.led());
    return switch (kind) {
      case MERGE ->
          rewrites
              .adopt(partition.led(), planner.nextMerge(partition.target(), progress))
              .or(() -> nextFill(planner, partition));
      case TIGHT_MERGE -> planner.nextTightMerge(partition.target(), progress);
      case MOVE -> planner.nextMove(partition.target(), progress);
    };
  }

  private Optional<Job> nextFill(RewritePlanner planner, RoundTargets.Led partition) {
    PartitionArchive archive = partition.target().archiveIn(planner.catalog());
    return rewrites.fills().next(partition.led().log(), archive, planner.isLost());
  }

  private List<Uploader.Upload> plan(Function<RoundTargets.Led, Optional<Job>> planner) {
    List<Uploader.Upload> uploads = new ArrayList<>();
    for (RoundTargets.Led each : targets.partitions()) {
      if (uploader.accepts(each.led())) {
        planner.apply(each).ifPresent(job -> uploads.add(new Uploader.Upload(each.led(), job)));
      }
    }
    // If the time runs out, other partitions come first in the next round.
    Collections.rotate(
        uploads, uploads.isEmpty() ? 0 : context.host().entropy().nextInt(uploads.size()));
    return uploads;
  }
}
