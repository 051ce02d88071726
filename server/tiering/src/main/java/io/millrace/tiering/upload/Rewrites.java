package io.millrace.tiering.upload;

import io.millrace.host.Deadline;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DeletedTopic;
import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.record.PartitionArchiveRecord;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.metadata.record.PartitionArchiveRecord.StoredObject;
import io.millrace.replication.LedPartition;
import io.millrace.storage.log.CompactionHolds;
import io.millrace.tiering.bucket.StoreFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The state of rewrites between rounds: the progress of each partition, the pauses after failures,
/// and the objects to empty. Used by one task. What it remembers only saves work.
final class Rewrites {
  private static final Logger LOG = LoggerFactory.getLogger(Rewrites.class);
  private static final long MIN_REPACK_AGE_MS = Duration.ofMinutes(1).toMillis();
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMinutes(10);

  private final UploadContext context;
  private final Losses losses;
  private final HoleFills fills;
  private final Map<LedPartition, State> states = new WeakHashMap<>();

  /// The extents whose download was damaged, and from when a further one confirms that.
  private final Map<Extent, Deadline> suspects = new HashMap<>();

  private Set<StoredObject> toEmpty = Set.of();
  private Deadline nextSurvey;
  private Deadline deletedPausedUntil;
  private long surveyedPurge = -1;

  private static final class State {
    /// Compaction reads it.
    volatile RewriteProgress progress = RewriteProgress.NONE;

    @Nullable Deadline pausedUntil;
  }

  Rewrites(UploadContext context, Losses losses) {
    this.context = context;
    this.losses = losses;
    this.fills = new HoleFills(context.clock());
    this.nextSurvey = context.clock().deadlineIn(Duration.ZERO);
    this.deletedPausedUntil = nextSurvey;
  }

  /// Looks for the shared objects to empty. That takes a pass over the whole catalog.
  void survey() {
    Archive archive = context.archive();
    long purged = archive.state().purgedOffset();
    // After a purge, uploads that were under way may add more such objects.
    if (context.clock().isPast(nextSurvey) || purged != surveyedPurge || !toEmpty.isEmpty()) {
      long ageMs = repackAgeMs();
      long nowMs = context.clock().wallMs();
      toEmpty = archive.partlyDeadObjects();
      toEmpty.removeIf(each -> each.seenOffset() >= purged && nowMs - each.createdMs() < ageMs);
      nextSurvey = context.clock().deadlineIn(Duration.ofMillis(ageMs / 24));
      surveyedPurge = purged;
      long dayAgo = context.clock().nanos() - Duration.ofDays(1).toNanos();
      suspects.values().removeIf(each -> each.hasPassed(dayAgo));
    }
  }

  private long repackAgeMs() {
    return Math.clamp(context.settings().historyMs(), MIN_REPACK_AGE_MS, RewritePlanner.DAY_MS);
  }

  /// Returns a planner for this moment.
  RewritePlanner planner(Archive catalog) {
    Predicate<Extent> isLost = losses.areKnown() ? each -> losses.of(each).isPresent() : _ -> false;
    return new RewritePlanner(catalog, isLost, toEmpty, repackAgeMs(), context.clock().wallMs());
  }

  /// Unlike this class, it may be used by any task.
  HoleFills fills() {
    return fills;
  }

  RewriteProgress progressOf(LedPartition led) {
    State state = states.get(led);
    return state == null ? RewriteProgress.NONE : state.progress;
  }

  /// Whether the extents of a partition stay as they are, because a rewrite has failed lately.
  boolean isPaused(LedPartition led) {
    State state = states.get(led);
    return state != null && state.pausedUntil != null && !context.clock().isPast(state.pausedUntil);
  }

  /// Takes over the progress of a plan, and returns its job, which may then run.
  Optional<Job> adopt(LedPartition led, RewritePlanner.Merge merge) {
    if (!merge.progress().equals(progressOf(led))) {
      State state = stateOf(led);
      state.progress = merge.progress();
      // Compaction must not remove a tombstone after its value was uploaded again.
      led.log()
          .reshaping()
          .holds()
          .put(
              "replacement",
              () -> {
                long replacedTo = state.progress.replacedTo();
                return led.isClosed() || replacedTo < 0 ? CompactionHolds.NONE : replacedTo;
              });
    }
    return merge.job();
  }

  /// Notes a job that is committed.
  void noteDone(LedPartition led, Job job) {
    if (job.source() == Job.Source.COMPACTED) {
      stateOf(led).progress =
          progressOf(led).afterReplacing(job, Leadership.of(led).archiveIn(context.archive()));
    }
  }

  /// Notes a job whose source cannot be used. Returns whether there is another.
  boolean noteFailed(LedPartition led, Job job) {
    if (job.source() == Job.Source.COPY) {
      stateOf(led).progress = progressOf(led).differingBelow(job.to());
      return true;
    }
    stateOf(led).pausedUntil = context.clock().deadlineIn(PAUSE_AFTER_FAILURE);
    return false;
  }

  /// Notes a damaged download. Returns whether there was one before the last pause too. A cache in
  /// front of the store may repeat a wrong byte for a while.
  boolean confirmDamage(Extent extent) {
    return context
        .clock()
        .isPast(
            suspects.computeIfAbsent(extent, _ -> context.clock().deadlineIn(PAUSE_AFTER_FAILURE)));
  }

  private State stateOf(LedPartition led) {
    return states.computeIfAbsent(led, _ -> new State());
  }

  /// Adds those extents of deleted topics that must move. They have no leader, so the first broker
  /// does that.
  void moveDeleted(UploadBatch batch) throws StoreFailure, InterruptedException {
    ClusterImage image = context.catalog().committed();
    if (!context.isFirstIn(image) || !context.clock().isPast(deletedPausedUntil)) {
      return;
    }
    RewritePlanner planner = planner(image.archive());
    for (DeletedTopic topic : image.topics().trash().oldestFirst()) {
      for (Map.Entry<Integer, PartitionArchive> partition :
          image.archive().of(topic.id()).entrySet()) {
        for (Extent each : partition.getValue().extents()) {
          try {
            if (!batch.isFull() && planner.mustLeaveObject(each)) {
              batch.addCopy(
                  PartitionArchiveRecord.builder()
                      .topicId(topic.id())
                      .partitionId(partition.getKey()),
                  each);
            }
          } catch (StoreFailure e) {
            throw e;
          } catch (IOException e) {
            deletedPausedUntil = context.clock().deadlineIn(PAUSE_AFTER_FAILURE);
            LOG.warn(
                "An extent of the deleted topic {} stays as it is for now: {}",
                topic.name(),
                e.getMessage());
          }
        }
      }
    }
  }
}
