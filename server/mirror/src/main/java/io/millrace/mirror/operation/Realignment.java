package io.millrace.mirror.operation;

import io.millrace.metadata.mirror.MirrorState;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.metadata.record.MirroredTopicRecord.MirroredPartition;
import io.millrace.mirror.copy.HaltException;
import io.millrace.mirror.remote.BatchComparison;
import io.millrace.mirror.remote.Brokers;
import io.millrace.mirror.remote.ClusterView;
import io.millrace.mirror.remote.LogQueries;
import io.millrace.mirror.state.MirrorStore;
import io.millrace.mirror.state.Refusal;
import io.millrace.mirror.sync.GroupOffsets;
import io.millrace.mirror.sync.Probe;
import io.millrace.mirror.sync.TopicSync;
import io.millrace.mirror.sync.Truncations;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ProbeMirrorResponse.ProbedPartition;
import io.millrace.storage.segment.EpochEndOffset;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Truncates halted topics where their logs leave the source's, and lets them mirror again. The
/// leaders keep the truncated records aside.
record Realignment(Operation operation) {
  void run(List<MirroredTopicRecord> topics) throws IOException, InterruptedException {
    if (!topics.isEmpty()) {
      truncate(topics);
    }
    operation.insist(
        () ->
            new Truncations(operation.services, operation.name)
                .finish(
                    operation.store().topics(operation.name, MirrorState.TRUNCATING::equals),
                    false));
  }

  private void truncate(List<MirroredTopicRecord> topics) throws IOException, InterruptedException {
    ClusterView view = operation.source().refresh();
    for (MirroredTopicRecord topic : topics) {
      Optional<String> gone = TopicSync.whyGone(topic, view);
      if (gone.isPresent()) {
        throw new Refusal("topic '%s' cannot continue: %s", topic.name(), gone.get());
      }
    }
    Probe probe = Probe.of(operation.services, operation.name);
    LogQueries source = new LogQueries(operation.source());
    Map<TopicPartition, Long> starts = source.starts(MirrorStore.partitions(topics));
    Map<TopicPartition, Long> cuts = source.ends(starts.keySet());
    List<MirroredTopicRecord> records = new ArrayList<>();
    List<String> warnings = new ArrayList<>();
    for (MirroredTopicRecord topic : topics) {
      List<MirroredPartition> partitions = new ArrayList<>();
      for (TopicPartition name : MirrorStore.partitions(List.of(topic))) {
        ProbedPartition copy = probe.get(name);
        MirroredPartition before = topic.partitions().get(name.partition());
        long start = starts.getOrDefault(name, 0L);
        long cut = Math.min(cuts.getOrDefault(name, 0L), commonEnd(source, name, copy));
        // The source may have deleted the records whose epochs would show where it took over.
        long bound =
            topic.reason().equals(Setup.REVERSING)
                ? before.endOffset()
                : endOfEqualRecords(source, name, start, Math.min(cut, copy.highWatermark()));
        cut = Math.min(cut, bound);
        // The markers of open transactions may be among the records that the source has deleted.
        boolean mayLackMarkers = start > cut || HaltException.isMissedMarker(topic.reason());
        cut = mayLackMarkers ? Math.min(cut, copy.lastStableOffset()) : cut;
        cuts.put(name, cut);
        MirroredPartition planned = plan(name, before, copy, cut, start, warnings);
        partitions.add(mayLackMarkers ? resetIfEmpty(name, planned) : planned);
      }
      records.add(
          Truncations.leadingTo(
              MirrorState.MIRRORING,
              topic.toBuilder()
                  .completeMs(operation.services.clock().wallMs())
                  .settledMs(-1)
                  .build(),
              partitions));
    }
    requireNoMembers(
        topics.stream().filter(each -> each.reason().equals(Setup.REVERSING)).toList());
    // The groups here may have processed records whose output is cut off.
    for (Brokers cluster : List.of(operation.source(), operation.services.local())) {
      GroupOffsets.read(cluster, operation.mirror(), topics)
          .complete()
          .within(cuts)
          .rewind(operation.services);
    }
    operation.store().write(records);
    operation.warnings.addAll(warnings);
  }

  /// A group with members takes no offsets from the source, and admits more members unasked. If its
  /// own offsets are higher, they count as progress, and the group at the source skips records.
  private void requireNoMembers(List<MirroredTopicRecord> topics)
      throws IOException, InterruptedException {
    List<String> active =
        GroupOffsets.read(operation.services.local(), operation.mirror(), topics).active();
    if (!active.isEmpty()) {
      throw new IOException(
          "group '%s' has members here. Stop them, or wait until their sessions have expired, and run this again"
              .formatted(active.getFirst()));
    }
  }

  private MirroredPartition plan(
      TopicPartition name,
      MirroredPartition before,
      ProbedPartition copy,
      long cut,
      long sourceStart,
      List<String> warnings)
      throws Refusal {
    var after =
        before.toBuilder().endOffset(cut).startOffset(Math.min(before.startOffset(), sourceStart));
    if (cut < copy.endOffset()) {
      describeLoss(name, copy, cut, warnings);
      after
          .truncateTo(cut)
          .lostFrom(cut)
          .nextOffset(Math.max(before.nextOffset(), copy.endOffset()));
    }
    // On any replica, the truncated records may have replaced earlier ones.
    if ((cut < copy.endOffset() && operation.services.isCompacted(name.topic()))
        || copy.mayLackTombstones()) {
      warnings.add(
          name + " is compacted, and may differ from the source in any key. It is copied again");
      after.truncateTo(0).startOffset(sourceStart);
    }
    return after.build();
  }

  /// A transaction stays open when retention deletes its records, and no cut of the remaining
  /// records ends it. A reset of the log does.
  private MirroredPartition resetIfEmpty(TopicPartition name, MirroredPartition planned)
      throws IOException, InterruptedException {
    long cut = planned.endOffset();
    return cut > 0 && cut <= new LogQueries(operation.services.local()).start(name)
        ? planned.toBuilder()
            .truncateTo(0)
            .startOffset(Math.max(planned.startOffset(), cut))
            .build()
        : planned;
  }

  /// A leader can set aside only the records on its disk.
  private void describeLoss(
      TopicPartition name, ProbedPartition copy, long cut, List<String> warnings) throws Refusal {
    if (cut < copy.storedEnd()) {
      String range = "%d to %d of %s".formatted(cut, copy.storedEnd() - 1, name);
      if (!operation.request.truncates()) {
        throw new Refusal(
            "offsets %s are only in the object store, and cannot be set aside. Save them with 'millrace consume', and run this again with --truncate",
            range);
      }
      warnings.add("Offsets " + range + " were only in the object store, and are dropped");
    }
    long kept = Math.max(cut, copy.storedEnd());
    if (kept < copy.endOffset()) {
      warnings.add(
          "Offsets %d to %d of %s are set aside. 'millrace cluster status' shows the file"
              .formatted(kept, copy.endOffset() - 1, name));
    }
  }

  /// The offset up to which both logs have the same leader epochs (KIP-279).
  private long commonEnd(LogQueries source, TopicPartition name, ProbedPartition copy)
      throws IOException, InterruptedException {
    long end = copy.endOffset();
    for (int epoch = copy.lastEpoch(); ; ) {
      EpochEndOffset there = source.endOfEpoch(name, epoch);
      if (there.endOffset() < 0) {
        return end;
      }
      end = Math.min(end, there.endOffset());
      if (there.leaderEpoch() >= epoch) {
        return end;
      }
      EpochEndOffset here =
          new LogQueries(operation.services.local()).endOfEpoch(name, there.leaderEpoch());
      end = here.endOffset() < 0 ? end : Math.min(end, here.endOffset());
      epoch = here.leaderEpoch();
    }
  }

  /// Steps back from `end` until the last record is the same in both logs. Equal epochs do not
  /// prove that if the source was restored from a copy of its disks.
  private long endOfEqualRecords(LogQueries source, TopicPartition name, long sourceStart, long end)
      throws IOException, InterruptedException {
    LogQueries local = new LogQueries(operation.services.local());
    long floor = Math.max(sourceStart, local.start(name));
    long cut = end;
    for (long step = 1, from = cut - 1; from >= floor && from < cut; ) {
      var found = BatchComparison.of(source.read(name, from), local.read(name, from), from, cut);
      if (found.differing() >= 0) {
        step = found.differing() == from ? 2 * step : 1;
        cut = found.differing();
        from = Math.max(floor, cut - step);
      } else if (found.end() > from) {
        from = found.end();
      } else {
        throw new IOException(
            "one cluster delivers no records of %s from offset %d".formatted(name, from));
      }
    }
    return cut;
  }
}
