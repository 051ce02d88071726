package io.millrace.storage.recovery;

import static io.millrace.storage.Fixture.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.Fixture;
import io.millrace.storage.directory.DataFormat;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.directory.MetaProperties;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.producer.AppendOrigin;
import io.millrace.storage.segment.DamagedBatchException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Any file of a directory is removed, truncated, changed or emptied while the node is down: no
/// offset is reused, and exactly the readable records are served.
final class LostFilesTest {
  private static final int ROUNDS = 25 * Integer.getInteger("millrace.rounds", 1);
  private static final int BATCHES = 20;
  private static final int BATCH_SIZE = batch(1, 300, 0).remaining();

  private static final LogConfig CONFIG =
      ConfigBuilder.from(Fixture.CONFIG).segmentBytes(1200).indexIntervalBytes(10).build();

  @TempDir Path temporary;

  @Test
  @Tag("slow")
  void noOffsetIsGivenTwice() throws IOException {
    for (long seed = 1; seed <= ROUNDS; seed++) {
      try {
        run(new SplittableRandom(seed), temporary.resolve("seed" + seed));
      } catch (AssertionError | RuntimeException | IOException e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
  }

  /// Only a leader skips offsets that may have been assigned.
  @Test
  void aReplicaThatFollowsHasTheOffsetsOfItsLeader() throws IOException {
    Path live = temporary.resolve("live");
    Path copy = temporary.resolve("copy");
    try (LogDirectory directory = Fixture.open(live)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      for (int i = 0; i < BATCHES; i++) {
        log.append(batch(1, 300, i), 0, AppendOrigin.CLIENT);
      }
      log.flush();
      directory.checkpoint();
      Fixture.copy(live, copy);
      Files.delete(Fixture.logFile(copy, log.view().segments().active().baseOffset()));
    }
    try (LogDirectory directory = Fixture.open(copy)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      assertThat(log.view().knownHighWatermark()).isGreaterThan(LogRecovery.MAX_SINCE_CHECKPOINT);
      ByteBuffer copied = batch(1, 300, 0);
      BatchCursor cursor = RecordBatches.over(copied);
      assertThat(cursor.next()).isTrue();
      cursor.setBaseOffset(BATCHES);
      log.append(copied, 0, AppendOrigin.REPLICATION);
      log.beginLeading(1, true);
      assertThat(log.logEndOffset()).isEqualTo(BATCHES + 1);
    }
  }

  private static void run(SplittableRandom random, Path root) throws IOException {
    Path live = root.resolve("live");
    Path copy = root.resolve("copy");
    Map<Long, ByteBuffer> written = new HashMap<>();
    boolean isKilled = random.nextBoolean();
    try (LogDirectory directory = Fixture.open(live)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      for (int i = 0; i < BATCHES; i++) {
        write(log, 0, i, written);
      }
      // Later data that is truncated at the end cannot be distinguished from a torn write.
      log.flush();
      directory.checkpoint();
      if (isKilled) {
        Fixture.copy(live, copy);
      }
    }
    if (!isKilled) {
      Fixture.copy(live, copy);
    }
    damage(random, copy);
    for (int start = 0; start < 2; start++) {
      try (LogDirectory directory = Fixture.open(copy)) {
        PartitionLog log = Fixture.openLog(directory, CONFIG);
        log.beginLeading(start + 1, false);
        for (int i = 0; i < 5; i++) {
          write(log, start + 1, 100 + i, written);
        }
        assertServesOnly(log, written);
        assertThat(log.logEndOffset()).isGreaterThan(BATCHES);
      }
    }
  }

  private static void write(
      PartitionLog log, int leaderEpoch, long timestamp, Map<Long, ByteBuffer> written)
      throws IOException {
    ByteBuffer bytes = batch(1, 300, timestamp);
    long offset = log.append(bytes, leaderEpoch, AppendOrigin.CLIENT).baseOffset();
    assertThat(written.put(offset, bytes)).as("what was at offset %d", offset).isNull();
  }

  /// Every record served is the one written at that offset, and at most a segment and its successor
  /// are missing.
  private static void assertServesOnly(PartitionLog log, Map<Long, ByteBuffer> written)
      throws IOException {
    int found = 0;
    for (long next = log.logStartOffset(); next < log.logEndOffset(); ) {
      try {
        Fixture.Stored stored = Fixture.read(log, next, 1, log.logEndOffset()).getFirst();
        if (stored.bytes().remaining() > BatchHeader.SIZE) {
          assertThat(stored.bytes()).isEqualTo(written.get(stored.baseOffset()));
          found++;
        }
        next = stored.lastOffset() + 1;
      } catch (DamagedBatchException e) {
        next++;
      }
    }
    assertThat(found).isGreaterThanOrEqualTo(written.size() - 3);
  }

  /// Damages one file, other than the directory's identity file.
  private static void damage(SplittableRandom random, Path directory) throws IOException {
    List<Path> files;
    try (var all = Files.walk(directory)) {
      files =
          all.filter(Files::isRegularFile)
              .filter(
                  file -> !file.endsWith(MetaProperties.FILE) && !file.endsWith(DataFormat.FILE))
              .sorted()
              .toList();
    }
    Path file = files.get(random.nextInt(files.size()));
    int size = (int) Files.size(file);
    try (RandomAccessFile opened = new RandomAccessFile(file.toFile(), "rw")) {
      switch (random.nextInt(4)) {
        case 0 -> Files.delete(file);
        case 1 -> opened.setLength(0);
        case 2 -> opened.setLength(size == 0 ? 0 : random.nextInt(size));
        default -> {
          int at = size == 0 ? 0 : random.nextInt(size);
          // Neither base offset nor leader epoch are under the checksum.
          boolean isUnchecked = file.toString().endsWith(LogNames.LOG) && at % BATCH_SIZE < 16;
          if (size > 0 && !isUnchecked) {
            opened.seek(at);
            int old = opened.read();
            opened.seek(at);
            opened.write(old ^ 1 << random.nextInt(8));
          }
        }
      }
    }
  }

  /// The last checkpoint is from before the skip, so the usual margin does not reach beyond it.
  @ParameterizedTest
  @CsvSource({"false, false", "true, false", "false, true", "true, true"})
  void offsetsAfterALostSkipAreNotAssignedAgain(
      boolean losesAll, boolean leadsFirst, @TempDir Path before, @TempDir Path after)
      throws IOException {
    long skipped = 1_000_000_000;
    try (LogDirectory directory = Fixture.open(before)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      for (int i = 0; i < BATCHES; i++) {
        log.append(batch(1, 300, i), 0, AppendOrigin.CLIENT);
      }
      log.flush();
      directory.checkpoint();
      Fixture.copy(before, after);
      long last = log.view().segments().active().baseOffset();
      for (long base = losesAll ? 0 : last; base <= last; base++) {
        Files.deleteIfExists(Fixture.logFile(after, base));
      }
    }
    if (leadsFirst) {
      try (LogDirectory directory = Fixture.open(after)) {
        PartitionLog log = Fixture.openLog(directory, CONFIG);
        log.damage().accept();
        log.beginLeading(0, false);
      }
    }
    // The second start no longer sees the damage.
    for (int start = 1; start <= 2; start++) {
      try (LogDirectory directory = Fixture.open(after)) {
        PartitionLog log = Fixture.openLog(directory, CONFIG);
        log.damage().accept();
        log.reserveOffsets(BATCHES, skipped);
        log.beginLeading(start, false);
        if (start == 2) {
          log.append(batch(1, 300, 0), start, AppendOrigin.CLIENT);
          assertThat(log.logEndOffset()).isEqualTo(skipped + LogRecovery.MAX_SINCE_CHECKPOINT + 1);
        }
      }
    }
  }
}
