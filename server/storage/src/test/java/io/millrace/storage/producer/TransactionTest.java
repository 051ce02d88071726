package io.millrace.storage.producer;

import static io.millrace.storage.Fixture.append;
import static io.millrace.storage.Fixture.appendInTransaction;
import static io.millrace.storage.Fixture.batch;
import static io.millrace.storage.Fixture.end;
import static io.millrace.storage.Fixture.inTransaction;
import static io.millrace.storage.Fixture.ofProducer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.Fixture;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.health.DamageReports;
import io.millrace.storage.log.AppendResult;
import io.millrace.storage.log.OffsetOutOfRangeException;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.segment.AbortedTransaction;
import io.millrace.storage.segment.DamagedBatchException;
import io.millrace.storage.segment.LogSlice;
import io.millrace.storage.segment.TransactionIndex;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Transactions in a log: which batches and markers are accepted, and what readers of committed
/// records see.
final class TransactionTest {
  private static final short TV2 = 2;
  private static final LogConfig SMALL_SEGMENTS =
      ConfigBuilder.from(Fixture.CONFIG).segmentBytes(1000).build();

  @TempDir Path path;
  private LogDirectory directory;
  private PartitionLog log;

  @BeforeEach
  void open() throws IOException {
    directory = Fixture.open(path);
    log = Fixture.openLog(directory, SMALL_SEGMENTS);
  }

  @AfterEach
  void close() throws IOException {
    directory.close();
  }

  private static void assertRefused(ErrorCode code, ThrowingCallable append) {
    assertThatThrownBy(append)
        .isInstanceOfSatisfying(
            InvalidBatchException.class, e -> assertThat(e.errorCode()).isEqualTo(code));
  }

  private long lastStableOffset(long highWatermark) {
    log.noteCommitted(highWatermark);
    return Math.min(highWatermark, log.firstUnstableOffset());
  }

  @Test
  void anOpenTransactionHoldsReadersBack() throws IOException {
    append(log, batch(3, 10, 1));
    assertThat(log.firstUnstableOffset()).isEqualTo(Long.MAX_VALUE);
    appendInTransaction(log, 1, 0, 0, 2);
    appendInTransaction(log, 2, 0, 0, 2);
    appendInTransaction(log, 1, 0, 2, 2);
    assertThat(lastStableOffset(9)).isEqualTo(3);
    assertThat(end(log, 1, 0, true).baseOffset()).isEqualTo(9);
    // The marker is there, but could still be lost.
    assertThat(lastStableOffset(9)).isEqualTo(3);
    assertThat(lastStableOffset(10)).isEqualTo(5);
    end(log, 2, 0, false);
    assertThat(lastStableOffset(10)).isEqualTo(5);
    assertThat(lastStableOffset(11)).isEqualTo(11);
    assertThat(log.firstUnstableOffset()).isEqualTo(Long.MAX_VALUE);
    assertThat(log.abortedTransactions(0, 11).orThrow())
        .containsExactly(new AbortedTransaction(2, 5, 10, 11));
  }

  @Test
  void anOpenTransactionMayReachBelowTheLogStart() throws IOException {
    appendInTransaction(log, 1, 0, 0, 2);
    append(log, batch(8, 10, 1));
    log.advanceLogStartOffset(6);
    assertThat(lastStableOffset(10)).isEqualTo(6);
    end(log, 1, 0, false);
    assertThat(lastStableOffset(11)).isEqualTo(11);
    assertThat(log.abortedTransactions(6, 11).orThrow())
        .containsExactly(new AbortedTransaction(1, 0, 10, 11));
  }

  @Test
  void segmentsGoWithTheirIndexes() throws IOException {
    for (int i = 0; i < 60; i++) {
      appendInTransaction(log, 1, i, 0, 2);
      log.appendMarker(1, (short) (i + 1), 0, i % 2 == 0, TV2, 0);
    }
    assertThat(Fixture.names(path).stream().filter(name -> name.endsWith(".txnindex")))
        .hasSizeGreaterThan(5);
    lastStableOffset(log.logEndOffset());
    log.flush();
    long start = log.advanceLogStartOffset(log.view().segments().get(4).baseOffset());
    assertThat(log.reshaping().deleteExpired(0)).isEqualTo(4);
    directory.home().deletions().runDue(() -> {});
    assertThat(Fixture.names(path))
        .noneMatch(name -> name.endsWith(".deleted"))
        .filteredOn(name -> name.endsWith(".txnindex"))
        .allMatch(name -> LogNames.offset(name, ".txnindex").orElseThrow() >= start);
    assertThat(log.abortedTransactions(start, log.logEndOffset()).orThrow())
        .isNotEmpty()
        .allMatch(aborted -> aborted.lastOffset() >= start);
  }

  /// A reader has the records of the first segment, and asks for their aborted transactions after
  /// retention has deleted it.
  @Test
  void nobodyKnowsWhatWasAbortedInADeletedSegment() throws IOException {
    for (int i = 0; i < 30; i++) {
      appendInTransaction(log, 1, i, 0, 2);
      log.appendMarker(1, (short) (i + 1), 0, false, TV2, 0);
    }
    lastStableOffset(log.logEndOffset());
    log.flush();
    try (LogSlice slice = log.read(0, 1 << 20, log.logEndOffset(), true).orThrow()) {
      assertThat(log.abortedTransactions(0, slice.endOffset()).orThrow()).isNotEmpty();
      log.advanceLogStartOffset(log.view().segments().get(2).baseOffset());
      assertThat(log.reshaping().deleteExpired(0)).isEqualTo(2);
      assertThatThrownBy(() -> log.abortedTransactions(0, slice.endOffset()))
          .isInstanceOf(OffsetOutOfRangeException.class);
    }
  }

  @Test
  void aBatchNeedsAVerificationToOpenATransaction() throws IOException {
    assertThat(log.needsVerification(1, (short) 0)).isTrue();
    assertRefused(ErrorCode.INVALID_TXN_STATE, () -> append(log, inTransaction(1, 0, 0, 2)));
    VerificationGuard guard = log.beginVerification(1, (short) 0, 0);
    assertThat(log.beginVerification(1, (short) 0, 2)).isSameAs(guard);
    VerificationGuard another = log.beginVerification(2, (short) 0, 0);
    assertRefused(
        ErrorCode.INVALID_TXN_STATE,
        () -> log.append(inTransaction(1, 0, 0, 2), 0, AppendOrigin.CLIENT, another));
    assertRefused(
        ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
        () -> log.append(inTransaction(1, 0, 2, 2), 0, AppendOrigin.CLIENT, guard));
    log.append(inTransaction(1, 0, 0, 2), 0, AppendOrigin.CLIENT, guard);
    log.append(inTransaction(1, 0, 2, 2), 0, AppendOrigin.CLIENT, guard);
    assertThat(log.needsVerification(1, (short) 0)).isFalse();
    assertThat(log.needsVerification(1, (short) 1)).isTrue();
    append(log, inTransaction(1, 0, 4, 2));
    assertThat(log.logEndOffset()).isEqualTo(6);
  }

  /// The point of KIP-890: a batch that arrives after the end of its transaction does not open a
  /// new one.
  @ParameterizedTest(name = "written: {0}")
  @ValueSource(booleans = {true, false})
  void aMarkerMakesAGuardWorthless(boolean isWritten) throws IOException {
    if (!isWritten) {
      end(log, 1, 0, true);
    }
    VerificationGuard guard = log.beginVerification(1, (short) 0, 0);
    assertThat(end(log, 1, 0, false).duplicate()).isEqualTo(!isWritten);
    assertRefused(
        ErrorCode.INVALID_TXN_STATE,
        () -> log.append(inTransaction(1, 0, 0, 2), 0, AppendOrigin.CLIENT, guard));
    assertThat(log.firstUnstableOffset()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void aNewerEpochMakesAGuardWorthless() throws IOException {
    VerificationGuard guard = log.beginVerification(1, (short) 0, 0);
    VerificationGuard newer = log.beginVerification(1, (short) 1, 0);
    assertRefused(
        ErrorCode.INVALID_TXN_STATE,
        () -> log.append(inTransaction(1, 0, 0, 2), 0, AppendOrigin.CLIENT, guard));
    log.append(inTransaction(1, 1, 0, 2), 0, AppendOrigin.CLIENT, newer);
    assertRefused(
        ErrorCode.INVALID_PRODUCER_EPOCH,
        () -> log.append(inTransaction(1, 0, 0, 2), 0, AppendOrigin.CLIENT, guard));
  }

  @Test
  void aMarkerOfANewEpochFencesAndClearsTheSequence() throws IOException {
    appendInTransaction(log, 1, 7, 0, 2);
    appendInTransaction(log, 1, 7, 2, 2);
    log.appendMarker(1, (short) 8, 0, true, TV2, 0);
    assertRefused(ErrorCode.INVALID_PRODUCER_EPOCH, () -> appendInTransaction(log, 1, 7, 4, 2));
    assertRefused(ErrorCode.INVALID_PRODUCER_EPOCH, () -> append(log, inTransaction(1, 7, 2, 2)));
    assertRefused(
        ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, () -> appendInTransaction(log, 1, 8, 4, 2));
    appendInTransaction(log, 1, 8, 0, 2);
    assertThat(log.activeProducers())
        .containsExactly(new ActiveProducer(1, (short) 8, 1, 1001, 0, 5));
  }

  /// With transactions of version 2, data and marker never have the same epoch.
  @Test
  void aLateMarkerDoesNotEndTheNextTransaction() throws IOException {
    appendInTransaction(log, 1, 0, 0, 2);
    log.appendMarker(1, (short) 1, 0, false, TV2, 0);
    long end = log.logEndOffset();
    AppendResult again = log.appendMarker(1, (short) 1, 0, false, TV2, 0);
    assertThat(again).isEqualTo(new AppendResult(end - 1, end - 1, -1, 0, true));
    appendInTransaction(log, 1, 1, 0, 2);
    assertRefused(
        ErrorCode.INVALID_PRODUCER_EPOCH, () -> log.appendMarker(1, (short) 1, 0, false, TV2, 0));
    log.noteCommitted(end);
    assertThat(log.firstUnstableOffset()).isEqualTo(end);
    log.appendMarker(1, (short) 2, 0, true, TV2, 0);
    assertThat(lastStableOffset(end + 3)).isEqualTo(end + 3);
    assertThat(log.abortedTransactions(0, end + 3).orThrow()).hasSize(1);
  }

  @Test
  void epochsOfProducersAndCoordinatorsAreFenced() throws IOException {
    appendInTransaction(log, 1, 32_760, 0, 2);
    assertRefused(ErrorCode.INVALID_PRODUCER_EPOCH, () -> end(log, 1, 32_759, true));
    log.appendMarker(1, (short) 32_760, 5, true, (short) 1, 0);
    appendInTransaction(log, 1, 32_760, 2, 2);
    assertRefused(
        ErrorCode.TRANSACTION_COORDINATOR_FENCED,
        () -> log.appendMarker(1, (short) 32_760, 4, true, (short) 1, 0));
    assertRefused(
        ErrorCode.TRANSACTION_COORDINATOR_FENCED,
        () -> log.appendMarker(1, (short) 32_761, 4, true, TV2, 0));
    log.appendMarker(1, Short.MAX_VALUE, 6, false, TV2, 0);
    assertThat(log.activeProducers())
        .containsExactly(
            new ActiveProducer(
                1, Short.MAX_VALUE, -1, log.activeProducers().getFirst().lastTimestamp(), 6, -1));
  }

  @Test
  void aMarkerOfANewCoordinatorIsWrittenAgain() throws IOException {
    appendInTransaction(log, 1, 0, 0, 2);
    log.appendMarker(1, (short) 0, 5, true, (short) 1, 0);
    assertThat(log.appendMarker(1, (short) 0, 5, true, (short) 1, 0).duplicate()).isTrue();
    assertThat(log.appendMarker(1, (short) 0, 6, true, (short) 1, 0).duplicate()).isFalse();
    assertRefused(
        ErrorCode.TRANSACTION_COORDINATOR_FENCED,
        () -> log.appendMarker(1, (short) 0, 5, true, (short) 1, 0));
    assertThat(log.logEndOffset()).isEqualTo(4);
  }

  @Test
  void aMarkerWithoutDataLeavesNoTrace() throws IOException {
    end(log, 1, 3, false);
    assertThat(log.abortedTransactions(0, 10).orThrow()).isEmpty();
    assertThat(log.firstUnstableOffset()).isEqualTo(Long.MAX_VALUE);
    assertRefused(ErrorCode.INVALID_PRODUCER_EPOCH, () -> appendInTransaction(log, 1, 2, 0, 2));
  }

  @Test
  void aProducerInATransactionWritesNothingElse() throws IOException {
    appendInTransaction(log, 1, 0, 0, 2);
    assertRefused(ErrorCode.INVALID_TXN_STATE, () -> append(log, ofProducer(1, 0, 2, 2)));
    end(log, 1, 0, true);
    append(log, ofProducer(1, 0, 2, 2));
  }

  @Test
  void duplicatesAreToldWithoutAGuard() throws IOException {
    appendInTransaction(log, 1, 0, 0, 2);
    end(log, 1, 0, true);
    assertThat(append(log, inTransaction(1, 0, 0, 2)).duplicate()).isTrue();
  }

  /// Offsets that are committed in a transaction: a producer, but no sequence.
  @Test
  void whatACoordinatorWritesForAProducerOpensATransaction() throws IOException {
    RecordBatchBuilder builder =
        new RecordBatchBuilder()
            .producer(4, (short) 1, RecordBatches.NO_SEQUENCE)
            .transactional(true);
    for (int i = 0; i < 2; i++) {
      log.append(batch(builder, 2, 10, 1000), 0, AppendOrigin.COORDINATOR);
    }
    assertThat(log.firstUnstableOffset()).isZero();
    assertThat(log.activeProducers())
        .containsExactly(new ActiveProducer(4, (short) 1, -1, 1001, -1, 0));
    log.appendMarker(4, (short) 2, 0, false, TV2, 0);
    assertThat(log.abortedTransactions(0, 5).orThrow())
        .containsExactly(new AbortedTransaction(4, 0, 4, 5));
    assertRefused(
        ErrorCode.INVALID_PRODUCER_EPOCH,
        () -> log.append(batch(builder, 2, 10, 1000), 0, AppendOrigin.COORDINATOR));
    builder.producer(4, (short) 2, RecordBatches.NO_SEQUENCE);
    VerificationGuard stale = log.beginVerification(4, (short) 2, -1);
    log.appendMarker(4, (short) 2, 0, false, TV2, 0);
    assertRefused(
        ErrorCode.INVALID_TXN_STATE,
        () -> log.append(batch(builder, 2, 10, 1000), 0, AppendOrigin.COORDINATOR, stale));
    VerificationGuard guard = log.beginVerification(4, (short) 2, -1);
    log.append(batch(builder, 2, 10, 1000), 0, AppendOrigin.COORDINATOR, guard);
    assertThat(log.needsVerification(4, (short) 2)).isFalse();
  }

  @Test
  void producersInTransactionsAreKept() throws IOException {
    directory.close();
    directory =
        LogDirectory.open(Fixture.host(), path, Fixture.OPTIONS.withMaxProducersPerPartition(10));
    log = Fixture.openLog(directory, SMALL_SEGMENTS);
    for (int i = 0; i < 30; i++) {
      appendInTransaction(log, i, 0, 0, 1);
    }
    for (int i = 100; i < 130; i++) {
      append(log, ofProducer(i, 0, 0, 1));
    }
    assertThat(log.activeProducers()).hasSizeBetween(30, 46);
    log.expireProducers(System.currentTimeMillis() + 1_000_000, 1000);
    assertThat(log.activeProducers()).hasSize(30);
    for (int i = 0; i < 30; i++) {
      assertThat(log.firstUnstableOffset()).isZero();
      end(log, 29 - i, 0, true);
    }
    assertThat(lastStableOffset(log.logEndOffset())).isEqualTo(log.logEndOffset());
    for (int i = 200; i < 230; i++) {
      append(log, ofProducer(i, 0, 0, 1));
    }
    assertThat(log.hasProducer(229)).isTrue();
    assertThat(log.activeProducers()).hasSize(10);
  }

  private void appendManyAborted() throws IOException {
    for (int i = 0; i < 100; i++) {
      appendInTransaction(log, i % 3, 0, 2 * (i / 3), 2);
      if (i % 2 == 0) {
        end(log, i % 3, 0, false);
      }
    }
  }

  private interface Damage {
    void to(Path index) throws IOException;
  }

  private void assertIndexesAreRebuilt(Damage damage) throws IOException {
    appendManyAborted();
    long end = log.logEndOffset();
    List<AbortedTransaction> aborted = log.abortedTransactions(0, end).orThrow();
    assertThat(aborted).hasSize(50);
    directory.close();
    List<String> indexes =
        Fixture.names(path).stream().filter(name -> name.endsWith(".txnindex")).toList();
    assertThat(indexes).hasSizeGreaterThan(3);
    damage.to(Fixture.logFile(path, 0).resolveSibling(indexes.get(1)));
    damage.to(Fixture.logFile(path, 0).resolveSibling(indexes.getLast()));
    open();
    assertThat(log.abortedTransactions(0, end).orThrow()).isEqualTo(aborted);
    assertThat(log.abortedTransactions(end / 2, end / 2 + 1).orThrow())
        .allMatch(one -> one.lastOffset() >= end / 2 && one.firstOffset() <= end / 2);
    // As after a crash, when the files are checked.
    damage.to(Fixture.logFile(path, 0).resolveSibling(indexes.get(2)));
    damage.to(Fixture.logFile(path, 0).resolveSibling(indexes.getLast()));
    Path copy = path.resolveSibling(path.getFileName() + "-crashed");
    append(log, batch(1, 1, 1));
    Fixture.copy(path, copy);
    directory.close();
    path = copy;
    open();
    assertThat(log.abortedTransactions(0, end).orThrow()).isEqualTo(aborted);
  }

  @Test
  void missingIndexesAreRebuilt() throws IOException {
    assertIndexesAreRebuilt(Files::deleteIfExists);
  }

  /// Damages the first batch of the second segment, and removes its transaction index.
  private long damageSecondSegment() throws IOException {
    appendManyAborted();
    long base = log.view().segments().get(1).baseOffset();
    directory.close();
    Path file = Fixture.logFile(path, base);
    byte[] bytes = Files.readAllBytes(file);
    bytes[RecordBatches.HEADER_SIZE] ^= 1;
    Files.write(file, bytes);
    Files.delete(file.resolveSibling("%020d.txnindex".formatted(base)));
    open();
    return base;
  }

  @Test
  void aRebuildThatMeetsDamageAsksForARepair() throws Exception {
    long base = damageSecondSegment();

    assertThatThrownBy(() -> log.abortedTransactions(0, log.logEndOffset()).orThrow())
        .isInstanceOf(DamagedBatchException.class);

    assertRepairIsDue(base);
  }

  @Test
  void aReplayThatMeetsDamageAsksForARepair() throws Exception {
    long base = damageSecondSegment();

    assertThatThrownBy(() -> log.reshaping().replayProducersTo(base + 1))
        .isInstanceOf(DamagedBatchException.class);

    assertRepairIsDue(base);
  }

  private void assertRepairIsDue(long base) throws InterruptedException {
    DamageReports damages = directory.home().damages();
    assertThat(damages.hasDue()).isTrue();
    assertThat(damages.take()).isEqualTo(new DamageReports.Location(log.partition(), base));
  }

  @Test
  void shortenedIndexesAreRebuilt() throws IOException {
    assertIndexesAreRebuilt(
        index -> {
          byte[] bytes = Files.readAllBytes(index);
          Files.write(index, java.util.Arrays.copyOf(bytes, bytes.length - 5));
        });
  }

  @Test
  void overwrittenIndexesAreRebuilt() throws IOException {
    assertIndexesAreRebuilt(index -> Files.write(index, new byte[(int) Files.size(index)]));
  }

  @Test
  void aWrongLastStableOffsetInAnIndexHidesNoLaterTransaction() throws IOException {
    appendManyAborted();
    List<AbortedTransaction> aborted = log.abortedTransactions(0, log.logEndOffset()).orThrow();
    directory.close();
    String first =
        Fixture.names(path).stream().filter(name -> name.endsWith(".txnindex")).toList().getFirst();
    Path index = Fixture.logFile(path, 0).resolveSibling(first);
    byte[] bytes = Files.readAllBytes(index);
    bytes[TransactionIndex.ENTRY_SIZE - 3] ^= 1;
    Files.write(index, bytes);
    open();
    assertThat(log.abortedTransactions(0, log.logEndOffset()).orThrow())
        .map(AbortedTransaction::firstOffset)
        .isEqualTo(aborted.stream().map(AbortedTransaction::firstOffset).toList());
  }

  @Test
  void anIndexKeepsItsChecksumThroughATruncation() throws IOException {
    appendInTransaction(log, 1, 0, 0, 2);
    end(log, 1, 0, false);
    appendInTransaction(log, 1, 0, 2, 2);
    end(log, 1, 0, false);
    log.truncateTo(5);
    directory.close();
    Path index = Fixture.file(path, 2, ".txnindex"); // The first marker is new enough to roll.
    byte[] bytes = Files.readAllBytes(index);
    bytes[9] ^= 2; // the producer id
    Files.write(index, bytes);
    open();
    assertThat(log.abortedTransactions(0, 5).orThrow())
        .containsExactly(new AbortedTransaction(1, 0, 2, 3));
  }

  @Test
  void truncationReopensATransaction() throws IOException {
    appendInTransaction(log, 1, 0, 0, 2);
    end(log, 1, 0, false);
    appendInTransaction(log, 1, 0, 2, 2);
    end(log, 1, 0, false);
    assertThat(lastStableOffset(6)).isEqualTo(6);
    log.truncateTo(5);
    assertThat(lastStableOffset(5)).isEqualTo(3);
    assertThat(log.abortedTransactions(0, 6).orThrow())
        .containsExactly(new AbortedTransaction(1, 0, 2, 3));
    end(log, 1, 0, true);
    assertThat(lastStableOffset(6)).isEqualTo(6);
    log.truncateTo(0);
    assertThat(log.abortedTransactions(0, 6).orThrow()).isEmpty();
    assertThat(log.activeProducers()).isEmpty();
    appendInTransaction(log, 1, 0, 0, 2);
    log.truncateFullyAndStartAt(70);
    assertThat(lastStableOffset(70)).isEqualTo(70);
    assertThat(log.activeProducers()).isEmpty();
  }

  @Test
  void aSnapshotOfAnotherLogIsNotTakenUp() throws IOException {
    appendInTransaction(log, 1, 0, 0, 2);
    directory.close();
    open();
    assertThat(log.firstUnstableOffset()).isZero();
    log.truncateFullyAndStartAt(70);
    assertThat(log.firstUnstableOffset()).isEqualTo(Long.MAX_VALUE);
    directory.close();
    open();
    assertThat(log.firstUnstableOffset()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void aSnapshotWithAnOpenTransactionIsSupersededAfterACrash(@TempDir Path copy)
      throws IOException {
    appendInTransaction(log, 1, 0, 0, 2);
    log.reshaping().roll(0);
    end(log, 1, 0, true);
    log.flush();
    assertThat(lastStableOffset(3)).isEqualTo(3);
    log.expireProducers(Long.MAX_VALUE / 2, 1);
    assertThat(log.view().producerEntries()).isZero();
    directory.checkpoint();
    Fixture.copy(path, copy);

    try (LogDirectory crashed = Fixture.open(copy)) {
      Fixture.openLog(crashed, SMALL_SEGMENTS).reshaping().roll(0);
      assertThat(Fixture.names(copy)).contains(LogNames.file(3, LogNames.SNAPSHOT));
    }
  }
}
