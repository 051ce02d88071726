package io.millrace.queue.partition;

import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.StateRange;
import io.millrace.host.Backoff;
import io.millrace.queue.window.QueueCounters;
import io.millrace.queue.window.QueuePolicy;
import io.millrace.replication.LedPartition;
import io.millrace.storage.log.OffsetOutOfRangeException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves the dead records of a share partition to its dead-letter topic. A record stays dead until
/// that has succeeded, however long it takes. If a leader fails between writing a letter and
/// storing that, the next one writes it again.
final class DeadLetterWriter {
  private static final Logger LOG = LoggerFactory.getLogger(DeadLetterWriter.class);
  private static final Backoff.Pauses PAUSES =
      new Backoff.Pauses(Duration.ofMillis(10), Duration.ofSeconds(5));

  private final SharePartitionKey key;
  private final LedPartition led;
  private final QueueServices services;
  private final Supplier<QueuePolicy> policy;
  private final Source source;
  private final Backoff backoff;

  /// The share partition.
  interface Source {
    /// Returns whether there are dead records. If not, [#run] is called again when there are.
    boolean continueWriting();

    /// Returns some dead records from `offset` on.
    List<StateRange> deadRecords(long offset);

    /// Finishes dead records.
    ///
    /// @param uncopied those of the offsets whose letters lack the content that they should have
    void finishDead(List<Long> offsets, List<Long> uncopied);
  }

  DeadLetterWriter(
      SharePartitionKey key,
      LedPartition led,
      QueueServices services,
      Supplier<QueuePolicy> policy,
      Source source) {
    this.key = key;
    this.led = led;
    this.services = services;
    this.policy = policy;
    this.source = source;
    this.backoff =
        new Backoff(
            services.host().clock(),
            new Backoff.Log(LOG::debug, LOG::info, LOG::warn),
            "write the dead letters of share group %s from %s".formatted(key.groupId(), led.name()),
            PAUSES);
  }

  /// Returns when no dead record is left.
  void run() throws InterruptedException {
    while (source.continueWriting()) {
      String problem;
      try {
        problem = writeAll();
      } catch (IOException | OffsetOutOfRangeException e) {
        problem = Objects.requireNonNullElse(e.getMessage(), e.toString());
      }
      if (problem == null) {
        backoff.succeed();
      } else {
        services.host().clock().sleep(backoff.fail(problem));
      }
    }
  }

  /// Returns why records were left out; null if none were.
  private @Nullable String writeAll() throws IOException, InterruptedException {
    String problem = null;
    for (List<StateRange> dead = source.deadRecords(0);
        !dead.isEmpty();
        dead = source.deadRecords(dead.getLast().last() + 1)) {
      String leftOut = write(dead);
      problem = problem == null ? leftOut : problem;
    }
    return problem;
  }

  private @Nullable String write(List<StateRange> dead) throws IOException, InterruptedException {
    QueuePolicy.DeadLetterTopic topic = policy.get().deadLetters();
    if (!topic.isSet()) {
      finish(
          dead.stream()
              .flatMap(range -> LongStream.rangeClosed(range.first(), range.last()).boxed())
              .toList(),
          List.of(),
          QueueCounters.Event.SKIPPED);
      return null;
    }
    DeadLetter letter = new DeadLetter(key, led.name().topic(), services.host().clock().wallMs());
    return new DeadLetterRound(
            services.host().clock(),
            led,
            topic,
            services.deadLetters(),
            letter,
            (offsets, uncopied) -> finish(offsets, uncopied, QueueCounters.Event.DEAD_LETTERED))
        .write(dead);
  }

  private void finish(List<Long> offsets, List<Long> uncopied, QueueCounters.Event event) {
    services.counters().add(event, offsets.size());
    source.finishDead(offsets, uncopied);
  }

  /// Why dead letters have been unwritable for some seconds; null if they are not.
  @Nullable String problem() {
    return backoff.problem();
  }
}
