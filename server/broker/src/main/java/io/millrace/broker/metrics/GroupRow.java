package io.millrace.broker.metrics;

import io.millrace.coordinator.group.GroupStatus;
import io.millrace.coordinator.group.context.Rebalances;
import io.millrace.coordinator.lag.Dropout;
import io.millrace.coordinator.lag.LagFacts;
import io.millrace.coordinator.lag.LagVerdict;
import io.millrace.coordinator.lag.PartitionLag;
import io.millrace.coordinator.lag.Speed;
import io.millrace.host.Clock;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.OffsetFetchResponse.OffsetFetchResponsePartitions;
import io.millrace.protocol.message.OffsetFetchResponse.OffsetFetchResponseTopics;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A snapshot of the metrics of one group. It takes less heap than the group does.
final class GroupRow {
  /// The number of series per partition, and per topic.
  static final int SERIES_PER_PARTITION = 3;

  static final int SERIES_PER_TOPIC = 2;

  /// Stands for a lag that the partition leader has not reported.
  static final long UNKNOWN = -1;

  /// How many committed offsets have their backlog looked up in one call.
  private static final int LOOK_UPS = 2_000;

  /// The offsets of the group in a topic.
  ///
  /// @param lag [#UNKNOWN] if no partition's lag is known
  /// @param cells empty if only the sums are shown
  record TopicRow(String name, long committed, long lag, Cells cells) {}

  /// The values of the partitions of a topic.
  static final class Cells {
    private static final Cells NONE = new Cells(0);
    private static final int WORDS = 4;

    private final long[] words;

    private Cells(int count) {
      words = new long[count * WORDS];
    }

    private void set(int index, int partition, long committed, @Nullable PartitionLag waiting) {
      words[index * WORDS] = partition;
      words[index * WORDS + 1] = committed;
      words[index * WORDS + 2] = waiting == null ? UNKNOWN : waiting.records();
      words[index * WORDS + 3] =
          Double.doubleToLongBits(waiting == null ? UNKNOWN : waiting.seconds().orElse(UNKNOWN));
    }

    int size() {
      return words.length / WORDS;
    }

    long partition(int index) {
      return words[index * WORDS];
    }

    long committed(int index) {
      return words[index * WORDS + 1];
    }

    long lag(int index) {
      return words[index * WORDS + 2];
    }

    /// Negative if it is not known.
    double seconds(int index) {
      return Double.longBitsToDouble(words[index * WORDS + 3]);
    }
  }

  /// The summed end offsets and committed offsets of the group, from which rates are computed.
  ///
  /// @param partitions a hash of the partitions in the sums
  private record Progress(long partitions, long end, long committed) {}

  final String id;
  final int members;
  final Map<Rebalances.Cause, Long> rebalances;
  final List<TopicRow> topics;
  private LagVerdict.Cause cause = LagVerdict.Cause.NOT_KNOWN_YET;
  private @Nullable LookBack<Progress> progress;

  /// Looks up the backlog of each partition from a given offset.
  interface LookUp {
    Map<Backlogs.Position, Backlog> of(Collection<Backlogs.Position> positions)
        throws InterruptedException;
  }

  /// @param isDetailed whether individual partitions and the cause of the lag are shown
  /// @param before the row of the group at an earlier moment
  GroupRow(
      GroupStatus group,
      boolean isDetailed,
      @Nullable GroupRow before,
      LookUp backlogs,
      Clock clock)
      throws InterruptedException {
    this.id = group.id();
    this.members = group.members();
    this.rebalances = group.history().counts();
    Map<TopicPartition, PartitionLag> waiting = new HashMap<>();
    List<TopicRow> rows = new ArrayList<>();
    for (OffsetFetchResponseTopics topic : group.offsets()) {
      rows.add(row(topic, isDetailed, waiting, backlogs, clock));
    }
    this.topics = List.copyOf(rows);
    if (isDetailed) {
      explain(
          group,
          waiting,
          before == null || before.progress == null ? new LookBack<>() : before.progress,
          clock);
    }
  }

  /// The maximum number of series of a group, excluding per-partition series.
  static long summarySeries(GroupStatus group) {
    return 1L + group.history().counts().size() + (long) SERIES_PER_TOPIC * group.offsets().size();
  }

  /// The position to look up for an offset. Without per-partition detail only the log end offset is
  /// needed, which takes no disk read.
  static Backlogs.Position position(
      String topic, OffsetFetchResponsePartitions offset, boolean isDetailed) {
    return new Backlogs.Position(
        new TopicPartition(topic, offset.partitionIndex()),
        isDetailed ? offset.committedOffset() : Long.MAX_VALUE);
  }

  private static TopicRow row(
      OffsetFetchResponseTopics topic,
      boolean isDetailed,
      Map<TopicPartition, PartitionLag> all,
      LookUp backlogs,
      Clock clock)
      throws InterruptedException {
    List<OffsetFetchResponsePartitions> offsets = topic.partitions();
    Cells cells = isDetailed ? new Cells(offsets.size()) : Cells.NONE;
    long committed = 0;
    long lag = UNKNOWN;
    for (int from = 0; from < offsets.size(); from += LOOK_UPS) {
      List<OffsetFetchResponsePartitions> some =
          List.copyOf(offsets.subList(from, Math.min(offsets.size(), from + LOOK_UPS)));
      List<Backlogs.Position> positions =
          some.stream().map(each -> position(topic.name(), each, isDetailed)).toList();
      Map<Backlogs.Position, Backlog> found = backlogs.of(positions);
      for (int i = 0; i < some.size(); i++) {
        long offset = some.get(i).committedOffset();
        Backlog backlog = found.get(positions.get(i));
        PartitionLag waiting = backlog == null ? null : backlog.from(offset, clock);
        committed += offset;
        lag = waiting == null ? lag : Math.max(0, lag) + waiting.records();
        if (isDetailed) {
          cells.set(from + i, some.get(i).partitionIndex(), offset, waiting);
        }
        if (isDetailed && waiting != null) {
          all.put(positions.get(i).partition(), waiting);
        }
      }
    }
    return new TopicRow(topic.name(), committed, lag, cells);
  }

  private void explain(
      GroupStatus group,
      Map<TopicPartition, PartitionLag> waiting,
      LookBack<Progress> earlier,
      Clock clock) {
    Progress now =
        new Progress(
            waiting.keySet().stream().mapToLong(TopicPartition::hashCode).sum(),
            waiting.values().stream().mapToLong(PartitionLag::end).sum(),
            waiting.values().stream().mapToLong(PartitionLag::committed).sum());
    progress = earlier;
    Optional<Speed> speed =
        earlier
            .look(clock.nanos(), now)
            .filter(then -> then.value().partitions == now.partitions)
            .map(
                then ->
                    new Speed(
                        Math.max(0, now.end - then.value().end) / then.seconds(),
                        Math.max(0, now.committed - then.value().committed) / then.seconds()));
    List<Dropout> dropouts =
        group.history().departures().stream()
            .map(
                gone ->
                    new Dropout(gone.clientId() + gone.clientHost(), gone.cause(), gone.timeMs()))
            .toList();
    cause =
        LagVerdict.of(
                new LagFacts(
                    id,
                    group.state(),
                    members,
                    group.isReadFromOutside(),
                    dropouts,
                    waiting,
                    speed,
                    clock.wallMs()))
            .cause();
  }

  /// Why the group lags; empty if it keeps up, or if that is not known.
  Optional<LagVerdict.Cause> cause() {
    return Optional.of(cause)
        .filter(it -> it != LagVerdict.Cause.NONE && it != LagVerdict.Cause.NOT_KNOWN_YET);
  }
}
