package io.millrace.cluster.membership;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.log.Quorum;
import io.millrace.protocol.message.BrokerHeartbeatRequest;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ProbedVoter;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks at the controller that the brokers without a vote can use a new voter. A broker that
/// cannot would be fenced once that voter leads. Controllers do not log in to brokers, so the
/// question travels with the heartbeats ([VoterProbe]). Brokers of earlier versions cannot be
/// asked.
public final class BrokerLinks {
  private static final Logger LOG = LoggerFactory.getLogger(BrokerLinks.class);

  /// A check outlives its request, because heartbeats may be rarer than that request's timeout.
  private static final Duration RETENTION = Duration.ofSeconds(30);

  /// The part of a request's timeout that is left for the change, or for the error's way back.
  private static final Duration RESERVE = Duration.ofSeconds(1);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final Clock clock;

  private final ConcurrentNavigableMap<ProbedVoter, Check> checks =
      new ConcurrentSkipListMap<>(
          Comparator.comparingInt(ProbedVoter::nodeId)
              .thenComparing(ProbedVoter::host)
              .thenComparingInt(ProbedVoter::port)
              .thenComparingLong(ProbedVoter::incarnation));

  /// @param failures the last result of each broker, which is empty after a success
  private record Check(ProbedVoter candidate, Map<Integer, String> failures, Deadline expiry) {
    boolean isPassedBy(int broker) {
      return failures.containsKey(broker) && failures.get(broker).isEmpty();
    }
  }

  public BrokerLinks(Clock clock) {
    this.clock = clock;
  }

  /// Waits until all `brokers` have connected to each address of a voter. They may change
  /// meanwhile.
  public void await(
      List<Quorum.Voter> addresses,
      long incarnation,
      Supplier<List<Integer>> brokers,
      Deadline deadline)
      throws CommandFailedException, InterruptedException {
    List<ProbedVoter> all =
        addresses.stream()
            .map(
                each ->
                    ProbedVoter.builder()
                        .nodeId(each.nodeId())
                        .host(each.host())
                        .port(each.port())
                        .incarnation(incarnation)
                        .build())
            .toList();
    for (ProbedVoter each : all) {
      awaitAddress(each, brokers, deadline);
    }
    all.forEach(checks::remove);
  }

  private void awaitAddress(
      ProbedVoter candidate, Supplier<List<Integer>> brokers, Deadline deadline)
      throws CommandFailedException, InterruptedException {
    while (true) {
      Check check = renew(candidate);
      List<Integer> missing = brokers.get().stream().filter(id -> !check.isPassedBy(id)).toList();
      if (missing.isEmpty()) {

        return;
      }
      if (deadline.remainingNanos(clock.nanos()) < RESERVE.toNanos()) {
        String reason =
            "Node %d has no vote yet: %s".formatted(candidate.nodeId(), describe(check, missing));
        LOG.warn(reason);
        throw new CommandFailedException(ErrorCode.REQUEST_TIMED_OUT, reason);
      }
      clock.sleep(POLL_INTERVAL);
    }
  }

  private Check renew(ProbedVoter candidate) {
    Check old = checks.get(candidate);
    Map<Integer, String> failures =
        old != null && !clock.isPast(old.expiry) ? old.failures : new ConcurrentHashMap<>();
    Check check = new Check(candidate, failures, clock.deadlineIn(RETENTION));
    checks.put(candidate, check);
    return check;
  }

  private static String describe(Check check, List<Integer> missing) {
    for (int broker : missing) {
      String failure = check.failures.getOrDefault(broker, "");
      if (!failure.isEmpty()) {
        return "broker %d cannot use it at %s:%d (%s). Check the firewall, and the trust stores and super.users of both"
            .formatted(broker, check.candidate.host(), check.candidate.port(), failure);
      }
    }
    return "the brokers %s have not tried to connect to it yet".formatted(missing);
  }

  /// Takes the result in a heartbeat, and returns the candidate that its broker shall try next.
  public Optional<ProbedVoter> onHeartbeat(BrokerHeartbeatRequest request) {
    checks.values().removeIf(check -> clock.isPast(check.expiry));
    int broker = request.brokerId();
    ProbedVoter tried = request.candidate();
    for (Check check : checks.values()) {
      if (request.canProbe() != 1 || check.candidate.equals(tried)) {
        check.failures.put(broker, request.probeFailure());
      }
    }
    // Candidates take turns, so that one that always fails does not hold up the others.
    Map<ProbedVoter, Check> later = tried == null ? Map.of() : checks.tailMap(tried, false);
    return Stream.concat(later.values().stream(), checks.values().stream())
        .filter(check -> !check.isPassedBy(broker))
        .map(Check::candidate)
        .findFirst();
  }
}
