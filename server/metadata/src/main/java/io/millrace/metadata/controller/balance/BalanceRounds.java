package io.millrace.metadata.controller.balance;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.DiskUse;
import io.millrace.metadata.Partition;
import io.millrace.metadata.SharedSettings;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.controller.partition.CancelMoves;
import io.millrace.metadata.controller.partition.Move;
import io.millrace.metadata.controller.partition.Move.Goal;
import io.millrace.metadata.controller.partition.StartMoves;
import io.millrace.protocol.message.DescribeBalanceResponse;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The balancer's rounds during one term of this controller. Each round plans from the current
/// metadata and starts a few moves, so nothing has to be handed over to the next controller.
///
/// Used by one task.
final class BalanceRounds {
  private static final Logger LOG = LoggerFactory.getLogger(BalanceRounds.class);
  private static final Duration COMMIT_LIMIT = Duration.ofSeconds(10);

  /// Until this long after a move, a broker may still report the space of the replica that it has
  /// given away.
  private static final Duration DISK_REPORT_DELAY = Duration.ofSeconds(90);

  private final Clock clock;
  private final ControllerRuntime controller;
  private final Config started;
  private final Map<Integer, DiskUse> disks;
  private final BrokerWatch watch = new BrokerWatch();
  private final EnumSet<Goal> unfinished = EnumSet.noneOf(Goal.class);
  private Deadline disksKnownAt;
  private Set<Integer> stuckBrokers = Set.of();

  /// @param isBusy whether moves are in progress
  /// @param report null unless it was asked for
  record Result(boolean isBusy, @Nullable DescribeBalanceResponse report) {}

  BalanceRounds(
      Clock clock, ControllerRuntime controller, Config started, Map<Integer, DiskUse> disks) {
    this.clock = clock;
    this.controller = controller;
    this.started = started;
    this.disks = disks;
    this.disksKnownAt = clock.deadlineIn(Duration.ZERO);
  }

  Result run(boolean wantsReport) throws InterruptedException {
    ClusterImage image = controller.image();
    watch.observe(image, disks, clock.nanos());
    disks.keySet().retainAll(image.brokers().keySet());
    if (image.brokers().size() < 2 && !wantsReport) {
      return new Result(false, null);
    }
    Survey survey =
        new Survey(image, SharedSettings.ofAllBrokers(started, image), watch, disks, clock.nanos());
    EnumSet<Goal> goals = survey.currentGoals();
    Plan plan = plan(survey, goals);
    DescribeBalanceResponse report = null;
    if (wantsReport) {
      report =
          BalanceReport.of(
              survey, goals.equals(survey.allGoals()) ? plan : plan(survey, survey.allGoals()));
    }
    return new Result(act(survey, goals, plan) || !survey.running.isEmpty(), report);
  }

  private Plan plan(Survey survey, EnumSet<Goal> goals) {
    EnumSet<Goal> possible = EnumSet.copyOf(goals);
    if (!clock.isPast(disksKnownAt)) {
      possible.remove(Goal.DISK);
    }
    return Planner.plan(
        survey.image.topics().all(),
        survey.brokers,
        new Planner.Options(
            possible, survey.settings.get(BrokerKeys.BALANCER_DISK_PERCENT), unfinished));
  }

  /// Returns whether any move was started or cancelled.
  private boolean act(Survey survey, Set<Goal> goals, Plan plan) throws InterruptedException {
    unfinished.removeAll(goals);
    plan.moves().forEach(move -> unfinished.add(move.goal()));
    logProblems(plan);
    if (survey.running.entrySet().stream()
        .anyMatch(each -> survey.sizeOf(each.getKey(), each.getValue()) > 0)) {
      disksKnownAt = clock.deadlineIn(DISK_REPORT_DELAY);
    }
    try {
      return cancelStalledMoves(survey) + start(survey, plan) > 0;
    } catch (CommandFailedException e) {
      LOG.info("Balancing is postponed to the next round: {}", e.getMessage());
      return false;
    }
  }

  private int start(Survey survey, Plan plan) throws CommandFailedException, InterruptedException {
    List<Move> moves = new MoveBudget(survey).admit(plan.moves());
    if (moves.isEmpty()
        || survey.awaitsReports
        || survey.settings.get(BrokerKeys.BALANCER_PAUSED)) {
      return 0;
    }
    if (moves.stream().anyMatch(move -> move.bytes() > 0 && move.goal() != Goal.LEADERS)) {
      disksKnownAt = clock.deadlineIn(DISK_REPORT_DELAY);
    }
    int count = controller.submit(new StartMoves(moves), clock.deadlineIn(COMMIT_LIMIT));
    if (count > 0) {
      Move first = moves.getFirst();
      LOG.info(
          "Started {} of {} planned moves, such as {} from {} to {}: {}",
          count,
          plan.moves().size(),
          first.partition(),
          first.from(),
          first.to(),
          first.goal().reason());
    }
    return count;
  }

  private int cancelStalledMoves(Survey survey)
      throws CommandFailedException, InterruptedException {
    Duration patience = survey.settings.get(BrokerKeys.BALANCER_QUIET_MS);
    Set<Integer> brokers = new TreeSet<>();
    Set<CancelMoves.Target> unable = new HashSet<>();
    for (Partition partition : survey.running.values()) {
      for (int id : partition.adding()) {
        if (watch.isUnableToCopyFor(id, partition.directory(id), patience, clock.nanos())) {
          brokers.add(id);
          unable.add(new CancelMoves.Target(id, partition.directory(id)));
        }
      }
    }
    int count =
        unable.isEmpty()
            ? 0
            : controller.submit(new CancelMoves(unable::contains), clock.deadlineIn(COMMIT_LIMIT));
    if (count > 0) {
      LOG.warn(
          "Cancelled {} moves to brokers {}, which are down or have a disk that is full or hangs",
          count,
          brokers);
    }
    return count;
  }

  private void logProblems(Plan plan) {
    plan.problems()
        .forEach(
            (broker, problems) -> {
              if (!stuckBrokers.contains(broker)) {
                LOG.warn(
                    "Replicas cannot leave broker {}: {}", broker, String.join("; ", problems));
              }
            });
    stuckBrokers = plan.problems().keySet();
  }
}
