package io.millrace.broker.metrics;

import io.millrace.coordinator.Answer;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.CoordinatorException;
import io.millrace.coordinator.group.GroupCommand;
import io.millrace.coordinator.group.GroupCounts;
import io.millrace.coordinator.group.GroupMachine;
import io.millrace.coordinator.group.GroupStatus;
import io.millrace.host.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Scans the groups of this broker once, a few at a time, and builds the rows of those that fit
/// into a series limit.
///
/// The sums of all groups take priority over any per-partition series, and groups with members over
/// empty ones.
final class GroupSurvey {
  private static final Logger LOG = LoggerFactory.getLogger(GroupSurvey.class);

  /// How long a survey waits for uncommitted state, for all groups together. It must not show state
  /// that a leader change could lose.
  private static final Duration COMMIT_LIMIT = Duration.ofSeconds(2);

  /// Groups with up to this many offsets share a lookup.
  private static final int SMALL_GROUP = 2_000;

  private final Coordinator<GroupMachine> groups;
  private final Backlogs backlogs;
  private final Clock clock;
  private final int seriesOfPartition;
  private long patienceNanos = COMMIT_LIMIT.toNanos();
  private long summaryRoom;
  private long detailRoom;

  /// The series of the rows so far, without those for causes.
  private long shown;

  private boolean isWhole = true;

  /// @param rows by the ids of their groups
  record Result(GroupCounts counts, NavigableMap<String, GroupRow> rows, long leftOut) {
    static final Result NONE = new Result(GroupCounts.NONE, Collections.emptyNavigableMap(), 0);
  }

  /// @param seriesOfPartition how many series an offset has
  GroupSurvey(
      Coordinator<GroupMachine> groups, Backlogs backlogs, Clock clock, int seriesOfPartition) {
    this.groups = groups;
    this.backlogs = backlogs;
    this.clock = clock;
    this.seriesOfPartition = seriesOfPartition;
  }

  /// The counts of the loaded partitions.
  GroupCounts count() throws InterruptedException {
    GroupCounts all = GroupCounts.NONE;
    for (int partition : groups.partitions()) {
      all = all.plus(ask(partition, new GroupCommand.Count()).orElse(GroupCounts.NONE));
    }
    return all;
  }

  /// The maximum number of series for groups with these counts.
  long series(GroupCounts counts) {
    return summarySeries(counts) + counts.groups() + seriesOfPartition * counts.offsets();
  }

  private static long summarySeries(GroupCounts counts) {
    return counts.groups() + counts.causes() + GroupRow.SERIES_PER_TOPIC * counts.topics();
  }

  Result run(long maxSeries, Map<String, GroupRow> before) throws InterruptedException {
    GroupCounts counts = count();
    // The slack is for groups that have grown since they were counted.
    detailRoom =
        Math.max(
            0, maxSeries - summarySeries(counts) - Math.max(0, maxSeries - series(counts)) / 2);
    summaryRoom = maxSeries - detailRoom;
    NavigableMap<String, GroupRow> rows = new TreeMap<>();
    for (boolean withMembers : new boolean[] {true, false}) {
      for (int partition : groups.partitions()) {
        List<GroupStatus> some = next(partition, "", withMembers);
        while (!some.isEmpty()) {
          add(some, before, rows);
          some = next(partition, some.getLast().id() + "\0", withMembers);
        }
      }
    }
    return new Result(
        counts, rows, isWhole ? 0 : Math.max(1, series(counts) - counts.groups() - shown));
  }

  private List<GroupStatus> next(int partition, String from, boolean withMembers)
      throws InterruptedException {
    return summaryRoom == 0 && !isWhole
        ? List.of()
        : ask(partition, new GroupCommand.GetNextStatuses(from, withMembers)).orElse(List.of());
  }

  private void add(List<GroupStatus> some, Map<String, GroupRow> before, Map<String, GroupRow> rows)
      throws InterruptedException {
    record Chosen(GroupStatus group, boolean isDetailed) {}
    List<Chosen> chosen = new ArrayList<>();
    Set<Backlogs.Position> positions = new LinkedHashSet<>();
    for (GroupStatus group : some) {
      long summary = GroupRow.summarySeries(group);
      long detail = (long) seriesOfPartition * group.offsetCount();
      boolean isDetailed = summary <= summaryRoom && detail < detailRoom;
      isWhole &= isDetailed;
      if (summary <= summaryRoom) {
        summaryRoom -= summary;
        detailRoom -= isDetailed ? detail + 1 : 0;
        shown += summary + (isDetailed ? detail : 0);
        chosen.add(new Chosen(group, isDetailed));
        if (group.offsetCount() <= SMALL_GROUP) {
          group
              .offsets()
              .forEach(
                  topic ->
                      topic
                          .partitions()
                          .forEach(
                              each ->
                                  positions.add(
                                      GroupRow.position(topic.name(), each, isDetailed))));
        }
      }
    }
    Map<Backlogs.Position, Backlog> found = backlogs.of(positions);
    for (Chosen each : chosen) {
      GroupRow.LookUp lookUp = each.group.offsetCount() <= SMALL_GROUP ? _ -> found : backlogs::of;
      rows.put(
          each.group.id(),
          new GroupRow(each.group, each.isDetailed, before.get(each.group.id()), lookUp, clock));
    }
  }

  private <A> Optional<A> ask(int partition, GroupCommand<A> command) throws InterruptedException {
    try {
      Answer<A> answer = groups.submitTo(partition, command);
      long begin = clock.nanos();
      try {
        return Optional.of(answer.await(Duration.ofNanos(Math.max(0, patienceNanos))));
      } finally {
        patienceNanos -= clock.nanos() - begin;
      }
    } catch (CoordinatorException e) {
      LOG.debug("Not all groups have metrics: {}", e.error());
      return Optional.empty();
    }
  }
}
