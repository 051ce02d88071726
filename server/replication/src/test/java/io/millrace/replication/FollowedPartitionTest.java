package io.millrace.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.RecordData;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.storage.file.Durability;
import io.millrace.storage.log.DeferredFlushes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// How a follower appends, truncates or halts, depending on its leader's response.
@Timeout(300)
final class FollowedPartitionTest {
  private final SimulatedLogs logs = new SimulatedLogs(11);

  @AfterEach
  void close() {
    logs.close();
  }

  private FollowedPartition follow(Replica replica, int epoch, int uncleanEpoch) {
    return new FollowedPartition(
        replica, new PartitionRegistration(1, epoch, 0, List.of(0, 1), List.of(1), uncleanEpoch));
  }

  private Replica replica(Durability durability) throws IOException {
    return new Replica(logs.log(0, durability));
  }

  private RecordData records(long baseOffset, int epoch, int count) {
    ByteBuffer bytes = logs.batch(count, 20);
    BatchCursor batch = RecordBatches.over(bytes);
    batch.next();
    batch.setBaseOffset(baseOffset);
    batch.setPartitionLeaderEpoch(epoch);
    return new RecordData.Buffer(bytes);
  }

  private static FetchResponse.PartitionData.Builder answer(long highWatermark) {
    return FetchResponse.PartitionData.builder()
        .highWatermark(highWatermark)
        .lastStableOffset(highWatermark)
        .logStartOffset(0)
        .records(RecordData.EMPTY);
  }

  private static FetchResponse.PartitionData diverging(int epoch, long endOffset) {
    return answer(0)
        .divergingEpoch(
            FetchResponse.EpochEndOffset.builder().epoch(epoch).endOffset(endOffset).build())
        .build();
  }

  @Test
  void itAppendsWhatComesAndKnowsTheHighWatermarkAsFarAsItsLogGoes() {
    logs.run(
        () -> {
          FollowedPartition followed =
              follow(replica(Durability.REPLICATED), 4, PartitionRegistration.NEVER);
          assertThat(followed.position()).contains(new FollowedPartition.Position(0, 4, -1, 0));
          take(followed, answer(100).records(records(0, 3, 5)).build());
          assertThat(followed.position()).contains(new FollowedPartition.Position(5, 4, 3, 0));
          assertThat(followed.highWatermark()).isEqualTo(5);
          take(followed, answer(2).records(records(5, 4, 1)).build());
          assertThat(followed.highWatermark()).as("it never falls").isEqualTo(5);
          take(followed, answer(6).logStartOffset(3).build());
          assertThat(followed.log().logStartOffset()).isEqualTo(3);
          followed.close();
          assertThat(take(followed, answer(6).records(records(6, 4, 1)).build()))
              .isEqualTo(FollowedPartition.Progress.HALTED);
          assertThat(followed.log().logEndOffset()).isEqualTo(6);
          assertThat(followed.position()).as("what comes now is not the leader's").isEmpty();
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void itReportsOnlyFlushedRecordsAsACopyOrToALeaderInModeFsync(boolean isCopy) {
    logs.run(
        () -> {
          var offsets =
              FetchedPartition.Offsets.UNKNOWN.refreshed(logs.lead(1, Durability.FSYNC), true);
          assertThat(offsets.needsFlush()).isTrue();
          FollowedPartition followed =
              follow(replica(Durability.REPLICATED), 4, PartitionRegistration.NEVER);
          followed.setCopy(isCopy);
          take(followed, answer(0).needsFlush(isCopy ? -1 : 1).records(records(0, 4, 5)).build());
          assertThat(followed.position().orElseThrow().fetchOffset()).isZero();

          logs.host.clock().sleep(Duration.ofSeconds(1));
          assertThat(followed.log().flushedOffset()).isEqualTo(5);
          assertThat(followed.position().orElseThrow().fetchOffset()).isEqualTo(5);
        });
  }

  @Test
  void recordsOfALaterEpochAreAppendedOnlyIfTheyComeAgain() {
    logs.run(
        () -> {
          FollowedPartition followed =
              follow(replica(Durability.REPLICATED), 4, PartitionRegistration.NEVER);
          assertThat(take(followed, answer(0).records(records(0, 5, 1)).build()))
              .isEqualTo(FollowedPartition.Progress.RETRY);
          assertThat(followed.log().logEndOffset()).isZero();
          take(followed, answer(0).records(records(0, 5, 1)).build());
          assertThat(followed.log().logEndOffset()).isOne();
        });
  }

  /// The follower has an uncommitted record from another leader, at an offset where the current
  /// leader has deleted the beginning of a longer batch.
  @Test
  void itTakesABatchOfWhichTheLeaderHasDeletedThePartThatIsHere() {
    logs.run(
        () -> {
          FollowedPartition followed =
              follow(replica(Durability.REPLICATED), 4, PartitionRegistration.NEVER);
          take(followed, answer(9).records(records(0, 3, 9)).build());
          take(followed, answer(9).records(records(9, 3, 1)).build());
          assertThat(
                  take(followed, answer(12).records(records(9, 4, 3)).logStartOffset(10).build()))
              .isEqualTo(FollowedPartition.Progress.CONTINUE);
          assertThat(followed.log().logStartOffset()).isEqualTo(10);
          assertThat(followed.log().logEndOffset()).isEqualTo(12);
          assertThat(followed.highWatermark()).isEqualTo(12);
        });
  }

  @Test
  void withFsyncItReportsItsEndOnlyFromTheDisk() {
    logs.run(
        () -> {
          FollowedPartition followed =
              follow(replica(Durability.FSYNC), 4, PartitionRegistration.NEVER);
          assertThat(followed.mayReportEnd()).isTrue();
          take(followed, answer(0).records(records(0, 4, 5)).build());
          assertThat(followed.mayReportEnd()).isFalse();
          followed.log().flush();
          assertThat(followed.mayReportEnd()).isTrue();
        });
  }

  @Test
  void damagedRecordsAreNotAppended() {
    logs.run(
        () -> {
          FollowedPartition followed =
              follow(replica(Durability.REPLICATED), 4, PartitionRegistration.NEVER);
          RecordData.Buffer damaged = (RecordData.Buffer) records(0, 4, 3);
          ByteBuffer bytes = damaged.bytes();
          bytes.put(bytes.limit() - 1, (byte) ~bytes.get(bytes.limit() - 1));
          assertThat(take(followed, answer(3).records(damaged).build()))
              .isEqualTo(FollowedPartition.Progress.RETRY);
          assertThat(
                  take(followed, answer(3).errorCode(ErrorCode.FENCED_LEADER_EPOCH.code()).build()))
              .isEqualTo(FollowedPartition.Progress.RETRY);
          assertThat(followed.log().logEndOffset()).isZero();
        });
  }

  @Test
  void itCutsOffWhatTheLeaderDoesNotHave() {
    logs.run(
        () -> {
          Replica replica = replica(Durability.REPLICATED);
          FollowedPartition before = follow(replica, 2, PartitionRegistration.NEVER);
          take(before, answer(4).records(records(0, 1, 4)).build());
          take(before, answer(4).records(records(4, 2, 3)).build());
          before.close();
          FollowedPartition followed = follow(replica, 4, PartitionRegistration.NEVER);
          assertThat(take(followed, diverging(1, 4))).isEqualTo(FollowedPartition.Progress.MOVED);
          assertThat(followed.position()).contains(new FollowedPartition.Position(4, 4, 1, 0));
        });
  }

  @Test
  void anEpochWithoutRecordsIsForgotten() {
    logs.run(
        () -> {
          Replica replica = replica(Durability.REPLICATED);
          take(
              follow(replica, 2, PartitionRegistration.NEVER),
              answer(4).records(records(0, 1, 4)).build());
          replica.log().beginLeading(3, false);
          replica.log().endLeading(3);
          FollowedPartition followed = follow(replica, 4, PartitionRegistration.NEVER);
          assertThat(followed.position().orElseThrow().lastFetchedEpoch()).isEqualTo(3);
          take(followed, diverging(1, 9));
          assertThat(followed.position()).contains(new FollowedPartition.Position(4, 4, 1, 0));
        });
  }

  @Test
  void committedRecordsAreCutOffOnlyAfterAnUncleanElection() {
    logs.run(
        () -> {
          Replica replica = replica(Durability.REPLICATED);
          FollowedPartition followed = follow(replica, 2, PartitionRegistration.NEVER);
          take(followed, answer(4).records(records(0, 1, 2)).build());
          take(followed, answer(4).records(records(2, 1, 2)).build());
          assertThat(take(followed, diverging(1, 2))).isEqualTo(FollowedPartition.Progress.HALTED);
          assertThat(followed.log().logEndOffset()).isEqualTo(4);
          FollowedPartition after = follow(replica, 5, 3);
          assertThat(take(after, diverging(1, 2))).isEqualTo(FollowedPartition.Progress.MOVED);
          assertThat(after.log().logEndOffset()).isEqualTo(2);
          assertThat(after.highWatermark()).isEqualTo(2);
          take(after, answer(4).records(records(2, 4, 2)).build());
          assertThat(take(after, diverging(1, 2)))
              .as("what was committed since the election")
              .isEqualTo(FollowedPartition.Progress.HALTED);
        });
  }

  @Test
  void aCompactedLogIsCopiedAgainAfterAnUncleanElectionEvenWithoutAHighWatermark() {
    logs.run(
        () -> {
          Replica replica = replica(Durability.REPLICATED);
          FollowedPartition followed = follow(replica, 2, PartitionRegistration.NEVER);
          take(followed, answer(0).records(records(0, 1, 2)).build());
          take(followed, answer(0).records(records(2, 1, 2)).build());
          var reshaping = followed.log().reshaping();
          reshaping.roll(0);
          reshaping.noteCompacted(4, reshaping.revision());

          take(follow(replica, 5, 3), diverging(1, 2));

          assertThat(followed.log().logEndOffset()).isZero();
        });
  }

  @Test
  void itBeginsAnewWhereTheLeaderDoes() {
    logs.run(
        () -> {
          FollowedPartition followed =
              follow(replica(Durability.REPLICATED), 4, PartitionRegistration.NEVER);
          take(followed, answer(3).records(records(0, 4, 3)).build());
          FetchResponse.PartitionData.Builder outOfRange =
              answer(-1).errorCode(ErrorCode.OFFSET_OUT_OF_RANGE.code());
          assertThat(take(followed, outOfRange.logStartOffset(-1).build()))
              .isEqualTo(FollowedPartition.Progress.RETRY);
          assertThat(take(followed, outOfRange.logStartOffset(50).build()))
              .isEqualTo(FollowedPartition.Progress.MOVED);
          assertThat(followed.position()).contains(new FollowedPartition.Position(50, 4, -1, 50));
          assertThat(followed.highWatermark()).isEqualTo(50);
        });
  }

  /// Otherwise it could refuse to truncate records that its next leader does not have.
  @Test
  void afterANewBeginningAndACrashOnlyWhatWasCommittedSinceCounts() {
    logs.run(
        () -> {
          Replica replica = replica(Durability.REPLICATED);
          take(
              follow(replica, 2, PartitionRegistration.NEVER),
              answer(9).records(records(0, 1, 9)).build());
          replica.resetTo(0);
          take(
              follow(replica, 4, PartitionRegistration.NEVER),
              answer(0).records(records(0, 3, 5)).build());
        });
    logs.host.kill();
    logs.host.restart();
    logs.open();
    logs.run(
        () -> {
          Replica replica = replica(Durability.REPLICATED);
          assertThat(replica.log().logEndOffset()).isEqualTo(5);
          assertThat(replica.highWatermark()).isZero();
        });
  }

  @Test
  void aLeaderMayStartInTheMiddleOfABatch() {
    logs.run(
        () -> {
          FollowedPartition followed =
              follow(replica(Durability.REPLICATED), 4, PartitionRegistration.NEVER);
          take(
              followed,
              answer(-1).errorCode(ErrorCode.OFFSET_OUT_OF_RANGE.code()).logStartOffset(7).build());
          assertThat(take(followed, answer(10).logStartOffset(7).records(records(5, 4, 5)).build()))
              .isEqualTo(FollowedPartition.Progress.CONTINUE);
          assertThat(followed.position()).contains(new FollowedPartition.Position(10, 4, 4, 5));
          followed.replica().noteCheckpointed(7);
          assertThat(followed.position()).contains(new FollowedPartition.Position(10, 4, 4, 7));
          assertThat(followed.highWatermark()).isEqualTo(10);
        });
  }

  private static FollowedPartition.Progress take(
      FollowedPartition followed, FetchResponse.PartitionData answer) {
    DeferredFlushes flushes = new DeferredFlushes();
    FollowedPartition.Progress progress = followed.take(answer, flushes);
    flushes.handOver();
    return progress;
  }
}
