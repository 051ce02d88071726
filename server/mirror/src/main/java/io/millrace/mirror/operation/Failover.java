package io.millrace.mirror.operation;

import io.millrace.metadata.mirror.MirrorState;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.metadata.record.MirroredTopicRecord.MirroredPartition;
import io.millrace.mirror.copy.Takeover;
import io.millrace.mirror.copy.TransactionCut;
import io.millrace.mirror.state.MirrorStore;
import io.millrace.mirror.state.Refusal;
import io.millrace.mirror.state.TopicChange;
import io.millrace.mirror.sync.Probe;
import io.millrace.mirror.sync.Truncations;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ProbeMirrorResponse.ProbedPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/// `failover`: makes mirrored topics this cluster's own without asking the source.
///
/// It stops the copying, decides where each log ends, and records that. The leaders do the rest
/// ([Takeover]).
record Failover(Operation operation) {
  /// The source is assumed to have assigned fewer offsets than this since it was last seen.
  private static final long SKIPPED_OFFSETS = 1_000_000_000;

  /// To cut off more than this for the sake of whole transactions takes the operator's word.
  private static final long MAX_CUT_MS = 60_000;

  private static final long USUAL_OFFSET_DELAY_MS = 5_000;

  void run() throws IOException, InterruptedException {
    long coveredOffset =
        operation.services.image().mirrors().progressOf(operation.name).metadataOffset();
    for (MirroredTopicRecord topic :
        operation.topics(
            state -> state == MirrorState.MIRRORING || state == MirrorState.TRUNCATING)) {
      if (topic.sinceOffset() > coveredOffset || MirrorState.TRUNCATING.isOf(topic)) {
        operation.warnings.add(
            "Topic '%s' may not have caught up since it was added or resumed, whatever its age says"
                .formatted(topic.name()));
      }
    }
    warnOfOldOffsets();
    Truncations truncations = new Truncations(operation.services, operation.name);
    operation.insist(
        () -> {
          operation.setStopped(true);
          truncations.finish(operation.topics(MirrorState.TRUNCATING::equals), true);
          operation
              .store()
              .move(
                  operation.topics(state -> !state.isOwn() && state != MirrorState.FAILING_OVER),
                  MirrorState.FAILING_OVER);
          decide(operation.topics(MirrorState.FAILING_OVER::equals));
        });
    operation.insist(
        () -> truncations.finish(operation.topics(MirrorState.TRUNCATING::equals), true));
  }

  private void warnOfOldOffsets() throws IOException, InterruptedException {
    Probe probe = Probe.of(operation.services, operation.name);
    long ageMs = probe.ofSteward().groupsAgeMs();
    long newestMs =
        probe.partitions().values().stream().mapToLong(ProbedPartition::lagMs).min().orElse(ageMs);
    if (ageMs - newestMs > USUAL_OFFSET_DELAY_MS
        && !operation.topics(MirrorState::isCopying).isEmpty()) {
      operation.warnings.add(
          "The offsets of groups are %d s older than the records, because of an open transaction or a slow partition. Groups will repeat that much, also with exactly-once"
              .formatted((ageMs - newestMs) / 1000));
    }
  }

  private void decide(List<MirroredTopicRecord> topics) throws IOException, InterruptedException {
    if (topics.isEmpty()) {
      operation.lines.add("No topic is left to fail over.");
      return;
    }
    long settledMs =
        operation.request.keepsAll()
            ? -1
            : topics.stream().mapToLong(MirroredTopicRecord::settledMs).max().orElse(-1);
    long completeMs =
        topics.stream().mapToLong(MirroredTopicRecord::completeMs).max().orElseThrow();
    Probe probe = cuts(MirrorStore.partitions(topics), settledMs);
    List<MirroredTopicRecord> records = new ArrayList<>();
    List<String> lines = new ArrayList<>();
    for (MirroredTopicRecord topic : topics) {
      List<MirroredPartition> partitions = new ArrayList<>();
      boolean hasTransactions = false;
      for (TopicPartition name : MirrorStore.partitions(List.of(topic))) {
        ProbedPartition copy = probe.get(name);
        checkLoss(name, copy, completeMs);
        partitions.add(cut(topic.partitions().get(name.partition()), copy));
        lines.add(describe(name, copy, partitions.getLast()));
        hasTransactions |= copy.hasTransactions();
      }
      if (hasTransactions && (settledMs < 0 || topic.settledMs() < settledMs)) {
        operation.warnings.add(
            "The last transactions of topic '%s' may be committed in some partitions, and aborted or missing in others. The brokers log each one that they abort"
                .formatted(topic.name()));
      }
      if (topic.completeMs() < completeMs) {
        operation.warnings.add(
            "Topic '%s' is older than others. Groups may have passed records whose output it lacks"
                .formatted(topic.name()));
      }
      records.add(Truncations.leadingTo(MirrorState.FAILED_OVER, topic, partitions));
    }
    // Before the write, which may succeed without an answer.
    operation.lines.clear();
    operation.lines.addAll(lines);
    operation.store().write(records);
    operation.lines.add("Failed over " + Operation.count(topics) + ".");
  }

  /// Goes back in time until the cuts split no transaction ([TransactionCut]).
  private Probe cuts(List<TopicPartition> partitions, long settledMs)
      throws IOException, InterruptedException {
    for (long timeMs = settledMs; ; ) {
      Probe probe = Probe.withCuts(operation.services, operation.name, timeMs);
      long wholeMs = timeMs;
      for (TopicPartition name : partitions) {
        try {
          wholeMs = Math.min(wholeMs, probe.get(name).wholeMs());
        } catch (IOException e) {
          throw timeMs < 0
              ? e
              : new IOException(
                  e.getMessage() + " With --keep-all, the leaders need not read their logs.", e);
        }
      }
      if (wholeMs == timeMs) {
        return probe;
      }
      timeMs = wholeMs;
    }
  }

  /// Clients choose the timestamps of records. So the loss is measured by the markers, and by how
  /// far the partition was ahead of the whole mirror.
  private void checkLoss(TopicPartition name, ProbedPartition copy, long completeMs)
      throws Refusal {
    long lossMs =
        Math.max(copy.cutMs(), operation.services.clock().wallMs() - copy.lagMs() - completeMs);
    if (copy.cut() < copy.endOffset() && !operation.request.truncates() && lossMs > MAX_CUT_MS) {
      throw new Refusal(
          "to keep transactions whole, %s would be set back by %d s or more, because another partition is behind. Run it again with --truncate to accept that, or with --keep-all; 'resume' continues mirroring",
          name, lossMs / 1000);
    }
  }

  private static MirroredPartition cut(MirroredPartition before, ProbedPartition copy) {
    boolean isCut = copy.cut() < copy.endOffset();
    // Each cluster that has had the partition since its last record may have skipped offsets too.
    int clusters =
        Math.max(
            1, (copy.leaderEpoch() - Math.max(0, copy.lastEpoch())) / TopicChange.EPOCH_DISTANCE);
    long seen =
        LongStream.of(copy.endOffset(), copy.sourceEnd(), before.startOffset(), before.nextOffset())
            .max()
            .orElseThrow();
    return before.toBuilder()
        .endOffset(copy.cut())
        .lostFrom(copy.cut())
        .truncateTo(isCut ? copy.cut() : -1)
        .nextOffset(seen + clusters * SKIPPED_OFFSETS)
        .commits(copy.commits())
        .build();
  }

  private static String describe(TopicPartition name, ProbedPartition copy, MirroredPartition cut) {
    StringBuilder line =
        new StringBuilder(
            "%s ends at offset %d, and continues at %d. It was last complete %d s ago."
                .formatted(name, copy.cut(), cut.nextOffset(), copy.lagMs() / 1000));
    if (copy.sourceEnd() > copy.endOffset()) {
      line.append(" The source had reached offset %d.".formatted(copy.sourceEnd()));
    }
    if (copy.cut() < copy.endOffset()) {
      line.append(
          " Offsets up to %d are set aside, to keep transactions whole. Those that were committed there are aborted, with their earlier records."
              .formatted(copy.endOffset() - 1));
    }
    if (copy.lastStableOffset() < Math.min(copy.cut(), copy.highWatermark())) {
      line.append(
          " Transactions that are open from offset %d on are aborted."
              .formatted(copy.lastStableOffset()));
    }
    return line.toString();
  }
}
