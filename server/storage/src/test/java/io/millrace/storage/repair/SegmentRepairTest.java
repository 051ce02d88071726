package io.millrace.storage.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Disk;
import io.millrace.host.ForwardingDisk;
import io.millrace.host.Host;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.Fixture;
import io.millrace.storage.checkpoint.DirectoryCheckpoint;
import io.millrace.storage.checkpoint.LostOffsets;
import io.millrace.storage.compaction.CompactionTest;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.directory.LogMove;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.file.OpenFiles;
import io.millrace.storage.log.LogDirectoryOptions;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.producer.ProducerBudget;
import io.millrace.storage.producer.ProducerSnapshot;
import io.millrace.storage.recovery.RecoveryCase;
import io.millrace.storage.segment.AbortedTransaction;
import io.millrace.storage.segment.DamagedBatchException;
import io.millrace.storage.segment.EndMarker;
import io.millrace.storage.segment.LogSlice;
import io.millrace.storage.segment.SegmentBudget;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Damage to the segments of a log in use.
final class SegmentRepairTest {
  /// Segments of three batches.
  private static final LogConfig CONFIG =
      ConfigBuilder.from(Fixture.CONFIG)
          .segmentBytes(1200)
          .indexIntervalBytes(10)
          .fileDeleteDelayMs(60_000)
          .build();

  /// The last segment has two.
  private static final int BATCHES = 14;

  private static final int BATCH_BYTES = Fixture.batch(1, 300, 0).remaining();

  @TempDir Path temporary;
  private final Host host = Fixture.host();
  private LogDirectory directory;
  private PartitionLog log;

  /// Another replica with the same records.
  private LogDirectory otherDirectory;

  private PartitionLog other;

  @BeforeEach
  void write() throws IOException {
    directory = Fixture.open(temporary.resolve("data"));
    log = Fixture.openLog(directory, CONFIG);
    otherDirectory = Fixture.open(temporary.resolve("other"));
    other = Fixture.openLog(otherDirectory, CONFIG);
    for (int i = 0; i < BATCHES; i++) {
      Fixture.append(log, Fixture.batch(1, 300, i));
      Fixture.append(other, Fixture.batch(1, 300, i));
    }
    reopen(); // Recently written data is not checked when it is read.
  }

  private void reopen() throws IOException {
    directory.close();
    directory = Fixture.open(temporary.resolve("data"));
    log = Fixture.openLog(directory, CONFIG);
  }

  @AfterEach
  void close() throws IOException {
    directory.close();
    otherDirectory.close();
  }

  /// Serves the batches of another log, one at a time.
  private record Copies(PartitionLog source) implements OtherReplicas {
    @Override
    public Answer read(PartitionLog damaged, OffsetRange missing) {
      try {
        List<Fixture.Stored> found = Fixture.read(source, missing.from(), 1, source.logEndOffset());
        return found.isEmpty() ? new Answer.None() : new Answer.Batches(found.getFirst().bytes());
      } catch (IOException e) {
        return new Answer.Unknown();
      }
    }

    @Override
    public void handOver(PartitionLog damaged, long lostFrom) {
      throw new AssertionError(damaged + " is given up");
    }
  }

  enum Damage {
    BYTE_CHANGED,
    HEADER_CHANGED,
    OFFSET_CHANGED,
    EPOCH_CHANGED,
    END_CUT,
    FILE_GONE
  }

  private static void damage(Disk disk, Path path, long base, Damage damage) throws IOException {
    Path segment = Fixture.logFile(path, base);
    if (damage == Damage.FILE_GONE) {
      disk.delete(segment);
      return;
    }
    try (Disk.File file = disk.open(segment, Disk.OpenMode.EXISTING)) {
      switch (damage) {
        case BYTE_CHANGED -> file.write(ByteBuffer.wrap(new byte[] {99}), BATCH_BYTES + 200);
        case HEADER_CHANGED -> file.write(ByteBuffer.allocate(20), BATCH_BYTES);
        case OFFSET_CHANGED -> file.write(ByteBuffer.wrap(new byte[] {1}), BATCH_BYTES + 3);
        case EPOCH_CHANGED -> file.write(ByteBuffer.wrap(new byte[] {1}), BATCH_BYTES + 14);
        case END_CUT -> file.truncate(BATCH_BYTES);
        case FILE_GONE -> throw new AssertionError();
      }
    }
  }

  private static void assertHolds(PartitionLog log, long... lost) throws IOException {
    List<Long> missing = LongStream.of(lost).boxed().toList();
    assertThat(Fixture.readAll(log, 0, 1 << 20))
        .extracting(Fixture.Stored::baseOffset)
        .isEqualTo(
            LongStream.range(0, log.logEndOffset())
                .boxed()
                .filter(i -> !missing.contains(i))
                .toList());
  }

  /// The log stays writable, and is the same after a restart.
  private void assertHoldsForGood(long... lost) throws IOException {
    assertHolds(log, lost);
    Fixture.append(log, Fixture.batch(1, 300, BATCHES));
    reopen();
    assertThat(log.damage().cases()).containsExactly(RecoveryCase.CLEAN);
    assertThat(log.logEndOffset()).isEqualTo(BATCHES + 1);
    assertHolds(log, lost);
  }

  @ParameterizedTest
  @EnumSource
  void whatAnotherReplicaHasIsCopied(Damage damage) throws Exception {
    for (long base : new long[] {3, 12}) {
      damage(host.disk(), temporary.resolve("data"), base, damage);
      assertThat(new SegmentRepair(log, new Copies(other)).run(base + 1)).isTrue();
    }
    assertHoldsForGood();
    assertThat(LossReport.of(log)).isEmpty();
  }

  /// The reader deletes the indexes to rebuild them, and then finds no segment.
  @Test
  void anActiveSegmentThatAReaderHasMissedIsCopied() throws Exception {
    damage(host.disk(), temporary.resolve("data"), 12, Damage.FILE_GONE);
    assertThatThrownBy(() -> log.read(13, 1000, BATCHES, true)).isInstanceOf(IOException.class);
    assertThat(new SegmentRepair(log, new Copies(other)).run(13)).isTrue();
    assertHoldsForGood();
  }

  @ParameterizedTest
  @EnumSource(names = "FILE_GONE", mode = EnumSource.Mode.EXCLUDE)
  void whatNobodyHasIsAJumpInOffsets(Damage damage) throws Exception {
    damage(host.disk(), temporary.resolve("data"), 3, damage);
    assertThatThrownBy(() -> log.read(4, 1000, BATCHES, true)).isInstanceOf(IOException.class);
    assertThat(new SegmentRepair(log, OtherReplicas.NONE).run(4)).isTrue();
    long[] lost = damage == Damage.END_CUT ? new long[] {4, 5} : new long[] {4};
    assertHoldsForGood(lost);
    assertThat(LossReport.of(log))
        .isEqualTo(
            Optional.of(
                new LossReport(
                    List.of(new OffsetRange(4, 4 + lost.length)),
                    List.of(
                        Fixture.file(
                            temporary.resolve("data"), 3, LogNames.LOG + LogNames.QUARANTINED)))));
  }

  private void repairLate() throws Exception {
    var peer =
        new OtherReplicas.Peer() {
          @Override
          public int id() {
            return 2;
          }

          @Override
          public OtherReplicas.Answer read(OffsetRange missing) {
            return new Copies(other).read(log, missing);
          }
        };
    new LateRepair(log, peer).run();
  }

  @ParameterizedTest
  @EnumSource
  void whatWasGivenUpIsCopiedLater(Damage damage) throws Exception {
    for (long base : new long[] {3, 6, 12}) {
      damage(host.disk(), temporary.resolve("data"), base, damage);
      assertThat(new SegmentRepair(log, OtherReplicas.NONE).run(base + 1)).isTrue();
    }
    assertThat(log.damage().lostOffsets()).isNotEmpty();
    repairLate();
    assertThat(Fixture.readAll(log, 0, 1 << 20)).isEqualTo(Fixture.readAll(other, 0, 1 << 20));
    assertThat(log.damage().lostOffsets()).isEmpty();
    assertThat(directory.truncatedRecords()).isEmpty();
    assertHoldsForGood();
  }

  @Test
  void aMoveThatHasPassedTheGapCopiesItAgain() throws Exception {
    damage(host.disk(), temporary.resolve("data"), 3, Damage.BYTE_CHANGED);
    assertThat(new SegmentRepair(log, OtherReplicas.NONE).run(4)).isTrue();
    try (LogDirectory target = Fixture.open(temporary.resolve("target"))) {
      LogMove move = LogMove.begin(log, directory, target);
      while (!move.hasCaughtUp()) {
        var _ = move.copy(LogMove.PIECE_BYTES);
      }
      repairLate();
      move.complete();
      PartitionLog moved = move.adopt();
      assertThat(Fixture.readAll(moved, 0, 1 << 20)).isEqualTo(Fixture.readAll(other, 0, 1 << 20));
      assertThat(moved.damage().lostOffsets()).isEmpty();
    }
  }

  @Test
  void whatACompactedLogHasGivenUpIsSavedOnceForARestore() throws Exception {
    damage(host.disk(), temporary.resolve("data"), 3, Damage.END_CUT);
    assertThat(new SegmentRepair(log, OtherReplicas.NONE).run(4)).isTrue();
    log.reshaping().noteCompacted(3, log.reshaping().revision());
    repairLate();
    reopen();
    repairLate();
    assertHolds(log, 4, 5);
    assertThat(directory.truncatedRecords()).hasSize(1);
    String name = LogNames.file(4, LogNames.LOG + LogNames.RESTORED);
    Files.copy(directory.truncatedRecords().getFirst().resolve(name), log.path().resolve(name));
    reopen();
    assertHoldsForGood();
  }

  @Test
  void whatAnotherReplicaHasLostIsListedHereToo() throws Exception {
    damage(host.disk(), temporary.resolve("data"), 3, Damage.BYTE_CHANGED);
    otherDirectory.close();
    damage(host.disk(), temporary.resolve("other"), 3, Damage.BYTE_CHANGED);
    otherDirectory = Fixture.open(temporary.resolve("other"));
    other = Fixture.openLog(otherDirectory, CONFIG);
    assertThat(new SegmentRepair(other, OtherReplicas.NONE).run(4)).isTrue();

    assertThat(new SegmentRepair(log, new Copies(other)).run(4)).isTrue();

    assertHoldsForGood(4);
    assertThat(LossReport.of(log).orElseThrow().missing()).containsExactly(new OffsetRange(4, 5));
  }

  /// Readers advance by batches, so they would wait before the lost offset until the next append.
  @Test
  void aLostLastBatchLeavesAnEmptyOneUntilItIsRestored() throws Exception {
    Path data = temporary.resolve("data");
    byte[] intact = Files.readAllBytes(Fixture.logFile(data, 12));
    damage(host.disk(), data, 12, Damage.BYTE_CHANGED);
    assertThat(new SegmentRepair(log, OtherReplicas.NONE).run(13)).isTrue();
    reopen();
    assertThat(Fixture.readAll(log, 13, 1 << 20))
        .extracting(Fixture.Stored::bytes)
        .containsExactly(BatchHeader.empty(13, 13, log.epochAt(13)));
    assertThat(LossReport.of(log).orElseThrow().missing()).containsExactly(new OffsetRange(13, 14));

    Files.write(Fixture.file(data, 12, LogNames.LOG + LogNames.RESTORED), intact);
    reopen();
    assertThat(Fixture.logFile(data, 12)).hasBinaryContent(intact);
    assertThat(LossReport.of(log).orElseThrow().missing()).isEmpty();
    assertHoldsForGood();
  }

  /// A repair finds the segment intact, so the reader itself has to see that the index is wrong.
  @Test
  void noWrongByteOfAnIndexHidesARecord() throws Exception {
    Path index = Fixture.file(temporary.resolve("data"), 3, LogNames.OFFSET_INDEX);
    byte[] intact = Files.readAllBytes(index);
    assertThat(intact).isNotEmpty();
    for (int at = 0; at < intact.length; at++) {
      for (int bits : new int[] {0x01, 0x14, 0x80}) {
        byte[] damaged = intact.clone();
        damaged[at] ^= (byte) bits;
        reopen();
        Files.write(index, damaged);
        for (long offset = 5; offset >= 3; offset--) {
          assertThat(Fixture.read(log, offset, BATCH_BYTES, BATCHES))
              .as("bits %x of byte %d", bits, at)
              .extracting(Fixture.Stored::baseOffset)
              .containsExactly(offset);
        }
      }
    }
  }

  @Test
  void aLostAbortMarkerIsWrittenAgainFromTheIndex() throws Exception {

    Fixture.appendInTransaction(log, 7, 2, 0, 1);
    long offset = Fixture.end(log, 7, 2, false).lastOffset();
    long base = log.view().segments().active().baseOffset();
    int markerEnd = log.view().segments().active().sizeInBytes();
    Fixture.appendInTransaction(log, 7, 2, 1, 1);
    Fixture.end(log, 7, 2, true);
    reopen();
    try (Disk.File file =
        host.disk()
            .open(Fixture.logFile(temporary.resolve("data"), base), Disk.OpenMode.EXISTING)) {
      file.write(ByteBuffer.wrap(new byte[] {99}), markerEnd - 2);
    }
    assertThat(new SegmentRepair(log, OtherReplicas.NONE).run(offset)).isTrue();
    reopen();
    assertHolds(log);
    ByteBuffer marker = Fixture.readAll(log, offset, 1 << 20).getFirst().bytes();
    assertThat(EndMarker.read(marker, marker.position()))
        .isEqualTo(new EndMarker(7, (short) 2, 0, false));
    assertThat(log.localAbortedTransactions(0, log.logEndOffset()))
        .extracting(AbortedTransaction::lastOffset)
        .containsExactly(offset);
  }

  /// Whichever batches are lost, the markers that remain give each record its true outcome.
  @ParameterizedTest
  @MethodSource("seeds")
  void theMarkersOfARepairedLogTellTheOutcomes(int seed) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    int[] sequences = new int[3];
    for (int i = 0; i < 40; i++) {
      int producer = random.nextInt(sequences.length);
      if (random.nextBoolean()) {
        Fixture.appendInTransaction(log, producer, 2, sequences[producer]++, 1);
      } else {
        Fixture.end(log, producer, 2, random.nextBoolean());
      }
    }
    Map<Long, String> before = outcomes();
    long offset = random.nextLong(BATCHES, log.logEndOffset());
    long base = log.view().segments().get(log.view().segments().indexOf(offset)).baseOffset();
    reopen();
    Path data = temporary.resolve("data");
    byte[] intact = Files.readAllBytes(Fixture.logFile(data, base));
    List<OffsetRange> lost = new ArrayList<>();
    try (Disk.File file =
        host.disk()
            .open(Fixture.logFile(temporary.resolve("data"), base), Disk.OpenMode.EXISTING)) {
      ByteBuffer content = ByteBuffer.allocate((int) file.size());
      file.read(content, 0);
      for (BatchCursor batch = RecordBatches.over(content.flip()); batch.next(); ) {
        if (batch.baseOffset() == offset || random.nextInt(3) == 0) {
          file.write(ByteBuffer.wrap(new byte[] {99}), batch.position() + 30);
          before.remove(batch.baseOffset());
          lost.add(new OffsetRange(batch.baseOffset(), batch.nextOffset()));
        }
      }
    }
    assertThat(new SegmentRepair(log, OtherReplicas.NONE).run(offset)).isTrue();
    assertThat(outcomes()).isEqualTo(before);
    assertThat(LossReport.of(log).orElseThrow().missing()).isEqualTo(LostOffsets.merged(lost));

    Files.write(Fixture.file(data, base, LogNames.LOG + LogNames.RESTORED), intact);
    reopen();
    assertThat(Fixture.logFile(data, base)).hasBinaryContent(intact);
  }

  @Test
  void theActiveSegmentIsRepairedBeyondTheBudgetForSegments() throws Exception {
    directory.close();
    SegmentBudget budget = new SegmentBudget(1);
    budget.note(temporary.resolve("other"), 1, host.clock());
    directory =
        LogDirectory.open(
            host,
            temporary.resolve("data"),
            Fixture.OPTIONS.withBudgets(
                new ProducerBudget(1 << 20), budget, new OpenFiles(() -> 100)));
    log = Fixture.openLog(directory, CONFIG);
    damage(host.disk(), temporary.resolve("data"), 12, Damage.BYTE_CHANGED);
    assertThat(new SegmentRepair(log, new Copies(other)).run(13)).isTrue();
    assertHoldsForGood();
  }

  /// Each file that the repair opens to read fails once.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPassingErrorChangesNoOutcome(boolean isCommit) throws Exception {
    Fixture.appendInTransaction(log, 1, 2, 0, 1);
    log.reshaping().roll(host.clock().wallMs());
    long marker = log.logEndOffset();
    Fixture.end(log, 1, 2, isCommit);
    Fixture.appendInTransaction(log, 1, 2, 1, 1);
    Fixture.end(log, 1, 2, !isCommit);
    log.reshaping().roll(host.clock().wallMs());
    Map<Long, String> before = outcomes();
    directory.close();
    AtomicInteger untilFailure = new AtomicInteger();
    Disk failing =
        new ForwardingDisk(host.disk()) {
          @Override
          public File openReadOnly(Path path) throws IOException {
            if (untilFailure.decrementAndGet() == 0) {
              throw new IOException("Input/output error");
            }
            return super.openReadOnly(path);
          }
        };
    for (int call = 1; ; call++) {
      Path copy = Files.createDirectory(temporary.resolve("copy" + call));
      Fixture.copy(temporary.resolve("data"), copy);
      try (Disk.File file = failing.open(Fixture.logFile(copy, marker), Disk.OpenMode.EXISTING)) {
        file.write(ByteBuffer.wrap(new byte[] {99}), 30);
      }
      try (LogDirectory opened = LogDirectory.open(host.with(failing), copy, Fixture.OPTIONS)) {
        log = Fixture.openLog(opened, CONFIG);
        OtherReplicas attempts = new RepairAttempts(host.clock(), OtherReplicas.NONE);
        untilFailure.set(call);
        try {
          assertThat(new SegmentRepair(log, attempts).run(marker)).isTrue();
        } catch (IOException e) {
          assertThat(new SegmentRepair(log, attempts).run(marker)).isTrue();
        }
        boolean hasFailed = untilFailure.getAndSet(0) <= 0;
        assertThat(outcomes()).as("call %d", call).isEqualTo(before);
        if (!hasFailed) {
          break;
        }
      }
    }
  }

  @Test
  void anAbortThatCompactionHasForgottenGetsNoCommit() throws Exception {
    Path data = temporary.resolve("compacted");
    LogConfig config =
        ConfigBuilder.from(CONFIG)
            .cleanupPolicy(false, true)
            .compaction(new LogConfig.Compaction(0, 0, Long.MAX_VALUE, Long.MAX_VALUE))
            .build();
    try (LogDirectory home = Fixture.open(data)) {
      PartitionLog compacted = Fixture.openLog(home, CONFIG);
      Fixture.append(compacted, Fixture.batch(1, 1, 1));
      Fixture.appendInTransaction(compacted, 7, 2, 0, 1);
      Fixture.append(compacted, keyed(0));
      compacted.reshaping().roll(1);
    }
    // The stop has left a snapshot in which the transaction is open.
    try (LogDirectory home = Fixture.open(data)) {
      PartitionLog compacted = Fixture.openLog(home, config);
      Path snapshot = ProducerSnapshot.path(compacted.path(), 3);
      byte[] open = Files.readAllBytes(snapshot);
      Fixture.append(compacted, keyed(2));
      Fixture.end(compacted, 7, 3, false);
      for (int key = 3; key < 6; key++) {
        Fixture.append(compacted, keyed(key));
        CompactionTest.compact(compacted, 1 << 20);
      }
      assertThat(compacted.localAbortedTransactions(0, 5)).isEmpty();
      Files.write(snapshot, open);
      try (Disk.File file = host.disk().open(Fixture.logFile(data, 3), Disk.OpenMode.EXISTING)) {
        file.write(ByteBuffer.wrap(new byte[] {99}), 30);
      }
      assertThat(new SegmentRepair(compacted, OtherReplicas.NONE).run(3)).isTrue();
      assertThat(Fixture.readAll(compacted, 3, 1 << 20).getFirst().baseOffset()).isEqualTo(4);
    }
  }

  /// Two of these fit no segment, so compaction joins none.
  private static ByteBuffer keyed(int key) {
    return new RecordBatchBuilder().append(1, new byte[] {(byte) key}, new byte[700]).build();
  }

  @Test
  void aLostCommitOfAnExpiredProducerIsWrittenAgain() throws Exception {
    Fixture.appendInTransaction(log, 7, 2, 0, 1);
    log.reshaping().roll(1);
    long marker = Fixture.end(log, 7, 2, true).lastOffset();
    reopen();
    assertThat(log.expireProducers(Long.MAX_VALUE, 0)).isOne();
    try (Disk.File file =
        host.disk()
            .open(Fixture.logFile(temporary.resolve("data"), marker), Disk.OpenMode.EXISTING)) {
      file.write(ByteBuffer.wrap(new byte[] {99}), 30);
    }

    assertThat(new SegmentRepair(log, OtherReplicas.NONE).run(marker)).isTrue();

    assertThat(outcomes()).containsExactly(Map.entry(marker - 1, "commit: true"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRepairRebuildsADamagedTransactionIndex(boolean isDeleted) throws Exception {
    Fixture.appendInTransaction(log, 7, 2, 0, 1);
    long marker = Fixture.end(log, 7, 2, false).lastOffset();
    Fixture.appendInTransaction(log, 7, 2, 1, 1);
    long base = log.view().segments().active().baseOffset();
    reopen();
    Path data = temporary.resolve("data");
    for (String ending : List.of(LogNames.LOG, LogNames.TRANSACTION_INDEX)) {
      try (Disk.File file =
          host.disk().open(Fixture.file(data, base, ending), Disk.OpenMode.EXISTING)) {
        file.write(ByteBuffer.wrap(new byte[] {99}), file.size() - 2);
      }
    }
    if (isDeleted) {
      Files.delete(Fixture.file(data, base, LogNames.TRANSACTION_INDEX));
    }
    assertThat(new SegmentRepair(log, OtherReplicas.NONE).run(base)).isTrue();
    assertThat(log.localAbortedTransactions(0, log.logEndOffset()))
        .extracting(AbortedTransaction::lastOffset)
        .containsExactly(marker);
  }

  static IntStream seeds() {
    return IntStream.range(0, 40);
  }

  /// The outcome of each transactional batch by offset, as a mirror would learn it.
  private Map<Long, String> outcomes() throws IOException {
    Map<Long, String> outcomes = new TreeMap<>();
    for (Fixture.Stored each : Fixture.readAll(log, 0, 1 << 20)) {
      BatchCursor batch = RecordBatches.over(each.bytes());
      assertThat(batch.next()).isTrue();
      String open = "open for " + batch.producerId();
      EndMarker marker =
          batch.isControl() ? EndMarker.read(batch.buffer(), batch.position()) : null;
      if (marker != null) {
        outcomes.replaceAll((_, old) -> old.equals(open) ? "commit: " + marker.isCommit() : old);
      } else if (batch.isTransactional()) {
        outcomes.put(batch.baseOffset(), open);
      }
    }
    return outcomes;
  }

  /// The other replica may still have old values, which would reappear when their tombstones are
  /// removed.
  @Test
  void aLogWithCopiedRecordsIsCompactedAgain() throws Exception {
    log.reshaping().noteCompacted(BATCHES, log.reshaping().revision());
    int before = log.reshaping().revision();
    damage(host.disk(), temporary.resolve("data"), 3, Damage.BYTE_CHANGED);
    assertThat(new SegmentRepair(log, new Copies(other)).run(4)).isTrue();
    assertThat(log.reshaping().compactedTo()).isZero();
    log.reshaping().noteCompacted(BATCHES, before);
    assertThat(log.reshaping().compactedTo()).as("compacted meanwhile").isZero();
    reopen();
    assertThat(log.reshaping().compactedTo()).isZero();
  }

  /// The next start has no checkpoint and sees only the segments.
  @Test
  void whatOthersHaveCompactedAwayIsNoLoss() throws Exception {
    damage(host.disk(), temporary.resolve("data"), 3, Damage.END_CUT);
    OtherReplicas compacted =
        new OtherReplicas() {
          @Override
          public Answer read(PartitionLog damaged, OffsetRange missing) {
            return new Answer.None();
          }

          @Override
          public void handOver(PartitionLog damaged, long lostFrom) {}
        };
    assertThat(new SegmentRepair(log, compacted).run(4)).isTrue();
    directory.close();
    host.disk().delete(temporary.resolve("data").resolve(DirectoryCheckpoint.FILE));
    directory = Fixture.open(temporary.resolve("data"));
    log = Fixture.openLog(directory, CONFIG);
    assertThat(log.damage().isUnresolved()).isFalse();
    assertHolds(log, 4);
  }

  @Test
  void aWholeSegmentMayBeLost() throws Exception {
    damage(host.disk(), temporary.resolve("data"), 3, Damage.FILE_GONE);
    assertThat(new SegmentRepair(log, OtherReplicas.NONE).run(3)).isTrue();
    assertHoldsForGood(3, 4, 5);
  }

  /// The file system keeps the bytes of a file that is open.
  @Test
  void aFileThatIsRemovedWhileItIsOpenComesBack() throws Exception {
    assertHolds(log);
    damage(host.disk(), temporary.resolve("data"), 3, Damage.FILE_GONE);
    damage(host.disk(), temporary.resolve("data"), 12, Damage.FILE_GONE);
    assertThat(new SegmentRepair(log, OtherReplicas.NONE).run(3)).isTrue();
    assertThat(new SegmentRepair(log, OtherReplicas.NONE).run(13)).isTrue();
    assertHoldsForGood();
  }

  @ParameterizedTest
  @EnumSource(names = {"BYTE_CHANGED", "FILE_GONE"})
  void readersReportDamageAndItIsRepaired(Damage damage) throws Exception {
    damage(host.disk(), temporary.resolve("data"), 3, damage);
    assertThatThrownBy(() -> log.read(4, 1000, BATCHES, true))
        .isInstanceOf(DamagedBatchException.class);
    directory.repairFrom(new Copies(other));
    while (directory.home().damages().hasAny() || !isReadable(4)) {
      Thread.onSpinWait();
    }
    assertHoldsForGood();
  }

  @Test
  void aSegmentWhoseEndIsInMemoryIsIntact() {
    try (Simulation simulation = new Simulation(1)) {
      SimulatedHost node = simulation.host("node");
      simulation.run(
          node,
          "repair",
          () -> {
            try (LogDirectory opened =
                LogDirectory.open(node, Path.of("/data"), Fixture.withJournal())) {
              PartitionLog active = opened.openLog(log.partition(), Fixture.TOPIC_ID, CONFIG);
              Fixture.append(active, Fixture.batch(1, 10, 0));
              active.flush();
              Fixture.append(active, Fixture.batch(1, 10, 0));
              assertThat(new SegmentRepair(active, OtherReplicas.NONE).run(0)).isTrue();
              assertThat(active.view().segments().count()).isOne();
            }
          });
    }
  }

  private boolean isReadable(long offset) throws IOException {
    try (LogSlice slice = log.read(offset, 1000, BATCHES, true).orThrow()) {
      return slice.sizeInBytes() > 0;
    } catch (DamagedBatchException e) {
      return false;
    }
  }

  @Test
  void nothingIsGivenUpWhileAReplicaMayHaveIt() throws Exception {
    damage(host.disk(), temporary.resolve("data"), 3, Damage.BYTE_CHANGED);
    OtherReplicas silent =
        new OtherReplicas() {
          @Override
          public Answer read(PartitionLog damaged, OffsetRange missing) {
            assertThat(missing).isEqualTo(new OffsetRange(4, 5));
            return new Answer.Unknown();
          }

          @Override
          public void handOver(PartitionLog damaged, long lostFrom) {}
        };
    assertThat(new SegmentRepair(log, silent).run(4)).isFalse();
    assertThat(Fixture.names(temporary.resolve("data"))).noneMatch(n -> n.contains(".cleaned"));
    assertThat(new SegmentRepair(log, new Copies(other)).run(4)).isTrue();
    assertHoldsForGood();
  }

  /// Whatever the crash interrupts, the log lacks the damaged batch at most.
  @Test
  void aCrashAtAnyMomentDoesNoHarm() {
    int finished = 0;
    for (long seed = 1; seed <= 60; seed++) {
      try (Simulation simulation = new Simulation(seed)) {
        finished += crashWhileRepairing(simulation) ? 1 : 0;
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
    assertThat(finished).isBetween(5, 55);
  }

  private static boolean crashWhileRepairing(Simulation simulation) {
    SplittableRandom random = new SplittableRandom(simulation.seed());
    SimulatedHost node = simulation.host("node");
    Path data = Path.of("/data");
    LogDirectoryOptions options = Fixture.withJournal();
    boolean[] isDone = {false};
    node.tasks()
        .start(
            "node",
            () -> {
              LogDirectory opened = LogDirectory.open(node, data, options);
              PartitionLog damaged = Fixture.openLog(opened, CONFIG);
              for (int i = 0; i < BATCHES; i++) {
                Fixture.append(damaged, Fixture.batch(1, 300, i));
              }
              damaged.flush();
              opened.checkpoint();
              Path segment = Fixture.logFile(data, 3);
              try (Disk.File file = node.disk().open(segment, Disk.OpenMode.EXISTING)) {
                file.write(ByteBuffer.wrap(new byte[] {99}), BATCH_BYTES + 200);
                file.force();
              }
              node.clock().sleep(Duration.ofSeconds(1));
              new SegmentRepair(damaged, OtherReplicas.NONE).run(4);
              isDone[0] = true;
              node.clock().sleep(Duration.ofDays(1));
            });
    simulation.runFor(Duration.ofMillis(1_000 + random.nextInt(30)));
    node.crash();
    node.restart();
    simulation.run(
        node,
        "look",
        () -> {
          try (LogDirectory opened = LogDirectory.open(node, data, options)) {
            PartitionLog found = Fixture.openLog(opened, CONFIG);
            assertThat(found.logEndOffset()).isEqualTo(BATCHES);
            new SegmentRepair(found, OtherReplicas.NONE).run(4);
            assertHolds(found, 4);
            assertThat(LossReport.of(found).orElseThrow().missing())
                .containsExactly(new OffsetRange(4, 5));
            assertThat(LossReport.of(found).orElseThrow().setAside()).hasSize(1);
          }
        });
    return isDone[0];
  }
}
