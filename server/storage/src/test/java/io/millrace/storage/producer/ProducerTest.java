package io.millrace.storage.producer;

import static io.millrace.storage.Fixture.CONFIG;
import static io.millrace.storage.Fixture.append;
import static io.millrace.storage.Fixture.ofProducer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.storage.Fixture;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.log.AppendResult;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.recovery.RecoveryCase;
import io.millrace.storage.segment.DamagedBatchException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ProducerTest {
  @TempDir Path path;
  private LogDirectory directory;
  private PartitionLog log;

  @BeforeEach
  void open() throws IOException {
    directory = Fixture.open(path);
    log = Fixture.openLog(directory, CONFIG);
  }

  @AfterEach
  void close() throws IOException {
    directory.close();
  }

  private void reopen() throws IOException {
    directory.close();
    open();
  }

  private void crash(Path copy) throws IOException {
    Fixture.copy(path, copy);
    directory.close();
    path = copy;
    open();
  }

  private void assertRefused(int epoch, int sequence, ErrorCode code) {
    assertThatThrownBy(() -> append(log, ofProducer(9, epoch, sequence, 2)))
        .isInstanceOfSatisfying(
            InvalidBatchException.class, e -> assertThat(e.errorCode()).isEqualTo(code));
  }

  /// Ten batches of two records each: sequences 0 to 19, offsets alike.
  private void appendTen() throws IOException {
    for (int i = 0; i < 10; i++) {
      assertThat(append(log, ofProducer(9, 0, 2 * i, 2)).baseOffset()).isEqualTo(2L * i);
    }
  }

  private void assertWindow() throws IOException {
    for (int i = 5; i < 10; i++) {
      AppendResult result = append(log, ofProducer(9, 0, 2 * i, 2));
      assertThat(result).isEqualTo(new AppendResult(2L * i, 2L * i + 1, -1, 0, true));
    }
    assertThat(append(log, ofProducer(9, 0, 8, 2)))
        .as("before the window")
        .isEqualTo(new AppendResult(AppendResult.FORGOTTEN, 9, -1, 0, true));
    assertThat(append(log, ofProducer(9, 0, 2, 2)).duplicate()).isTrue();
    assertRefused(0, 9, ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    assertRefused(0, 21, ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    assertThat(log.logEndOffset()).isEqualTo(20);
  }

  @Test
  void answersADuplicateWithItsFirstOffset() throws IOException {
    appendTen();
    assertWindow();
  }

  @Test
  void keepsTheWindowOverARestart() throws IOException {
    appendTen();
    reopen();
    assertThat(log.damage().cases()).containsExactly(RecoveryCase.CLEAN);
    assertWindow();
    append(log, ofProducer(9, 0, 20, 2));
  }

  @Test
  void collectsTheWindowAfterACrash(@TempDir Path copy) throws IOException {
    appendTen();
    log.flush();
    crash(copy.resolve("1"));
    assertWindow();
  }

  @Test
  void collectsTheWindowAfterACrashFromSnapshotAndTail(@TempDir Path copy) throws IOException {
    for (int i = 0; i < 8; i++) {
      append(log, ofProducer(9, 0, 2 * i, 2));
    }
    reopen();
    append(log, ofProducer(9, 0, 16, 2));
    directory.checkpoint();
    append(log, ofProducer(9, 0, 18, 2));
    log.flush();
    crash(copy.resolve("1"));
    assertThat(log.damage().cases()).doesNotContain(RecoveryCase.SNAPSHOT_REBUILT);
    assertWindow();
  }

  @Test
  void aCrashBringsNoProducerBackThatHadExpiredBeforeARoll(@TempDir Path copy) throws IOException {
    append(log, ofProducer(9, 0, 0, 2));
    log.reshaping().roll(0);
    append(log, ofProducer(9, 0, 2, 2));
    assertThat(log.expireProducers(Long.MAX_VALUE, 0)).isOne();
    log.reshaping().roll(0);
    append(log, ofProducer(10, 0, 0, 2));
    log.flush();
    crash(copy.resolve("1"));
    assertThat(log.activeProducers()).extracting(ActiveProducer::producerId).containsExactly(10L);
  }

  @Test
  void collectsProducersFromTheLogIfTheSnapshotIsDamaged() throws IOException {
    appendTen();
    directory.close();
    Path snapshot = Fixture.file(path, 20, LogNames.SNAPSHOT);
    byte[] bytes = Files.readAllBytes(snapshot);
    bytes[20] ^= 1;
    Files.write(snapshot, bytes);
    open();
    assertThat(log.damage().cases()).contains(RecoveryCase.SNAPSHOT_REBUILT);
    assertWindow();
  }

  /// The positions of the attributes, the producer id, its epoch, the sequence and the count in a
  /// header.
  static IntStream bytesAboutTheProducer() {
    return IntStream.concat(IntStream.of(22), IntStream.range(43, 61));
  }

  /// Flips a bit of the second-to-last batch. In the attributes it makes the batch transactional.
  private void damageHeader(int position) throws IOException {
    Path segment = Fixture.logFile(path, 0);
    byte[] bytes = Files.readAllBytes(segment);
    bytes[bytes.length - 2 * ofProducer(9, 0, 0, 2).remaining() + position] ^= 0x10;
    Files.write(segment, bytes);
  }

  @ParameterizedTest
  @MethodSource("bytesAboutTheProducer")
  void aDamagedHeaderInventsNoProducerOrTransaction(int position) throws IOException {
    appendTen();
    directory.close();
    damageHeader(position);
    Files.delete(Fixture.file(path, 20, LogNames.SNAPSHOT));
    open();
    assertThat(log.damage().cases()).contains(RecoveryCase.DAMAGED_BELOW_FLUSHED);
    assertThat(log.activeProducers())
        .extracting("producerId", "transactionStartOffset")
        .containsExactly(tuple(9L, -1L));
    append(log, ofProducer(9, 0, 20, 2));
  }

  @ParameterizedTest
  @MethodSource("bytesAboutTheProducer")
  void aTruncationWaitsForTheRepairOfADamagedHeader(int position) throws IOException {
    appendTen();
    damageHeader(position);
    assertThatThrownBy(() -> log.truncateTo(18)).isInstanceOf(DamagedBatchException.class);
    assertWindow();
  }

  @Test
  void fencesOldEpochs() throws IOException {
    append(log, ofProducer(9, 3, 0, 2));
    assertRefused(2, 2, ErrorCode.INVALID_PRODUCER_EPOCH);
    assertRefused(4, 2, ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    append(log, ofProducer(9, 4, 0, 2));
    assertRefused(3, 2, ErrorCode.INVALID_PRODUCER_EPOCH);
    assertThat(log.logEndOffset()).isEqualTo(4);
  }

  /// Appends a batch that the log would reject from a client.
  private void replicate(ByteBuffer batch) throws IOException {
    log.append(batch.putLong(0, log.logEndOffset()), 0, AppendOrigin.REPLICATION);
  }

  @Test
  void anUnknownProducerBeginsWithAnySequence() throws IOException {
    append(log, ofProducer(9, 5, 2, 2));
    append(log, ofProducer(9, 5, 4, 2));
    assertRefused(5, 7, ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    append(log, ofProducer(10, 0, Integer.MAX_VALUE, 2));
    append(log, ofProducer(10, 0, 1, 2));
    assertThat(log.logEndOffset()).isEqualTo(8);
  }

  /// The producer's first batches may still be in flight to the previous leader. A client retries a
  /// batch only after those have a response.
  @Test
  void anUnknownProducerSendsItsFirstBatchTwiceAfterAChangeOfLeadership() throws IOException {
    log.beginLeading(0, true);
    assertRefused(5, 2, ErrorCode.NOT_ENOUGH_REPLICAS);
    assertRefused(5, 4, ErrorCode.NOT_ENOUGH_REPLICAS);
    append(log, ofProducer(9, 5, 2, 2));
    append(log, ofProducer(9, 5, 4, 2));
    assertThat(log.logEndOffset()).isEqualTo(4);
  }

  @Test
  void whatIsOnItsWayFromTheLeaderBeforeComesFirst() throws IOException {
    log.beginLeading(0, true);
    assertRefused(5, 2, ErrorCode.NOT_ENOUGH_REPLICAS);
    append(log, ofProducer(9, 5, 0, 2));
    append(log, ofProducer(9, 5, 2, 2));
    assertThat(log.logEndOffset()).isEqualTo(4);
  }

  @Test
  void withoutAnotherLeaderNothingIsHeldBack() throws IOException {
    log.beginLeading(0, true);
    log.beginLeading(1, false);
    log.append(ofProducer(10, 5, 7, 2), 1, AppendOrigin.CLIENT);
    assertThat(log.logEndOffset()).isEqualTo(2);
  }

  @Test
  void whatWasBeforeTheFirstKnownBatchIsNotKnown() throws IOException {
    replicate(ofProducer(9, 5, 77, 2));
    assertRefused(5, 78, ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    // It is unknown whether that batch was ever appended.
    assertRefused(5, 75, ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    append(log, ofProducer(9, 5, 79, 2));
  }

  @Test
  void wrapsSequences() throws IOException {
    replicate(ofProducer(9, 0, Integer.MAX_VALUE - 1, 1));
    append(log, ofProducer(9, 0, Integer.MAX_VALUE, 3));
    assertThat(append(log, ofProducer(9, 0, Integer.MAX_VALUE, 3)).duplicate()).isTrue();
    append(log, ofProducer(9, 0, 2, 1));
    assertThat(log.logEndOffset()).isEqualTo(5);
  }

  @Test
  void aProducerThatBeginsAtZeroAgainSendsNoDuplicates() throws IOException {
    appendTen();
    assertThat(append(log, sentAt(2, 5_000)).duplicate()).as("whatever its time").isTrue();

    assertOutOfOrder(sentAt(0, 1));
    assertOutOfOrder(sentAt(2, 1));
  }

  @Test
  void oldRetriesAreKnownAgainOnceTheProducerHasContinuedInOrder() throws IOException {
    appendTen();
    assertOutOfOrder(sentAt(0, 1));

    assertThat(append(log, sentAt((int) log.logEndOffset(), 2_000)).duplicate()).isFalse();

    assertThat(append(log, sentAt(2, 1)).duplicate()).isTrue();
  }

  @Test
  void afterALeaderChangeOnlyAnOlderFirstBatchIsARetry() throws IOException {
    appendTen();
    log.beginLeading(0, true);

    assertThat(append(log, sentAt(0, 1)).duplicate()).isTrue();
    assertOutOfOrder(sentAt(0, 1_001));
  }

  private void assertOutOfOrder(ByteBuffer batch) {
    assertThatThrownBy(() -> append(log, batch))
        .isInstanceOfSatisfying(
            InvalidBatchException.class,
            e -> assertThat(e.errorCode()).isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER));
  }

  /// The topic was renamed and renamed back. With LogAppendTime, a retry has another timestamp.
  @Test
  void aRetryOfABatchFromAfterARenameIsADuplicate() throws IOException {
    append(log, sentAt(0, 1000));
    log.noteRenamed(1);
    append(log, sentAt(2, 2000));
    assertThat(append(log, sentAt(2, 3000)).duplicate()).isTrue();
    assertThat(append(log, sentAt(0, 1000)).duplicate()).isTrue();
  }

  @Test
  void theFirstBatchOfALogThatWasEmptyAtTheRenameIsNotRepeated() throws IOException {
    log.beginLeading(3, false);
    log.noteRenamed(3, _ -> false);
    assertThat(appendIn(3, sentAt(0, 1000)).duplicate()).isFalse();
    assertThat(appendIn(3, sentAt(0, 1000)).duplicate()).isTrue();
  }

  /// The sequence number is before, in, right after and far after those of the former name.
  @ParameterizedTest
  @ValueSource(ints = {2, 18, 20, 30})
  void afterARenameNoBatchOvertakesTheFirst(int sequence) throws IOException {
    appendTen();
    log.beginLeading(3, false);
    log.noteRenamed(3, _ -> false);
    assertThatThrownBy(() -> appendIn(3, sentAt(sequence, 1000)))
        .isInstanceOfSatisfying(
            InvalidBatchException.class,
            e -> assertThat(e.errorCode()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS));
    for (int each = 0; each <= sequence; each += 2) {
      assertThat(appendIn(3, sentAt(each, 1000)).baseOffset()).isEqualTo(20 + each);
    }
  }

  @Test
  void aBatchThatWasHeldBackDoesNotPassWhileAnEarlierOneIs() throws IOException {
    log.beginLeading(3, true);
    for (int sequence : new int[] {6, 4, 6}) {
      assertThatThrownBy(() -> appendIn(3, sentAt(sequence, 1000)))
          .hasMessageContaining("a retry will be accepted");
    }
    assertThat(appendIn(3, sentAt(4, 1000)).baseOffset()).isZero();
    assertThat(appendIn(3, sentAt(6, 1000)).baseOffset()).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({"0, false", "3, true"})
  void theNameOfABatchIsKnownWhenTheLogHasLostIt(int epoch, boolean isRetry) throws IOException {
    appendIn(epoch, sentAt(0, 1000));
    appendIn(epoch, sentAt(2, 1000));
    log.beginLeading(4, false);
    log.noteCommitted(4);
    assertThat(log.advanceLogStartOffset(4)).isEqualTo(4);
    reopen();
    log.beginLeading(5, false);
    log.noteRenamed(3, _ -> false);
    assertThat(appendIn(5, sentAt(0, 1000)).duplicate()).isEqualTo(isRetry);
  }

  /// The topic has its first name in the epochs 0 and 2, and another one in between.
  @ParameterizedTest
  @CsvSource({"0, true", "1, false"})
  void onlyABatchThatWasSentToThisNameCanBeRetried(int epoch, boolean isRetry) throws IOException {
    appendIn(epoch, sentAt(0, 1000));
    log.beginLeading(2, false);
    log.noteRenamed(2, each -> each == 0);
    assertThat(appendIn(2, sentAt(0, 1000)).duplicate()).isEqualTo(isRetry);
  }

  @Test
  void retriesFindTheirOriginalsWhenTheTopicHasItsNameBack() throws IOException {
    for (int sequence = 0; sequence < 20; sequence += 2) {
      appendIn(0, sentAt(sequence, 1000));
    }
    log.beginLeading(1, false);
    log.noteRenamed(1, _ -> false);
    assertThat(appendIn(1, sentAt(0, 1000)).baseOffset()).isEqualTo(20);
    log.beginLeading(2, false);
    log.noteRenamed(2, each -> each == 0);

    assertThat(log.knowsSequenceOf(9)).isFalse();
    assertThatThrownBy(() -> appendIn(2, sentAt(2, 1000))).hasMessageContaining("was renamed");
    assertThat(appendIn(2, sentAt(2, 1000)).duplicate()).as("before the window").isTrue();
    assertThat(appendIn(2, sentAt(18, 1000)).baseOffset()).isEqualTo(18);
    assertThatThrownBy(() -> appendIn(2, sentAt(20, 1000))).hasMessageContaining("was renamed");
    assertThat(appendIn(2, sentAt(20, 1000)).baseOffset()).isEqualTo(22);
    assertThat(log.knowsSequenceOf(9)).isTrue();
  }

  /// The producer's batch 0 went to another topic of the same name. The sequence number is before
  /// or among the remembered ones.
  @ParameterizedTest
  @CsvSource({"2, false", "18, false", "2, true", "18, true"})
  void aProducerMayHaveBegunAgainWhileTheTopicWasDeleted(int sequence, boolean wasRenamed)
      throws IOException {
    for (int each = 0; each < 20; each += 2) {
      appendIn(0, sentAt(each, 1000));
    }
    if (wasRenamed) {
      log.beginLeading(1, false);
      appendIn(1, ofProducer(10, 0, 0, 2));
      log.noteRenamed(2, each -> each == 0);
    }
    log.beginLeading(2, false);
    log.noteUndeleted(2, 2);
    long end = log.logEndOffset();

    assertThat(appendIn(2, sentAt(16, 1000)).baseOffset()).as("a retry").isEqualTo(16);
    assertThatThrownBy(() -> appendIn(2, sentAt(sequence, 2000))).hasMessageContaining("undeleted");
    assertThat(appendIn(2, sentAt(sequence, 2000)).baseOffset()).isEqualTo(end);
    assertThat(appendIn(2, sentAt(sequence, 2000)).duplicate()).isTrue();
    assertThat(appendIn(2, sentAt(sequence + 2, 2000)).baseOffset()).isEqualTo(end + 2);
  }

  @Test
  void moreProducersThanCanBeHeldBackGetTheirTurn() throws IOException {
    log.beginLeading(0, true);
    for (int round = 0; round < 4; round++) {
      for (int producer = 0; producer < 1100; producer++) {
        try {
          append(log, ofProducer(producer, 0, 7, 1));
        } catch (InvalidBatchException e) {
          assertThat(e.errorCode()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
        }
      }
    }
    assertThat(log.logEndOffset()).isEqualTo(1100);
  }

  @ParameterizedTest
  @CsvSource({"1000, true", "1001, false"})
  void withLogAppendTimeTheContentTellsARetry(long timestamp, boolean isRetry) {
    ByteBuffer first = sentAt(0, 1000);
    appendedAt(5000, first);
    ProducerStates written = new ProducerStates(1);
    written.add(first, 0, 0);
    ProducerStates read = new ProducerStates(1);
    assertThat(ProducerSnapshot.read(ProducerSnapshot.encode(written), read, 0)).isTrue();

    Renaming back = new Renaming.WithNewId(2, each -> each == 0, _ -> null);
    BatchCursor second = appendedAt(6000, sentAt(0, timestamp));
    assertThat(back.isRestart(read.all().iterator().next(), second, 0)).isEqualTo(!isRetry);
  }

  private static BatchCursor appendedAt(long timeMs, ByteBuffer bytes) {
    BatchCursor batch = RecordBatches.over(bytes);
    assertThat(batch.next()).isTrue();
    batch.setLogAppendTime(timeMs);
    return batch;
  }

  private AppendResult appendIn(int leaderEpoch, ByteBuffer batch) throws IOException {
    return log.append(batch, leaderEpoch, AppendOrigin.CLIENT);
  }

  private static ByteBuffer sentAt(int sequence, long timestamp) {
    return Fixture.batch(
        new RecordBatchBuilder().producer(9, (short) 0, sequence), 2, 10, timestamp);
  }

  @Test
  void aProducerThatBeganAtZeroGoesOnAfterTheWrap() throws IOException {
    replicate(ofProducer(9, 0, 0, 1));
    for (int left = ProducerState.WINDOW - 1; left >= 0; left--) {
      replicate(ofProducer(9, 0, Integer.MAX_VALUE - left, 1));
    }
    assertThat(append(log, ofProducer(9, 0, Integer.MAX_VALUE - 10, 1)).duplicate()).isTrue();

    for (int sequence = 0; sequence < 10; sequence++) {
      assertThat(append(log, ofProducer(9, 0, sequence, 1)).duplicate()).isFalse();
    }

    assertThat(log.logEndOffset()).isEqualTo(16);
  }

  @Test
  void forgetsTheLongestSilentBeyondTheLimit() throws IOException {
    directory.close();
    directory =
        LogDirectory.open(Fixture.host(), path, Fixture.OPTIONS.withMaxProducersPerPartition(100));
    log = Fixture.openLog(directory, CONFIG);
    append(log, ofProducer(1_000_000, 0, 0, 1));
    for (int i = 0; i < 500; i++) {
      append(log, ofProducer(i, 0, 0, 1));
      if (i % 50 == 0) {
        append(log, ofProducer(1_000_000, 0, 1 + i / 50, 1));
      }
    }
    assertThat(log.activeProducers()).hasSize(100);
    assertThat(append(log, ofProducer(1_000_000, 0, 10, 1)).duplicate()).isTrue();
  }

  @Test
  void expiresProducersThatAreSilent() throws IOException {
    append(log, ofProducer(9, 0, 0, 1));
    long now = System.currentTimeMillis();
    assertThat(log.expireProducers(now + 1000, 100_000)).isZero();
    assertThat(log.expireProducers(now + 200_000, 100_000)).isEqualTo(1);
    append(log, ofProducer(9, 1, 0, 1));
  }
}
