package io.millrace.storage.repair;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Tasks;
import io.millrace.protocol.TopicPartition;
import io.millrace.storage.health.DamageReports;
import io.millrace.storage.log.LogHome;
import io.millrace.storage.log.OffsetOutOfRangeException;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.segment.LogSegments;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Repairs the logs of a directory while they are in use, wherever damage was reported.
public final class LogRepairs {
  private static final Logger LOG = LoggerFactory.getLogger(LogRepairs.class);

  /// After this many failed attempts, another replica may take over.
  private static final int ATTEMPTS_BEFORE_HANDOVER = 3;

  private final LogHome home;
  private final Function<TopicPartition, Optional<PartitionLog>> logs;

  private final Map<DamageReports.Location, RepairAttempts> unrepaired = new HashMap<>();

  private final DepartedLogs departed;
  private Tasks.@Nullable Task task;

  public LogRepairs(LogHome home, Function<TopicPartition, Optional<PartitionLog>> logs) {
    this.home = home;
    this.logs = logs;
    this.departed = new DepartedLogs(home);
  }

  /// Starts repairing. Call once.
  public void start(OtherReplicas others) {
    start(others, List::of);
  }

  /// Also looks for the records that the `reviewed` logs have given up.
  public void start(OtherReplicas others, Supplier<List<PartitionLog>> reviewed) {
    task = home.host().tasks().startDedicated("log-repairs", () -> run(others, reviewed));
  }

  /// Deletes the renamed directory of a replica that has moved away, except for the segments with
  /// records that its leader has lost.
  public void deleteDeparted(TopicPartition partition, Path directory, long delayMs) {
    departed.add(partition, directory, delayMs);
    home.damages().wake();
  }

  /// Continues a deletion that an earlier process has begun.
  public void deleteLeftOver(Path directory) {
    departed.addLeftOver(directory);
  }

  public void stop() throws IOException {
    home.damages().close();
    if (task != null) {
      task.joinOnClose();
    }
  }

  private void run(OtherReplicas others, Supplier<List<PartitionLog>> reviewed)
      throws InterruptedException {
    Clock clock = home.host().clock();
    LossReviews reviews = new LossReviews(clock, others);
    Deadline nextReview = clock.deadlineIn(LossReviews.INTERVAL);
    while (true) {
      DamageReports.Location place = home.damages().take(nextReview);
      if (home.damages().isClosed() || home.failure().hasHappened()) {
        return;
      } else if (place != null) {
        repair(place, others);
      } else {
        departed.review(others);
        if (clock.isPast(nextReview)) {
          reviews.run(reviewed.get());
          nextReview = clock.deadlineIn(LossReviews.INTERVAL);
        }
      }
    }
  }

  private void repair(DamageReports.Location place, OtherReplicas others)
      throws InterruptedException {
    Optional<PartitionLog> log = logs.apply(place.partition());
    RepairAttempts attempts =
        unrepaired.computeIfAbsent(place, _ -> new RepairAttempts(home.host().clock(), others));
    if (log.isEmpty() || tryRepair(log.get(), place, attempts)) {
      unrepaired.remove(place);
    } else {
      if (attempts.failures() >= ATTEMPTS_BEFORE_HANDOVER) {
        LogSegments segments = log.get().view().segments();
        long lostFrom = segments.get(segments.indexOf(place.offset())).baseOffset();
        attempts.handOver(log.get(), lostFrom);
      }
      home.damages().addLater(place, attempts.noteFailure());
    }
  }

  /// Attempts a repair. Returns false if it must be retried.
  private boolean tryRepair(PartitionLog log, DamageReports.Location place, OtherReplicas others)
      throws InterruptedException {
    try {
      return new SegmentRepair(log, others).run(place.offset());
    } catch (OffsetOutOfRangeException e) {
      LOG.info(
          "Retention has overtaken the repair of {}, which begins again: {}", log, e.getMessage());
      return false;
    } catch (IOException e) {
      if (log.isOffline()) {
        return true;
      }
      LOG.warn("{} is damaged, and cannot be repaired yet: {}", log, e.toString());
      return false;
    }
  }
}
