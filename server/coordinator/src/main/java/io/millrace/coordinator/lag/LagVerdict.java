package io.millrace.coordinator.lag;

import io.millrace.coordinator.group.context.Rebalances;
import io.millrace.protocol.ShellWord;
import io.millrace.protocol.TopicPartition;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// Why a group lags, and what helps.
///
/// @param what the cause with its evidence
/// @param cure the remedy; empty if nothing needs to be done
/// @param partition the affected partition, if the cause is limited to one
public record LagVerdict(
    Cause cause, String what, String cure, Optional<TopicPartition> partition) {
  /// Lag younger than this is normal: consumers commit their offsets every five seconds.
  private static final double FRESH_SECONDS = 10;

  /// How long members that dropped out are remembered.
  private static final long RECENT_MS = 600_000;

  private static final int OFTEN = 2;

  /// A partition with at least this share of the lag is reported as the cause.
  private static final double DOMINANT_SHARE = 0.6;

  private static final int SMALL_BATCH = 5;

  /// Consumers that process this many records per second are not slow.
  private static final double FAST_RECORDS_PER_SECOND = 2_000;

  /// The causes, named as in metrics.
  public enum Cause {
    NONE,
    /// Only one sample has been taken.
    NOT_KNOWN_YET,
    NOBODY_CONSUMES,
    MEMBERS_DROP_OUT,
    OPEN_TRANSACTION,
    REBALANCING,
    ONE_PARTITION,
    CATCHING_UP,
    TOO_FEW_PARTITIONS,
    SMALL_BATCHES,
    TOO_FEW_MEMBERS,
    SLOW_HANDLERS;

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private LagVerdict(Cause cause, String what, String cure) {
    this(cause, what, cure, Optional.empty());
  }

  public static LagVerdict of(LagFacts facts) {
    if (facts.records() == 0) {
      return new LagVerdict(Cause.NONE, "it has caught up", "");
    } else if (facts.members() == 0
        && !facts.isReadFromOutside()
        && facts.speed().map(speed -> speed.out() == 0).orElse(true)) {
      return new LagVerdict(
          Cause.NOBODY_CONSUMES,
          "nobody consumes",
          "start a consumer; it resumes from the committed offsets. 'millrace group seek %s' skips the backlog"
              .formatted(seekArguments(facts.group())));
    } else if (isFresh(facts)) {
      return new LagVerdict(Cause.NONE, "it keeps up, the unread records have just arrived", "");
    }
    return membersDropOut(facts)
        .or(() -> openTransaction(facts))
        .or(() -> rebalancing(facts))
        .or(() -> onePartition(facts))
        .orElseGet(() -> facts.speed().map(speed -> tooSlow(facts, speed)).orElse(NOT_KNOWN_YET));
  }

  /// Any client chooses the id of its group. One that begins with a dash would be taken for an
  /// option.
  private static String seekArguments(String group) {
    String word = ShellWord.of(group);
    return group.startsWith("-") ? "--to end -- " + word : word + " --to end";
  }

  private static final LagVerdict NOT_KNOWN_YET =
      new LagVerdict(Cause.NOT_KNOWN_YET, "check again to measure its rate", "");

  /// Whether all unread records arrived in the last few seconds.
  private static boolean isFresh(LagFacts facts) {
    return facts.partitions().values().stream()
        .filter(waiting -> waiting.records() > 0)
        .allMatch(waiting -> waiting.seconds().orElse(FRESH_SECONDS) < FRESH_SECONDS);
  }

  private static Optional<LagVerdict> membersDropOut(LagFacts facts) {
    List<Dropout> recent =
        facts.dropouts().stream()
            .filter(gone -> gone.cause().isFailure() && facts.nowMs() - gone.timeMs() < RECENT_MS)
            .toList();
    if (recent.size() < OFTEN) {
      return Optional.empty();
    }
    Dropout last = recent.getLast();
    return Optional.of(
        new LagVerdict(
            Cause.MEMBERS_DROP_OUT,
            "members drop out, %d times in ten minutes; the last was %s, %d s ago: %s"
                .formatted(
                    recent.size(),
                    last.client(),
                    Math.max(0, facts.nowMs() - last.timeMs()) / 1000,
                    reason(last.cause())),
            cure(last.cause())));
  }

  private static String reason(Rebalances.Cause cause) {
    return switch (cause) {
      case POLL_TIMEOUT -> "its handler took longer than max.poll.interval.ms";
      case SESSION_TIMEOUT -> "it sent no heartbeat within its session timeout";
      case REBALANCE_TIMEOUT -> "it did not take part in a rebalance in time";
      case RETURNED ->
          "it left and rejoined, as consumers do when their handler takes longer than"
              + " max.poll.interval.ms";
      case JOINED, LEFT, CHANGED, OTHER -> cause.label();
    };
  }

  private static String cure(Rebalances.Cause cause) {
    return cause == Rebalances.Cause.SESSION_TIMEOUT
        ? "check whether its process crashes or pauses, or raise session.timeout.ms"
        : "let it fetch fewer records at a time (max.poll.records), or raise max.poll.interval.ms";
  }

  private static Optional<LagVerdict> openTransaction(LagFacts facts) {
    return first(facts, PartitionLag::isHeldBack)
        .map(
            held ->
                new LagVerdict(
                    Cause.OPEN_TRANSACTION,
                    "an open transaction holds readers of %s back at offset %d"
                        .formatted(held.getKey(), held.getValue().lastStableOffset()),
                    "end or stop its producer; 'kafka-transactions.sh find-hanging' names it",
                    Optional.of(held.getKey())));
  }

  private static Optional<Map.Entry<TopicPartition, PartitionLag>> first(
      LagFacts facts, Predicate<PartitionLag> wanted) {
    return facts.partitions().entrySet().stream()
        .filter(each -> wanted.test(each.getValue()))
        .min(Map.Entry.comparingByKey());
  }

  private static Optional<LagVerdict> rebalancing(LagFacts facts) {
    if (facts.state().equals("NotReady")) {
      return Optional.of(
          new LagVerdict(
              Cause.REBALANCING,
              "topics of its topology are missing or have the wrong number of partitions: the group is NotReady",
              "see the log of the application or the broker for which topics"));
    }
    return facts.members() == 0 || facts.state().equalsIgnoreCase("stable")
        ? Optional.empty()
        : Optional.of(
            new LagVerdict(
                Cause.REBALANCING,
                "members are joining or leaving: the group is " + facts.state(),
                "see the broker's log for which members leave and why"));
  }

  private static Optional<LagVerdict> onePartition(LagFacts facts) {
    if (facts.partitions().size() < 2) {
      return Optional.empty();
    }
    return facts.partitions().entrySet().stream()
        .max(Comparator.comparingLong(each -> each.getValue().records()))
        .filter(worst -> worst.getValue().records() > DOMINANT_SHARE * facts.records())
        .map(
            worst ->
                new LagVerdict(
                    Cause.ONE_PARTITION,
                    worst.getKey() + " has most of the lag",
                    "check the member that owns it: 'millrace group describe' names it",
                    Optional.of(worst.getKey())));
  }

  private static LagVerdict tooSlow(LagFacts facts, Speed speed) {
    if (speed.out() > speed.in()) {
      return new LagVerdict(
          Cause.CATCHING_UP,
          "it is catching up, in about %,.0f s"
              .formatted(facts.records() / (speed.out() - speed.in())),
          "");
    }
    String speeds = "%,.0f records/s arrive, %,.0f are consumed".formatted(speed.in(), speed.out());
    int partitions = facts.partitions().size();
    int members = facts.members();
    int perBatch =
        facts.partitions().values().stream()
            .mapToInt(PartitionLag::recordsPerBatch)
            .max()
            .orElse(0);
    if (perBatch > 0
        && perBatch < SMALL_BATCH
        && speed.out() > FAST_RECORDS_PER_SECOND * Math.max(1, members)) {
      return new LagVerdict(
          Cause.SMALL_BATCHES,
          "producers send batches of %d record%s: %s"
              .formatted(perBatch, perBatch == 1 ? "" : "s", speeds),
          "raise their linger.ms and batch.size: every batch costs as much as many records");
    } else if (members > partitions) {
      return new LagVerdict(
          Cause.TOO_FEW_PARTITIONS,
          "%d of %d members %s no partition: %s"
              .formatted(
                  members - partitions,
                  members,
                  members - partitions == 1 ? "has" : "have",
                  speeds),
          "add partitions: 'millrace topic set NAME --partitions N'");
    } else if (members > 0 && members < partitions) {
      return new LagVerdict(
          Cause.TOO_FEW_MEMBERS,
          "%s too few: %s"
              .formatted(members == 1 ? "1 member is" : members + " members are", speeds),
          "start more consumers, up to %d, or let each process several records at a time"
              .formatted(partitions));
    }
    return new LagVerdict(
        Cause.SLOW_HANDLERS,
        "handlers are too slow: " + speeds,
        "every partition already has its own member: handle several records at a time, or add"
            + " partitions");
  }
}
