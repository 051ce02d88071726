package io.millrace.tables.work;

import io.millrace.host.Deadline;
import io.millrace.metadata.record.TableRecord;
import io.millrace.metadata.record.TableRecord.TableGap;
import io.millrace.metadata.table.Position;
import io.millrace.protocol.Uuid;
import io.millrace.replication.LedPartition;
import io.millrace.schema.SchemaId;
import io.millrace.storage.log.PartitionLog;
import io.millrace.tables.source.CommittedBatches;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// What a broker remembers of one topic between rounds. None of it decides what a table gets.
public final class Progress {
  /// When a partition was last read to its end, and where that was. No batch need end there.
  private record CaughtUp(Uuid tableId, int leaderEpoch, long offset, long nanos) {}

  /// A look for the records of a gap. They can return only with a restore, a restart or an
  /// election, which all begin a leader epoch, or when the store begins to serve their offsets.
  record Search(Uuid tableId, int leaderEpoch, TableGap gap, boolean isLocal) {}

  private final Map<Integer, CaughtUp> caughtUp = new ConcurrentHashMap<>();
  private final Map<Integer, List<Search>> searched = new ConcurrentHashMap<>();
  private final long createdNanos;

  /// The partition with which the next round begins, so that a backlog starves none.
  int nextPartition;

  /// How long the schemas are waited for that a mirror has not copied yet.
  final Map<SchemaId, Deadline> awaited = new HashMap<>();

  volatile String problem = "";

  Progress(long nowNanos) {
    this.createdNanos = nowNanos;
  }

  public String problem() {
    return problem;
  }

  void noteCaughtUp(TableRecord table, LedPartition partition, long offset, long nanos) {
    caughtUp.put(
        partition.name().partition(),
        new CaughtUp(table.id(), partition.leaderEpoch(), offset, nanos));
  }

  /// The offset from which a partition may have something new.
  long nextOffset(TableRecord table, LedPartition partition, Position position) {
    PartitionLog log = partition.log();
    CaughtUp last = caughtUp.get(partition.name().partition());
    boolean isCurrent =
        last != null
            && last.tableId.equals(table.id())
            && last.leaderEpoch == partition.leaderEpoch();
    return Math.max(
        Math.max(CommittedBatches.resumeOffset(log, position), log.firstOffset()),
        last != null && isCurrent ? last.offset : 0);
  }

  /// The searches that a partition's gaps call for now, done or not.
  static List<Search> searches(TableRecord table, LedPartition partition, Position position) {
    PartitionLog log = partition.log();
    return position.gaps().all().stream()
        .filter(gap -> gap.endOffset() > log.firstOffset())
        .filter(gap -> gap.endOffset() <= partition.lastStableOffset())
        .map(
            gap ->
                new Search(
                    table.id(),
                    partition.leaderEpoch(),
                    gap,
                    gap.endOffset() > log.logStartOffset()))
        .toList();
  }

  boolean isDone(LedPartition partition, Search search) {
    return searched.getOrDefault(partition.name().partition(), List.of()).contains(search);
  }

  void noteDone(LedPartition partition, List<Search> searches) {
    searched.put(partition.name().partition(), searches);
  }

  /// The stable offsets of a partition that the table lacks. A gap counts as one until it has been
  /// searched, because it may be millions of offsets wide and still be empty.
  public long lag(TableRecord table, LedPartition partition, Position position) {
    long from = nextOffset(table, partition, position);
    long end = partition.lastStableOffset();
    long gaps =
        searches(table, partition, position).stream()
            .filter(each -> !isDone(partition, each))
            .count();
    return gaps + (from >= end ? 0 : end - from - partition.log().reservedBetween(from, end));
  }

  /// The time since the table had all of a partition, as far as this broker knows.
  public long lagMs(int partition, long nowNanos) {
    CaughtUp last = caughtUp.get(partition);
    return (nowNanos - (last == null ? createdNanos : last.nanos)) / 1_000_000;
  }
}
