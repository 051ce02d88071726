package io.millrace.queue.partition;

import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareStateCommand;
import io.millrace.coordinator.share.StateEpochs;
import io.millrace.coordinator.share.StateMarks;
import io.millrace.coordinator.share.StateRange;
import io.millrace.coordinator.share.StateResult;
import io.millrace.host.Backoff;
import io.millrace.host.Clock;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.queue.window.QueuePolicy;
import io.millrace.replication.LedPartition;
import io.millrace.storage.log.Read;
import io.millrace.storage.segment.TimestampAndOffset;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The state of one share partition at the share coordinator, from loading until it is fenced. Used
/// by one task.
final class StoredState {
  private static final Logger LOG = LoggerFactory.getLogger(StoredState.class);
  private static final Duration STORE_WAIT = Duration.ofSeconds(5);
  private static final String BY_DURATION = "by_duration:";
  private static final Backoff.Pauses PAUSES =
      new Backoff.Pauses(Duration.ofMillis(10), Duration.ofSeconds(1));

  private final SharePartitionKey key;
  private final LedPartition led;
  private final QueueServices services;
  private final BooleanSupplier isWanted;
  private final Backoff backoff;
  private StateEpochs epochs = StateEpochs.NONE;

  /// The state cannot be used any more.
  static final class FencedException extends Exception {
    private static final long serialVersionUID = 1L;

    /// True if a newer leader epoch fenced this leader; false if the state was reset or deleted.
    final boolean isLeaderFenced;

    FencedException(boolean isLeaderFenced) {
      super(null, null, false, false);
      this.isLeaderFenced = isLeaderFenced;
    }
  }

  /// @param isWanted whether loading should go on
  StoredState(
      SharePartitionKey key, LedPartition led, QueueServices services, BooleanSupplier isWanted) {
    this.key = key;
    this.led = led;
    this.services = services;
    this.isWanted = isWanted;
    this.backoff =
        new Backoff(
            services.host().clock(),
            new Backoff.Log(LOG::debug, LOG::info, LOG::warn),
            "use the state of share group %s in %s".formatted(key.groupId(), led.name()),
            PAUSES);
  }

  /// Waits until the state exists, reads it, and gives it a start offset if it has none.
  StateResult load(Supplier<QueuePolicy> policy) throws FencedException, InterruptedException {
    long validEnd = validEnd();
    StateResult state = read();
    if (state.startOffset() < 0) {
      long start = retry(() -> chooseStart(policy.get().offsetReset())).startOffset();
      write(start, List.of(), StateMarks.NONE);
      return read();
    }

    long knownEnd =
        state.ranges().isEmpty() ? state.startOffset() : state.ranges().getLast().last() + 1;
    if (knownEnd > validEnd) {
      // A deposed leader may have written between the summary and the read, which has fenced it.
      validEnd = validEnd();
    }
    if (knownEnd <= validEnd) {
      return state;
    }
    LOG.warn(
        "Share group {} is at offset {} of {}, but the log ended at {}. The group reads on from there",
        key.groupId(),
        knownEnd,
        led.name(),
        validEnd);
    reopen(List.of(StateRange.fresh(validEnd, knownEnd - 1)));
    return read();
  }

  /// The offset up to which the log still has the records that the last writer of the state saw.
  /// After an unclean election, later offsets belong to other records, which the group must not
  /// skip.
  private long validEnd() throws FencedException, InterruptedException {
    int lastLeaderEpoch = retry(this::summarize).epochs().leaderEpoch();
    long end = lastLeaderEpoch < 0 ? -1 : led.log().endOffsetForEpoch(lastLeaderEpoch).endOffset();
    if (led.isMirrored()
        && lastLeaderEpoch >= 0
        && lastLeaderEpoch < led.registration().uncleanEpoch()) {
      end = led.replica().mirrorCut(); // The log has only the epochs of its source.
    }
    return Math.max(led.log().firstOffset(), end < 0 ? led.log().logEndOffset() : end);
  }

  private StateResult summarize() throws InterruptedException {
    StateResult summary = services.states().summarize(key);
    return summary.isDone() && !summary.isInitialized()
        ? StateResult.failed(
            ErrorCode.GROUP_ID_NOT_FOUND, "no member of the group has subscribed to the topic")
        : summary;
  }

  private StateResult read() throws FencedException, InterruptedException {
    StateResult state = retry(() -> services.states().read(key, led.leaderEpoch()));
    epochs = state.epochs().withLeaderEpoch(led.leaderEpoch());
    return state;
  }

  /// Applies `share.auto.offset.reset`.
  private StateResult chooseStart(String reset) throws InterruptedException {
    if (!led.confirmHighWatermark()) {
      return StateResult.failed(
          ErrorCode.OFFSET_NOT_AVAILABLE, "the new leader does not know its high watermark yet");
    }
    long end = led.highWatermark();
    long start = reset.equals("earliest") ? led.log().firstOffset() : end;
    if (reset.startsWith(BY_DURATION)) {
      long nowMs = services.host().clock().wallMs();
      Duration age = Duration.parse(reset.substring(BY_DURATION.length()));
      long sinceMs = age.compareTo(Duration.ofMillis(nowMs)) < 0 ? nowMs - age.toMillis() : 0;
      try {
        Clock clock = services.host().clock();
        start =
            Read.await(
                    clock,
                    clock.deadlineIn(STORE_WAIT),
                    () -> led.log().offsetForTimestamp(sinceMs, end))
                .orThrow()
                .map(TimestampAndOffset::offset)
                .orElse(end);
      } catch (IOException e) {
        return StateResult.failed(ErrorCode.KAFKA_STORAGE_ERROR, e.getMessage());
      }
    }
    return new StateResult(ErrorCode.NONE, null, epochs, start, 0, List.of(), StateMarks.NONE);
  }

  /// Stores changes. Without any, it checks that the state is still the one that was loaded.
  void write(long startOffset, List<StateRange> ranges, StateMarks marks)
      throws FencedException, InterruptedException {
    ShareStateCommand.Write write =
        new ShareStateCommand.Write(key, epochs, startOffset, ranges, marks);
    retry(() -> services.states().write(write));
  }

  /// Makes finished offsets available again.
  void reopen(List<StateRange> ranges) throws FencedException, InterruptedException {
    epochs = epochs.withGeneration(epochs.generation() + 1);
    write(-1, ranges, StateMarks.NONE);
  }

  @FunctionalInterface
  private interface Attempt {
    StateResult run() throws InterruptedException;
  }

  private StateResult retry(Attempt attempt) throws FencedException, InterruptedException {
    while (!led.isClosed() && isWanted.getAsBoolean()) {
      StateResult result = attempt.run();
      switch (result.error()) {
        case NONE -> {
          backoff.succeed();
          return result;
        }
        case FENCED_LEADER_EPOCH -> throw new FencedException(true);
        // The second is the error for a deleted state.
        case FENCED_STATE_EPOCH, INVALID_REQUEST -> throw new FencedException(false);
        default -> services.host().clock().sleep(backoff.fail(result.describeError()));
      }
    }
    throw new FencedException(led.isClosed());
  }

  /// Why the state has been unusable for some seconds; null if it is usable.
  @Nullable String problem() {
    return backoff.problem();
  }
}
