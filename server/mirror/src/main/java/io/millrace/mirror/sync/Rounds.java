package io.millrace.mirror.sync;

import io.millrace.metadata.mirror.MirrorState;
import io.millrace.metadata.record.MirrorProgressRecord;
import io.millrace.metadata.record.MirrorRecord;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.mirror.remote.GroupQueries;
import io.millrace.mirror.remote.LogQueries;
import io.millrace.mirror.remote.Source;
import io.millrace.mirror.state.MirrorServices;
import io.millrace.mirror.state.MirrorStore;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ProbeMirrorResponse.ProbedPartition;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Copies the offsets of groups, and records the mirror's progress.
///
/// A round reads the offsets, *then* the [SettledTime], *then* the ends of the source's logs. It
/// takes effect when the last stable offsets here have passed those ends. So no offset is beyond
/// the copy, and none stands for output that the copy lacks.
final class Rounds {
  /// Without transactions, the progress only gives a new leader its lag.
  private static final long PROGRESS_INTERVAL_MS = 30_000;

  private static final long STUCK_MS = 60_000;

  private final MirrorServices services;
  private final String name;
  private OffsetTrends trends = new OffsetTrends();
  private boolean wasReadOnly;
  private @Nullable Round pending;
  private volatile long appliedMs = -1;

  private record Round(
      long metadataOffset,
      long startedMs,
      GroupOffsets offsets,
      long settledMs,
      SortedMap<TopicPartition, Long> ends) {}

  Rounds(MirrorServices services, String name) {
    this.services = services;
    this.name = name;
  }

  /// The age of the last offsets that were copied; -1 before the first.
  long ageMs() {
    return appliedMs < 0 ? -1 : Math.max(0, services.clock().wallMs() - appliedMs);
  }

  /// Finishes the pending round if it can, exchanges offsets, and begins the next round.
  void advance() throws IOException, InterruptedException {
    MirrorRecord mirror = services.store().mirror(name);
    // What groups did while they were independent must not reach the source.
    if (mirroring().isEmpty() || mirror.isReadOnly() != wasReadOnly) {
      trends = new OffsetTrends();
      wasReadOnly = mirror.isReadOnly();
    }
    if (mirroring().isEmpty()) {
      return;
    }
    Round round = pending;
    boolean isReached = false;
    try {
      isReached = round != null && tryFinish(round);
    } finally {
      // Resets, and the way back to the source, do not wait for the copy.
      exchange(mirror, isReached ? round : null);
    }
  }

  private void exchange(MirrorRecord mirror, @Nullable Round reached)
      throws IOException, InterruptedException {
    Source source = services.sources().of(name);
    long startedMs = services.clock().wallMs();
    // Read after the progress is recorded: a failover that began before cuts at the earlier one.
    List<MirroredTopicRecord> topics = mirroring();
    GroupOffsets offsets = GroupOffsets.read(source, mirror, topics);
    try {
      commit(mirror, offsets, GroupOffsets.read(services.local(), mirror, topics), reached);
    } finally {
      if (pending == null) {
        pending = begin(mirror, offsets, startedMs);
      }
    }
  }

  private List<MirroredTopicRecord> mirroring() {
    return services.store().topics(name, MirrorState.MIRRORING::equals);
  }

  private Round begin(MirrorRecord mirror, GroupOffsets offsets, long startedMs)
      throws IOException, InterruptedException {
    Source source = services.sources().of(name);
    long settledMs = new SettledTime(source, services.clock()).await();
    // Those transactions may have written to partitions that are new.
    new TopicSync(services, mirror, source).run(false);
    long metadataOffset = services.image().offset();
    return new Round(
        metadataOffset,
        startedMs,
        offsets,
        settledMs,
        new LogQueries(source).ends(MirrorStore.partitions(mirroring())));
  }

  private boolean tryFinish(Round round) throws IOException, InterruptedException {
    List<MirroredTopicRecord> covered =
        mirroring().stream().filter(each -> each.sinceOffset() <= round.metadataOffset).toList();
    long ageMs = services.clock().wallMs() - round.startedMs;
    if (!new HashSet<>(MirrorStore.partitions(covered)).containsAll(round.ends.keySet())) {
      pending = null; // A topic has changed its state.
      return false;
    }
    Probe probe = Probe.of(services, name);
    for (Map.Entry<TopicPartition, Long> end : round.ends.entrySet()) {
      ProbedPartition copy = probe.get(end.getKey());
      if (copy.lastStableOffset() < end.getValue()) {
        // After a truncation at the source, the end of this round may never be reached.
        if (copy.endOffset() < end.getValue()
            && new LogQueries(services.sources().of(name)).end(end.getKey()) < end.getValue()) {
          pending = null;
        }
        if (ageMs > STUCK_MS) {
          throw new IOException(
              "%s is stable up to offset %d, and they wait for %d"
                  .formatted(end.getKey(), copy.lastStableOffset(), end.getValue()));
        }
        return false;
      }
    }
    pending = null;
    record(round, probe);

    return true;
  }

  private void record(Round round, Probe probe) throws IOException, InterruptedException {
    MirrorProgressRecord last = services.image().mirrors().progressOf(name);
    boolean hasTransactions =
        round.settledMs >= 0
            && probe.partitions().values().stream().anyMatch(ProbedPartition::hasTransactions);
    if (hasTransactions
        || Math.abs(round.startedMs - last.completeMs()) > PROGRESS_INTERVAL_MS
        || mirroring().stream().anyMatch(each -> each.sinceOffset() > last.metadataOffset())) {
      services
          .store()
          .write(
              List.of(
                  last.toBuilder()
                      .metadataOffset(round.metadataOffset)
                      .completeMs(round.startedMs)
                      .settledMs(Math.max(round.settledMs, last.settledMs()))
                      .build()));
    }
  }

  private void commit(
      MirrorRecord mirror, GroupOffsets source, GroupOffsets local, @Nullable Round reached)
      throws IOException, InterruptedException {
    new GroupQueries(services.sources().of(name)).requireAllCoordinators();
    new GroupQueries(services.local()).requireAllCoordinators();
    OffsetTrends.Changes changes =
        trends.next(
            source,
            local,
            reached == null ? new GroupOffsets() : reached.offsets.within(reached.ends));
    try {
      changes.local().commit(services.local(), services.host().tasks());
      if (reached != null) {
        appliedMs = reached.startedMs;
      }
    } finally {
      if (!mirror.isReadOnly()) {
        changes.source().commit(services.sources().of(name), services.host().tasks());
      }
    }
    source.complete();
    local.complete();
  }
}
