package io.millrace.tiering.upload;

import io.millrace.host.DiskFullException;
import io.millrace.replication.HostedPartition;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.log.CompactionHolds;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.log.RemoteLog;
import io.millrace.storage.repair.StoreHoles;
import io.millrace.storage.segment.Segment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes the local segments of tiered partitions, on leaders and followers. It trusts only the
/// catalog, so nothing leaves a disk before its upload is committed.
///
/// @param reliableEnd see [Archiver#reliableEnd]
public record LocalRetention(UploadContext context, ToLongFunction<PartitionLog> reliableEnd) {
  private static final Logger LOG = LoggerFactory.getLogger(LocalRetention.class);

  /// Looks at all replicas once. Returns whether any is tiered although its topic is not. A trim
  /// may wait until such a replica has the new start.
  public boolean run() {
    Map<String, TopicPolicy> policies = new HashMap<>();
    List<HostedPartition> hosted = new ArrayList<>(context.partitions().led());
    // Records below the start of the store may be the last copies of what the leader has lost.
    context.partitions().followed().stream()
        .filter(
            each ->
                each.knowsLeaderStart() || each.log().firstOffset() <= each.log().logStartOffset())
        .forEach(hosted::add);
    for (HostedPartition each : hosted) {
      if (each.log().remote() != null && !each.log().hangs()) {
        TopicPolicy policy =
            policies.computeIfAbsent(each.name().topic(), name -> TopicPolicy.of(context, name));
        // Tiering may end once the followers have reported their starts, so those must be durable.
        each.replica().raiseStart(() -> run(each.log(), policy));
      }
    }
    return !policies.values().stream().allMatch(TopicPolicy::isTiered);
  }

  /// Looks at a replica that is about to lead, so that no consumer skips what only its disk has
  /// lost.
  public void beforeLeading(PartitionLog log) {
    if (log.remote() != null && log.damage().hadLostOffsets()) {
      run(log, TopicPolicy.of(context, log.partition().topic()));
    }
  }

  private void run(PartitionLog log, TopicPolicy policy) {
    RemoteLog remote = log.remote();
    try {
      if (remote != null && !log.isOffline() && !log.hangs()) {
        run(log, remote, policy);
      }
    } catch (IOException e) {
      LOG.warn("Cannot delete the uploaded segments of {}: {}", log.partition(), e.getMessage());
    }
  }

  private void run(PartitionLog log, RemoteLog remote, TopicPolicy policy) throws IOException {
    if (remote.startOffset() > log.logStartOffset()
        && remote.startOffset() <= log.view().committedOffset()) {
      StoreHoles.keepRestoredBeginning(log, remote.startOffset());
      log.followLogStartOffset(remote.startOffset());
    }
    if (policy.isTiered()
        && !policy.isCopyDisabled()
        && !log.home().health().isRetentionSuspended()) {
      // Only the local log can tell how a transaction ends that is still open in the store.
      long uploaded = remote.openFrom() < 0 ? remote.endOffset() : remote.openFrom();
      long bound = Math.min(Math.min(uploaded, heldFrom(log)), reliableEnd.applyAsLong(log));
      delete(log, policy.localRetention(log.config().retention()), bound);
      if (log.damage().hadLostOffsets()) {
        deleteUpToGaps(log, bound);
      }
    }
  }

  private void delete(PartitionLog log, LogConfig.Retention local, long bound) throws IOException {
    long nowMs = context.clock().wallMs();
    try {
      log.reshaping()
          .deleteUploaded(local, bound, nowMs, end -> StoreHoles.keepLocalCopies(log, end));
    } catch (DiskFullException e) {
      // The segments before the first hole need no copy, and make room for one.
      long firstHole =
          StoreHoles.of(log).stream()
              .filter(hole -> hole.to() > log.logStartOffset())
              .mapToLong(OffsetRange::from)
              .min()
              .orElseThrow(() -> e);
      log.reshaping().deleteUploaded(local, Math.min(bound, firstHole), nowMs);
      throw e;
    }
  }

  /// Readers get only the offsets below the local log from the store, and would skip a gap in it.
  private void deleteUpToGaps(PartitionLog log, long bound) throws IOException {
    long start = log.logStartOffset();
    long end = start;
    for (OffsetRange lost : log.damage().lostOffsets()) {
      if (lost.to() <= start) {
        continue;
      }
      long next =
          log.view().segments().toList().stream()
              .mapToLong(Segment::baseOffset)
              .filter(base -> base >= lost.to())
              .findFirst()
              .orElse(Math.max(lost.to(), log.logEndOffset()));
      if (next > bound || hasHoleAt(log, lost)) {
        break;
      }
      end = next;
    }
    if (end > start) {
      var keepNothing =
          new LogConfig.Retention(
              true, false, false, -1, 0, log.config().retention().fileDeleteDelayMs());
      delete(log, keepNothing, end);
    }
    if (log.logStartOffset() > start) {
      LOG.warn(
          "{} has lost records on its disk, so offsets {} to {} are read from the store from now on",
          log.partition(),
          start,
          log.logStartOffset() - 1);
    }
  }

  /// Whether records were lost before their upload. An operator may yet restore them on the disk.
  private boolean hasHoleAt(PartitionLog log, OffsetRange lost) {
    return StoreHoles.of(log).stream()
        .anyMatch(hole -> hole.from() < lost.to() && lost.from() < hole.to());
  }

  /// A truncation drops whole extents, and the local log has to replace them.
  private long heldFrom(PartitionLog log) {
    long offset = log.reshaping().holds().localFrom();
    return offset == CompactionHolds.NONE
        ? offset
        : context
            .catalog()
            .committed()
            .archive()
            .of(log.topicId(), log.partition().partition())
            .extentStart(offset);
  }
}
