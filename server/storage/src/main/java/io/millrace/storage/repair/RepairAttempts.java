package io.millrace.storage.repair;

import io.millrace.host.Backoff;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.log.PartitionLog;
import java.io.IOException;
import java.time.Duration;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The attempts to repair one damaged location. They share one timeout for replicas that are out of
/// sync and unavailable.
final class RepairAttempts implements OtherReplicas {
  private static final Logger LOG = LoggerFactory.getLogger(RepairAttempts.class);

  private static final Backoff.Pauses PAUSES =
      new Backoff.Pauses(Duration.ofSeconds(2), Duration.ofSeconds(512));

  /// Consumers wait this long. After that the records count as lost.
  private static final Duration REPLICA_TIMEOUT = Duration.ofMinutes(10);

  private static final int ATTEMPTS_BEFORE_LOSS = 3;

  private final Clock clock;
  private final OtherReplicas others;
  private Deadline deadline = Deadline.NEVER;
  private int failures;
  private int outcomeFailures;

  /// Whether the other replicas have last responded with damage of their own.
  private boolean isDamagedElsewhere;

  /// Whether the present attempt has stopped for an unavailable replica.
  private boolean awaitsReplica;

  RepairAttempts(Clock clock, OtherReplicas others) {
    this.clock = clock;
    this.others = others;
  }

  @Override
  public Answer read(PartitionLog log, OffsetRange missing) throws InterruptedException {
    Answer answer = others.read(log, missing);
    isDamagedElsewhere = answer instanceof Answer.DamagedToo;
    if (answer instanceof Answer.DamagedToo(OptionalLong readableFrom)) {
      if (readableFrom.isPresent()) {
        // Their own repairs come first, and a failed read may succeed again.
        return failures < ATTEMPTS_BEFORE_LOSS ? new Answer.Unknown() : answer;
      }
      answer = new Answer.Unlikely();
    }
    if (answer instanceof Answer.Unknown) {
      LOG.warn(
          "{} is damaged at offsets {}, and waits for a replica that has all committed records. Start its broker, or remove it from the partition's replicas",
          log.partition(),
          missing);
    }
    if (!(answer instanceof Answer.Unlikely)) {
      return answer;
    }
    if (deadline.isNever()) {
      deadline = clock.deadlineIn(REPLICA_TIMEOUT);
      LOG.warn(
          "{} is damaged at offsets {}. Only an unavailable replica may have them: start it within {} minutes, or they count as lost",
          log.partition(),
          missing,
          REPLICA_TIMEOUT.toMinutes());
    }
    awaitsReplica = !clock.isPast(deadline);
    return awaitsReplica ? answer : new Answer.Nobody();
  }

  @Override
  public void handOver(PartitionLog log, long lostFrom) {
    if (!isDamagedElsewhere) {
      others.handOver(log, lostFrom);
    }
  }

  @Override
  public boolean verifyWholeCopy(PartitionLog log) throws IOException, InterruptedException {
    return others.verifyWholeCopy(log);
  }

  @Override
  public boolean mayGiveUpUnreadable() {
    return failures + 1 >= ATTEMPTS_BEFORE_LOSS;
  }

  @Override
  public boolean retryOutcomes() {
    return ++outcomeFailures < ATTEMPTS_BEFORE_LOSS;
  }

  int failures() {
    return failures;
  }

  /// Counts a failed attempt, and returns the pause before the next.
  Duration noteFailure() {
    long pauseNanos = PAUSES.after(++failures).toNanos();
    Deadline latest = awaitsReplica ? deadline : Deadline.NEVER;
    awaitsReplica = false;
    return Duration.ofNanos(Math.min(pauseNanos, latest.remainingNanos(clock.nanos())));
  }
}
