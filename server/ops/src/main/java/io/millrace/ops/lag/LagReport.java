package io.millrace.ops.lag;

import io.millrace.client.Client;
import io.millrace.client.admin.GroupDescription;
import io.millrace.client.admin.GroupHistory;
import io.millrace.client.error.ClientException;
import io.millrace.client.fetch.RecordStream;
import io.millrace.client.record.StoredRecord;
import io.millrace.coordinator.group.context.Rebalances;
import io.millrace.coordinator.lag.Dropout;
import io.millrace.coordinator.lag.LagFacts;
import io.millrace.coordinator.lag.LagVerdict;
import io.millrace.coordinator.lag.PartitionLag;
import io.millrace.host.Deadline;
import io.millrace.protocol.TopicPartition;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// The lag of a consumer group, and its cause.
public record LagReport(
    GroupDescription group, LagSample earlier, LagSample now, LagVerdict verdict) {
  private static final Duration BETWEEN_SAMPLES = Duration.ofSeconds(1);

  /// Consumers commit their offsets every five seconds.
  private static final Duration LONGEST = Duration.ofSeconds(6);

  private static final long SAMPLED_RECORDS = 5_000;
  private static final double HOT = 0.3;

  /// Observes a group for a second, or for longer if it has members and commits nothing in that
  /// time.
  ///
  /// @param showsKey whether the verdict may quote the key of a record
  public static LagReport of(
      Client client, String id, LagSample earlier, Predicate<StoredRecord<byte[], byte[]>> showsKey)
      throws InterruptedException {
    Thread.sleep(BETWEEN_SAMPLES.minus(earlier.age()));
    GroupDescription group = client.admin().groups().describe(id);
    GroupHistory history = client.admin().groups().history(id);
    LagSample now = LagSample.of(client, id);
    LagVerdict verdict = verdict(group, history, earlier, now);
    while (earlier.age().compareTo(LONGEST) < 0 && isTooEarly(verdict, earlier, now)) {
      Thread.sleep(BETWEEN_SAMPLES);
      now = LagSample.of(client, id);
      verdict = verdict(group, history, earlier, now);
    }
    try {
      verdict = withKeys(client, verdict, now, showsKey);
    } catch (ClientException.Refused e) {
      // A user who may describe the group need not be allowed to read its topics.
    }
    return new LagReport(group, earlier, now, verdict);
  }

  /// Returns the member that a partition is assigned to.
  public static Optional<String> memberOf(GroupDescription group, TopicPartition partition) {
    return group.members().stream()
        .filter(member -> member.partitions().contains(partition))
        .map(member -> member.clientId() + member.host())
        .findFirst();
  }

  /// Whether the verdict depends on the consumption rate, but the group has not committed yet.
  private static boolean isTooEarly(LagVerdict verdict, LagSample earlier, LagSample now) {
    return now.since(earlier).out() == 0
        && switch (verdict.cause()) {
          case CATCHING_UP, TOO_FEW_PARTITIONS, SMALL_BATCHES, TOO_FEW_MEMBERS, SLOW_HANDLERS ->
              true;
          case NONE,
              NOT_KNOWN_YET,
              NOBODY_CONSUMES,
              MEMBERS_DROP_OUT,
              OPEN_TRANSACTION,
              REBALANCING,
              ONE_PARTITION ->
              false;
        };
  }

  private static LagVerdict verdict(
      GroupDescription group, GroupHistory history, LagSample earlier, LagSample now) {
    long nowMs = System.currentTimeMillis();
    return LagVerdict.of(
        new LagFacts(
            group.id(),
            group.state(),
            group.members().size(),
            history.isReadFromOutside(),
            history.departures().stream()
                .map(
                    gone ->
                        new Dropout(
                            gone.clientId() + gone.host(),
                            Rebalances.Cause.of(gone.cause()),
                            gone.timeMs()))
                .toList(),
            now.partitions(),
            Optional.of(now.since(earlier)),
            nowMs));
  }

  /// Checks whether one key accounts for most records of the lagging partition.
  private static LagVerdict withKeys(
      Client client,
      LagVerdict verdict,
      LagSample now,
      Predicate<StoredRecord<byte[], byte[]>> showsKey) {
    TopicPartition partition = verdict.partition().orElse(null);
    PartitionLag waiting = partition == null ? null : now.partitions().get(partition);
    if (verdict.cause() != LagVerdict.Cause.ONE_PARTITION || waiting == null || partition == null) {
      return verdict;
    }
    Map<String, Integer> keys = new HashMap<>();
    int records = 0;
    long from = waiting.committed();
    long to = Math.min(waiting.lastStableOffset(), from + SAMPLED_RECORDS);
    try (RecordStream next = client.stream(Map.of(partition, from), Map.of(partition, to))) {
      StoredRecord<byte[], byte[]> record = next.next(Deadline.NEVER);
      while (record != null) {
        byte[] key = record.key();
        if (key != null && showsKey.test(record)) {
          keys.merge(new String(key, StandardCharsets.UTF_8), 1, Integer::sum);
        }
        records++;
        record = next.next(Deadline.NEVER);
      }
    }
    int total = Math.max(1, records);
    List<String> hot =
        keys.entrySet().stream()
            .filter(key -> key.getValue() > HOT * total)
            .map(key -> "'%s' (%d %%)".formatted(key.getKey(), 100 * key.getValue() / total))
            .toList();
    return hot.isEmpty()
        ? verdict
        : new LagVerdict(
            verdict.cause(),
            verdict.what() + ", because the keys are skewed: " + String.join(", ", hot),
            "split the hot key into several, or process other keys in parallel with it",
            verdict.partition());
  }
}
