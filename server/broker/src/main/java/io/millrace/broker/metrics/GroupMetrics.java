package io.millrace.broker.metrics;

import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.group.GroupCounts;
import io.millrace.coordinator.group.GroupMachine;
import io.millrace.host.Clock;
import io.millrace.listeners.metrics.DetailedSource;
import io.millrace.listeners.metrics.Exposition;
import io.millrace.listeners.metrics.Labels;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/// The groups that this broker coordinates: their members, their lag, and its cause.
///
/// A page lists each metric for all groups before the next one, so the values have to be kept while
/// it is written. All pages share the latest [GroupSurvey] for that, and keep only their position
/// in it: a client that reads its page slowly holds no memory.
public final class GroupMetrics implements DetailedSource {
  private static final String OFFSET = "kafka_consumergroup_current_offset";
  private static final String LAG = "kafka_consumergroup_lag";
  private static final String SUM = " Sum over the partitions of a topic.";

  private final Coordinator<GroupMachine> groups;
  private final Backlogs backlogs;
  private final Clock clock;

  /// Held during a survey, but not while a page is written.
  private final ReentrantLock surveying = new ReentrantLock();

  private final AtomicLong surveysBegun = new AtomicLong();
  private volatile GroupSurvey.Result latest = GroupSurvey.Result.NONE;

  public GroupMetrics(Coordinator<GroupMachine> groups, Backlogs backlogs, Clock clock) {
    this.groups = groups;
    this.backlogs = backlogs;
    this.clock = clock;
  }

  private GroupSurvey survey(Exposition page) {
    return new GroupSurvey(
        groups, backlogs, clock, GroupRow.SERIES_PER_PARTITION + page.namesOf(LAG).size() - 1);
  }

  @Override
  public long countSeries(Exposition page) throws InterruptedException {
    GroupSurvey survey = survey(page);
    return survey.series(survey.count());
  }

  /// Runs a survey, unless one has begun and ended while this waited.
  private void refresh(Exposition page, long maxSeries) throws InterruptedException {
    long seen = surveysBegun.get();
    surveying.lockInterruptibly();
    try {
      if (surveysBegun.compareAndSet(seen, seen + 1)) {
        latest = survey(page).run(maxSeries, latest.rows());
      }
    } finally {
      surveying.unlock();
    }
  }

  @Override
  public long writeTo(Exposition page, long maxSeries) throws IOException, InterruptedException {
    refresh(page, maxSeries);
    writeTotals(page, latest.counts());
    page.gauge("kafka_consumergroup_members", "Members of a group.");
    forEachGroup((row, labels) -> page.sample(labels, row.members));
    writeOffsets(page);
    writeLags(page);
    page.gauge(
        "millrace_group_lag_cause", "1 for the reason why a group lags; missing if it keeps up.");
    forEachGroup(
        (row, labels) -> {
          if (row.cause().isPresent()) {
            page.sample(labels.and("cause", row.cause().get().label()), 1);
          }
        });
    page.counter(
        "millrace_group_rebalances_total",
        "Rebalances of a group by cause, since this broker became its coordinator.");
    forEachGroup(
        (row, labels) -> {
          for (var each : row.rebalances.entrySet()) {
            page.sample(labels.and("cause", each.getKey().label()), each.getValue());
          }
        });
    return latest.leftOut();
  }

  private static void writeTotals(Exposition page, GroupCounts counts) throws IOException {
    page.gauge("millrace_coordinator_groups", "Groups that this broker coordinates.");
    page.sample(counts.groups());
    page.gauge("millrace_coordinator_members", "Members of these groups.");
    page.sample(counts.members());
    page.gauge("millrace_coordinator_offsets", "Committed offsets of these groups.");
    page.sample(counts.offsets());
  }

  private void writeOffsets(Exposition page) throws IOException {
    String help = "Offset of the next record that a group reads.";
    page.gauge(OFFSET, help);
    forEachPartition((cells, i, labels) -> page.sample(labels, cells.committed(i)));
    page.gauge(OFFSET + "_sum", help + SUM);
    forEachTopic((topic, labels) -> page.sample(labels, topic.committed()));
  }

  private void writeLags(Exposition page) throws IOException {
    String help = "Lag of a group in records.";
    for (String name : page.namesOf(LAG)) {
      page.gauge(name, help);
      forEachPartition(
          (cells, i, labels) -> {
            if (cells.lag(i) != GroupRow.UNKNOWN) {
              page.sample(labels, cells.lag(i));
            }
          });
    }
    page.gauge(LAG + "_sum", help + SUM);
    forEachTopic(
        (topic, labels) -> {
          if (topic.lag() != GroupRow.UNKNOWN) {
            page.sample(labels, topic.lag());
          }
        });
    page.gauge(
        "millrace_group_lag_seconds",
        "Age of the next record that a group reads, 0 if it has read all.");
    forEachPartition(
        (cells, i, labels) -> {
          if (cells.seconds(i) >= 0) {
            page.sample(labels, cells.seconds(i));
          }
        });
  }

  private interface Writer<T> {
    void write(T row, Labels labels) throws IOException;
  }

  private interface CellWriter {
    void write(GroupRow.Cells cells, int index, Labels labels) throws IOException;
  }

  private void forEachGroup(Writer<GroupRow> writer) throws IOException {
    for (var next = latest.rows().firstEntry();
        next != null;
        next = latest.rows().higherEntry(next.getKey())) {
      writer.write(next.getValue(), Labels.of("consumergroup", next.getKey()));
    }
  }

  private void forEachTopic(Writer<GroupRow.TopicRow> writer) throws IOException {
    forEachGroup(
        (row, labels) -> {
          for (GroupRow.TopicRow topic : row.topics) {
            writer.write(topic, labels.and("topic", topic.name()));
          }
        });
  }

  private void forEachPartition(CellWriter writer) throws IOException {
    forEachTopic(
        (topic, labels) -> {
          for (int i = 0; i < topic.cells().size(); i++) {
            writer.write(
                topic.cells(),
                i,
                labels.and("partition", String.valueOf(topic.cells().partition(i))));
          }
        });
  }
}
