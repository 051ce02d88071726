package io.millrace.storage.repair;

import io.millrace.storage.compaction.CompactedSegment;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.segment.AbortedTransaction;
import io.millrace.storage.segment.EndMarker;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Writes the markers again that were among the lost offsets of a segment. Without its marker, a
/// transaction would share the outcome of the producer's next one.
final class LostMarkers {

  private final PartitionLog log;
  private final List<AbortedTransaction> aborted;

  /// The commit markers that have no offset yet.
  private final List<LostCommits.Commit> commits;

  /// @param aborted the entries of the segment's transaction index
  LostMarkers(
      PartitionLog log, List<AbortedTransaction> aborted, List<LostCommits.Commit> commits) {
    this.log = log;
    this.aborted = List.copyOf(aborted);
    this.commits = new ArrayList<>(commits);
  }

  static LostMarkers none(PartitionLog log) {
    return new LostMarkers(log, List.of(), List.of());
  }

  /// Whether a marker belongs among these offsets.
  boolean hasAnyIn(List<OffsetRange> lost) {
    return !commits.isEmpty()
        || aborted.stream()
            .mapToLong(AbortedTransaction::lastOffset)
            .anyMatch(
                offset ->
                    lost.stream().anyMatch(range -> range.from() <= offset && offset < range.to()));
  }

  void write(CompactedSegment target, OffsetRange lost) throws IOException {
    long from = Math.max(lost.from(), target.nextOffset());
    SortedMap<Long, EndMarker> markers = new TreeMap<>();
    for (AbortedTransaction each : aborted) {
      if (each.lastOffset() >= from && each.lastOffset() < lost.to()) {
        markers.put(each.lastOffset(), abortOf(each.producerId()));
      }
    }
    // A commit has to precede a lost abort of its producer, so those come first.
    List<LostCommits.Commit> due =
        commits.stream()
            .filter(each -> each.after() < from && each.before() >= lost.to())
            .sorted(Comparator.comparingLong(this::boundOf))
            .toList();
    long offset = from;
    for (LostCommits.Commit each : due) {
      while (markers.containsKey(offset)) {
        offset++;
      }
      if (offset < lost.to()) {
        markers.put(offset, each.marker());
        commits.remove(each);
      }
    }
    for (Map.Entry<Long, EndMarker> each : markers.entrySet()) {
      target.replace(each.getValue().toReplacement(each.getKey(), log.epochAt(each.getKey())));
    }
  }

  private long boundOf(LostCommits.Commit commit) {
    return aborted.stream()
        .filter(each -> each.producerId() == commit.marker().producerId())
        .mapToLong(AbortedTransaction::firstOffset)
        .filter(first -> first > commit.after())
        .reduce(commit.before(), Math::min);
  }

  /// The index lacks the epochs. The present ones fence no less than the old ones.
  private EndMarker abortOf(long producerId) {
    return log.activeProducers().stream()
        .filter(each -> each.producerId() == producerId)
        .map(each -> new EndMarker(producerId, each.epoch(), each.coordinatorEpoch(), false))
        .findAny()
        .orElseGet(() -> new EndMarker(producerId, (short) 0, 0, false));
  }
}
