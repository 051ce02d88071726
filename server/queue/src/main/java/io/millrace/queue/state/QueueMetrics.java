package io.millrace.queue.state;

import io.millrace.coordinator.Answer;
import io.millrace.coordinator.Command;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.CoordinatorException;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareStateMachine;
import io.millrace.coordinator.share.StateResult;
import io.millrace.coordinator.share.StateSurvey;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.listeners.metrics.DetailedSource;
import io.millrace.listeners.metrics.Exposition;
import io.millrace.listeners.metrics.Labels;
import io.millrace.metadata.Topic;
import io.millrace.queue.partition.QueueServices;
import io.millrace.queue.partition.QueueStatus;
import io.millrace.queue.partition.SharePartitions;
import io.millrace.queue.session.ShareSessions;
import io.millrace.queue.window.QueueCounters;
import io.millrace.queue.window.RecordState;
import io.millrace.queue.window.WindowStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The metrics of share groups. The lag comes from the share coordinator, which has it even while
/// no consumer runs. The records by state come from the partition leader.
public record QueueMetrics(
    Coordinator<ShareStateMachine> coordinator,
    ShareLag lag,
    SharePartitions partitions,
    ShareSessions sessions)
    implements DetailedSource {
  private static final Logger LOG = LoggerFactory.getLogger(QueueMetrics.class);
  private static final String PREFIX = "millrace_queue_";

  /// How long a page waits for uncommitted state, for all partitions together.
  private static final Duration COMMIT_LIMIT = Duration.ofSeconds(2);

  private static final List<RecordState> STATES =
      Arrays.stream(RecordState.values()).filter(state -> state != RecordState.STORING).toList();

  /// The states, and scheduled records.
  private static final int SERIES_PER_WINDOW = STATES.size() + 1;

  @Override
  public long countSeries(Exposition page) throws InterruptedException {
    return countStates() + (long) SERIES_PER_WINDOW * partitions.all().size();
  }

  private long countStates() throws InterruptedException {
    return ask(StateSurvey.count()).stream().mapToLong(Integer::longValue).sum();
  }

  @Override
  public long writeTo(Exposition page, long maxSeries) throws IOException, InterruptedException {
    writeTotals(page);
    long states = countStates();
    long written = writeLags(page, maxSeries);
    long windows = partitions.all().size();
    long shown = Math.min(windows, (maxSeries - written) / SERIES_PER_WINDOW);
    writeWindows(page, shown);
    return Math.max(0, states - maxSeries) + (windows - shown) * SERIES_PER_WINDOW;
  }

  private void writeTotals(Exposition page) throws IOException {
    QueueServices services = partitions.services();
    page.counter(
        PREFIX + "events_total",
        "What has happened to records of share groups in the partitions that this broker leads.");
    for (QueueCounters.Event event : QueueCounters.Event.values()) {
      page.sample(Labels.of("event", event.label()), services.counters().get(event));
    }
    page.gauge(PREFIX + "sessions", "Share sessions with this broker.");
    page.sample(sessions.size());
    page.gauge(PREFIX + "memory_bytes", "Estimated heap of share sessions and unfinished records.");
    page.sample(services.memory().usedBytes());
    page.gauge(PREFIX + "memory_max_bytes", "Limit of that: share.state.max.bytes.");
    page.sample(services.memory().limitBytes());
  }

  private long writeLags(Exposition page, long maxSeries) throws IOException, InterruptedException {
    Map<SharePartitionKey, StateResult> summaries = new TreeMap<>();
    for (Map<SharePartitionKey, StateResult> some : ask(StateSurvey.summaries(maxSeries))) {
      some.entrySet().stream()
          .limit(maxSeries - summaries.size())
          .forEach(each -> summaries.put(each.getKey(), each.getValue()));
    }
    page.gauge(PREFIX + "lag", "Offsets of a partition that a share group has not finished.");
    for (Map.Entry<SharePartitionKey, Long> each : lag.of(summaries).entrySet()) {
      page.sample(labels(each.getKey()), each.getValue());
    }
    return summaries.size();
  }

  private void writeWindows(Exposition page, long count) throws IOException {
    page.gauge(
        PREFIX + "records",
        "Unfinished records of a share group that the partition leader has read, by state.");
    for (var each : partitions.all().entrySet().stream().limit(count).toList()) {
      WindowStatus status = each.getValue().status(false).map(QueueStatus::window).orElse(null);
      if (status != null) {
        Labels labels = labels(each.getKey());
        for (RecordState state : STATES) {
          page.sample(labels.and("state", state.label()), status.count(state));
        }
        page.sample(labels.and("state", "scheduled"), status.scheduled());
      }
    }
  }

  private Labels labels(SharePartitionKey key) {
    String topic =
        lag.metadata()
            .committed()
            .topic(key.topicId())
            .map(Topic::name)
            .orElse(key.topicId().toString());
    return Labels.of(
        "group", key.groupId(), "topic", topic, "partition", String.valueOf(key.partition()));
  }

  private <A> List<A> ask(Command<ShareStateMachine, A> command) throws InterruptedException {
    Clock clock = lag.clock();
    Deadline deadline = clock.deadlineIn(COMMIT_LIMIT);
    List<A> found = new ArrayList<>();
    for (Answer<A> answer : coordinator.submitToLoaded(command)) {
      try {
        found.add(answer.await(Duration.ofNanos(deadline.remainingNanos(clock.nanos()))));
      } catch (CoordinatorException e) {
        LOG.debug("Not all share groups have metrics: {}", e.error());
      }
    }
    return found;
  }
}
