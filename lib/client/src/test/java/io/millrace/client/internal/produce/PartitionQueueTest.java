package io.millrace.client.internal.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.StoppedClock;
import io.millrace.client.error.ClientException;
import io.millrace.client.produce.Acks;
import io.millrace.client.record.Receipt;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.record.Compression;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class PartitionQueueTest {
  private static final SerializedRecord RECORD =
      new SerializedRecord(0, null, new byte[1], List.of(), 0);

  private final StoppedClock clock = new StoppedClock();
  private final PartitionQueue queue = queue(1);

  private PartitionQueue queue(int batchBytes) {
    return queue(batchBytes, new KnownIdentity());
  }

  private PartitionQueue queue(int batchBytes, Identity identity) {
    return new PartitionQueue(
        new TopicPartition("steps", 0),
        new Uuid(1, 1),
        new ProduceSettings(Acks.ALL, Compression.NONE, batchBytes, 1 << 20, Duration.ofMinutes(2)),
        identity,
        new BufferMemory(clock, 1 << 20),
        new Completions(),
        clock);
  }

  /// Sends records in batches of one. Returns how many were in flight at a time.
  private List<Integer> send(int records) {
    queue.moveTo(this);
    for (int i = 0; i < records; i++) {
      queue.append(RECORD, new CompletableFuture<>());
    }
    List<Integer> atOnce = new ArrayList<>();
    while (queue.backlog() > 0) {
      List<Batch> sent = new ArrayList<>();
      for (var next = queue.take(this); next != null; next = queue.take(this)) {
        sent.add(next.batch());
      }
      atOnce.add(sent.size());
      sent.forEach(batch -> queue.returned(batch, Outcome.stored(0), false));
    }
    return atOnce;
  }

  /// The broker has expired the producer by then, and could accept its second batch before the
  /// first.
  @Test
  void theFirstBatchAfterALongSilenceGoesAlone() {
    assertThat(send(3)).containsExactly(1, 2);
    clock.sleep(Duration.ofMinutes(59));
    assertThat(send(3)).containsExactly(3);
    clock.sleep(Duration.ofDays(1));
    assertThat(send(3)).containsExactly(1, 2);
  }

  /// The record is isolated by splitting its batch repeatedly.
  @Test
  void aRecordThatIsTooLargeMakesNoSmallBatchesOfTheOthers() {
    int limit = 10_000;
    PartitionQueue large = queue(1 << 20);
    large.moveTo(this);
    CompletableFuture<Receipt> refused = new CompletableFuture<>();
    for (int i = 0; i < 256; i++) {
      large.append(RECORD, new CompletableFuture<>());
    }
    large.append(new SerializedRecord(0, null, new byte[limit], List.of(), 0), refused);
    while (large.backlog() > 0) {
      var next = Objects.requireNonNull(large.take(this));
      boolean isTooLarge = next.batch().bytes(next.producer()).remaining() > limit;
      ErrorCode code = isTooLarge ? ErrorCode.MESSAGE_TOO_LARGE : ErrorCode.NONE;
      large.returned(next.batch(), new Outcome(code, 0, null, List.of()), false);
      large.resume();
    }
    assertThat(refused).isCompletedExceptionally();
    for (int i = 0; i < 100; i++) {
      large.append(RECORD, new CompletableFuture<>());
    }
    assertThat(Objects.requireNonNull(large.take(this)).batch().count()).isEqualTo(100);
  }

  /// A retry by topic name could reach a recreated topic.
  @Test
  void whatIsOnItsWayToADeletedTopicIsNotSentAgain() {
    queue.moveTo(this);
    List<CompletableFuture<Receipt>> receipts =
        List.of(new CompletableFuture<>(), new CompletableFuture<>());
    queue.append(RECORD, receipts.getFirst());
    Batch sent = Objects.requireNonNull(queue.take(this)).batch();
    queue.close(new ClientException.Aborted("the topic was deleted", null));
    queue.append(RECORD, receipts.getLast());
    assertThat(queue.returned(sent, Outcome.lost("the connection was cut"), false))
        .isEqualTo(PartitionQueue.Next.NOTHING);
    assertThat(receipts).allMatch(CompletableFuture::isCompletedExceptionally);
  }

  @Test
  void aRecordThatMayBeStoredIsNotReportedAsRefused() {
    queue.moveTo(this);
    CompletableFuture<Receipt> receipt = new CompletableFuture<>();
    queue.append(RECORD, receipt);
    queue.returned(next(queue).batch(), Outcome.lost("the connection was cut"), false);
    queue.close(
        new ClientException.Refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "it was deleted"));
    assertThat(receipt.exceptionNow())
        .isInstanceOf(ClientException.TimedOut.class)
        .hasMessageContainingAll("may or may not be stored", "it was deleted");
  }

  /// Puts two batches in flight, after one that was stored.
  private List<Batch> sendTwo(PartitionQueue to) {
    to.moveTo(this);
    for (int i = 0; i < 3; i++) {
      to.append(RECORD, new CompletableFuture<>());
    }
    to.returned(next(to).batch(), Outcome.stored(0), false);
    return List.of(next(to).batch(), next(to).batch());
  }

  private PartitionQueue.Shipment next(PartitionQueue of) {
    return Objects.requireNonNull(of.take(this));
  }

  private static Outcome refused(ErrorCode code) {
    return new Outcome(code, -1, null, List.of());
  }

  @Test
  void aTransactionSurvivesABatchThatFollowsARepeatedOne() {
    PartitionQueue inTransaction =
        queue(
            1,
            new KnownIdentity() {
              @Override
              public String transactionalId() {
                return "billing";
              }
            });
    List<Batch> sent = sendTwo(inTransaction);
    inTransaction.returned(sent.getFirst(), refused(ErrorCode.NOT_ENOUGH_REPLICAS), false);
    inTransaction.returned(sent.getLast(), refused(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER), false);
    inTransaction.resume();
    assertThat(List.of(next(inTransaction).batch(), next(inTransaction).batch())).isEqualTo(sent);
  }

  /// Another partition has exhausted the producer id's epochs.
  @Test
  void aBatchThatMayBeStoredKeepsItsProducerId() {
    long[] id = {7};
    PartitionQueue renamed =
        queue(
            1,
            new KnownIdentity() {
              @Override
              public ProducerId current() {
                return new ProducerId(id[0], (short) 0);
              }
            });
    sendTwo(renamed).forEach(batch -> renamed.returned(batch, Outcome.lost("cut off"), false));
    id[0] = 8;
    renamed.resume();
    PartitionQueue.Shipment again = next(renamed);
    assertThat(again.producer().id()).isEqualTo(7);
    assertThat(again.batch().sequence).isEqualTo(1);
  }

  /// Sends two batches whose responses are lost, and then retries them.
  private List<Batch> repeatTwo() {
    sendTwo(queue).forEach(batch -> queue.returned(batch, Outcome.lost("cut off"), false));
    queue.resume();
    return List.of(next(queue).batch(), next(queue).batch());
  }

  /// After a restart, Apache Kafka knows only a producer's last batch. Resending the previous one
  /// under a new epoch would store it twice.
  @Test
  void aRepeatedBatchThatIsOutOfOrderMayBeStored() {
    List<Batch> sent = repeatTwo();
    queue.returned(sent.getFirst(), refused(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER), false);
    queue.returned(sent.getLast(), Outcome.stored(2), false);
    assertThat(sent.getFirst().receipt(0).exceptionNow())
        .isInstanceOfSatisfying(
            ClientException.TimedOut.class, e -> assertThat(e.mayHaveHappened()).isTrue());
    assertThat(sent.getLast().receipt(0).resultNow().offset()).isEqualTo(2);
    assertThat(queue.backlog()).isZero();
  }

  private static List<Batch> noteEnds(List<Batch> batches) {
    List<Batch> ended = new ArrayList<>();
    for (Batch batch : batches) {
      var _ = batch.receipt(0).whenComplete((_, _) -> ended.add(batch));
    }
    return ended;
  }

  @Test
  void aStoredBatchCompletesAfterAnEarlierOneThatFails() {
    List<Batch> sent = repeatTwo();
    List<Batch> ended = noteEnds(sent);
    queue.returned(sent.getFirst(), refused(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER), false);
    queue.returned(sent.getLast(), Outcome.stored(2), false);
    assertThat(ended).isEqualTo(sent);
  }

  enum End {
    STORED,
    REFUSED,
    EXPIRED,
    CLOSED
  }

  @ParameterizedTest
  @EnumSource
  void aStoredBatchCompletesAfterAnEarlierOneThatIsRetried(End end) {
    List<Batch> sent = sendTwo(queue);
    List<Batch> ended = noteEnds(sent);
    queue.returned(sent.getFirst(), refused(ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND), false);
    queue.returned(sent.getLast(), Outcome.stored(2), false);
    List<CompletableFuture<Receipt>> toFlush = new ArrayList<>();
    queue.addUnfinished(toFlush);
    assertThat(toFlush).hasSize(2).noneMatch(CompletableFuture::isDone);

    queue.resume();
    switch (end) {
      case STORED -> queue.returned(next(queue).batch(), Outcome.stored(1), false);
      case REFUSED -> queue.returned(next(queue).batch(), refused(ErrorCode.INVALID_RECORD), false);
      case EXPIRED -> {
        clock.sleep(Duration.ofMinutes(3));
        queue.expire();
      }
      case CLOSED -> queue.abandon(new ClientException.Closed("the client was closed"));
    }
    assertThat(ended).isEqualTo(sent);
    assertThat(sent.getLast().receipt(0).resultNow().offset()).isEqualTo(2);
  }

  @Test
  void noBatchOvertakesAStoredOneThatATimeoutHasReleased() {
    List<Batch> sent = sendTwo(queue);
    queue.returned(sent.getFirst(), refused(ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND), false);
    queue.returned(sent.getLast(), Outcome.stored(2), false);
    queue.resume();
    CompletableFuture<Boolean> wasTurnedAway =
        sent.getFirst()
            .receipt(0)
            .handle(
                (_, _) -> {
                  queue.append(RECORD, new CompletableFuture<>());
                  return queue.take(this) == null;
                });
    clock.sleep(Duration.ofMinutes(3));

    assertThat(queue.expire()).isEqualTo(PartitionQueue.Next.PLACE);
    assertThat(wasTurnedAway).isCompletedWithValue(true);
    assertThat(queue.take(this)).isNotNull();
  }

  @Test
  void theCallbackOfAMereTimeoutHoldsUpNoSender() {
    CompletableFuture<Receipt> late = new CompletableFuture<>();
    CompletableFuture<Boolean> wasSent =
        late.handle(
            (_, _) -> {
              queue.append(RECORD, new CompletableFuture<>());
              return queue.take(this) != null;
            });
    queue.moveTo(this);
    queue.append(RECORD, late);
    clock.sleep(Duration.ofMinutes(3));

    queue.expire();

    assertThat(wasSent).isCompletedWithValue(true);
  }

  @Test
  void aNewRecordDoesNotJoinARetryThatALaterBatchHasPassed() {
    PartitionQueue large =
        queue(
            1 << 20,
            new KnownIdentity() {
              @Override
              public ProducerId current() {
                return ProducerId.NONE;
              }
            });
    large.moveTo(this);
    large.append(RECORD, new CompletableFuture<>());
    large.append(RECORD, new CompletableFuture<>());
    PartitionQueue.Shipment first = next(large);
    assertThat(first.batch().bytes(first.producer()).remaining()).isPositive();
    large.append(RECORD, new CompletableFuture<>());
    Batch second = next(large).batch();
    large.returned(
        first.batch(), new Outcome(ErrorCode.INVALID_RECORD, -1, null, List.of(0)), false);
    large.returned(second, Outcome.stored(0), false);

    large.append(RECORD, new CompletableFuture<>());

    assertThat(large.backlog()).isEqualTo(2);
  }

  @Test
  void aNewLeaderGetsNoBatchUntilTheCallbacksHaveEnded() {
    Object newLeader = new Object();
    CompletableFuture<Receipt> first = new CompletableFuture<>();
    CompletableFuture<Boolean> wasTurnedAway =
        first.thenApply(
            _ -> {
              queue.append(RECORD, new CompletableFuture<>());
              queue.moveTo(newLeader);
              return queue.take(newLeader) == null;
            });
    queue.moveTo(this);
    queue.append(RECORD, first);

    assertThat(queue.returned(next(queue).batch(), Outcome.stored(0), false))
        .isEqualTo(PartitionQueue.Next.PLACE);
    assertThat(wasTurnedAway).isCompletedWithValue(true);
    assertThat(queue.take(newLeader)).isNotNull();
  }

  @Test
  void aBatchThatIsOutOfOrderAtItsFirstAttemptIsSentAgain() {
    List<Batch> sent = sendTwo(queue);
    sent.forEach(
        batch -> queue.returned(batch, refused(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER), false));
    assertThat(sent).noneMatch(batch -> batch.receipt(0).isDone());
    assertThat(queue.backlog()).isPositive();
  }

  @Test
  void aBatchAfterOneThatWasRefusedCannotBeStoredAndIsSentAgain() {
    List<Batch> sent = sendTwo(queue);
    queue.returned(sent.getFirst(), refused(ErrorCode.NOT_ENOUGH_REPLICAS), false);
    queue.returned(sent.getLast(), Outcome.lost("cut off"), false);
    queue.resume();
    assertThat(List.of(next(queue).batch(), next(queue).batch())).isEqualTo(sent);
    queue.returned(sent.getFirst(), refused(ErrorCode.INVALID_RECORD), false);
    queue.returned(sent.getLast(), refused(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER), false);
    assertThat(sent.getFirst().receipt(0)).isCompletedExceptionally();
    assertThat(sent.getLast().receipt(0)).isNotDone();
  }

  /// A setting of the topic has changed after the first attempt was stored.
  @ParameterizedTest
  @EnumSource(names = {"INVALID_RECORD", "MESSAGE_TOO_LARGE"})
  void noPartOfARefusedRetryIsSentUnderANewEpoch(ErrorCode code) {
    PartitionQueue large = queue(1 << 20);
    large.moveTo(this);
    CompletableFuture<Receipt> valid = new CompletableFuture<>();
    large.append(RECORD, valid);
    large.append(RECORD, new CompletableFuture<>());
    PartitionQueue.Shipment first = next(large);
    assertThat(first.batch().bytes(first.producer()).remaining()).isPositive();
    large.returned(first.batch(), Outcome.lost("cut off"), false);
    large.resume();
    large.returned(next(large).batch(), new Outcome(code, -1, null, List.of(1)), false);
    while (large.resume()) {
      PartitionQueue.Shipment part = next(large);
      assertThat(part.producer()).isEqualTo(first.producer());
      large.returned(part.batch(), refused(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER), false);
    }
    assertThat(valid.exceptionNow())
        .isInstanceOfSatisfying(
            ClientException.TimedOut.class, e -> assertThat(e.mayHaveHappened()).isTrue());
  }
}
