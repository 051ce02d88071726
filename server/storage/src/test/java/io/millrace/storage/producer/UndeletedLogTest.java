package io.millrace.storage.producer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.record.Compression;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.protocol.record.RecordHeader;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.Fixture;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.log.AppendResult;
import io.millrace.storage.log.PartitionLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A producer has written the sequence numbers 0 to 9, of which the log remembers 5 to 9. Then the
/// topic was deleted, and has come back. The timestamps fall, as they may in a replay.
@ParameterizedClass(name = "LogAppendTime {0}, another name in between {1}")
@CsvSource({"false, false", "false, true", "true, false", "true, true"})
final class UndeletedLogTest {
  private static final int RETURN_EPOCH = 2;

  @Parameter(0)
  boolean isLogAppendTime;

  @Parameter(1)
  boolean wasRenamed;

  @TempDir Path path;
  private LogDirectory directory;
  private PartitionLog log;

  @BeforeEach
  void writeAndUndelete() throws IOException {
    open();
    for (int sequence = 0; sequence < 10; sequence++) {
      var _ = log.append(batch(sequence, "old"), 0, AppendOrigin.CLIENT);
    }
    if (wasRenamed) {
      log.beginLeading(1, false);
      log.noteRenamed(1, _ -> false);
      var _ = log.append(batch(0, "other name"), 1, AppendOrigin.CLIENT);
    }
    directory.close();
    open();
    log.beginLeading(RETURN_EPOCH, false);
    log.noteUndeleted(RETURN_EPOCH, 0);
    if (wasRenamed) {
      log.noteRenamed(RETURN_EPOCH, epoch -> epoch == 0);
    }
  }

  private void open() throws IOException {
    directory = Fixture.open(path);
    log =
        Fixture.openLog(
            directory, ConfigBuilder.from(Fixture.CONFIG).logAppendTime(isLogAppendTime).build());
  }

  @AfterEach
  void close() throws IOException {
    directory.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 9})
  void afterANamesakeARetryIsKnownByItsContent(int first) throws IOException {
    log.noteUndeleted(RETURN_EPOCH, RETURN_EPOCH);
    assertRetries(first, sequence -> batch(sequence, "old"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4, 5, 9})
  void withoutANamesakeARetryMayBeEncodedDifferently(int first) throws IOException {
    assertRetries(first, sequence -> encodedAnew(sequence, "old"));
  }

  @Test
  void afterANamesakeARetryMayHaveAnotherCompressionButNoOtherTimestamp() throws IOException {
    log.noteUndeleted(RETURN_EPOCH, RETURN_EPOCH);
    assertThat(send(() -> compressed(9, "old", 991)).duplicate()).isTrue();
    assertThat(send(() -> compressed(9, "old", 992)).duplicate()).isFalse();
  }

  /// Otherwise a request for two partitions could fail for each of them in turn, for ever.
  @Test
  void aRetryIsHeldBackOnlyOnce() throws IOException {
    assertThat(send(() -> encodedAnew(9, "old")).duplicate()).isTrue();
    assertThat(log.append(encodedAnew(9, "old"), RETURN_EPOCH, AppendOrigin.CLIENT).duplicate())
        .isTrue();
  }

  /// The producer has given up its last batch, and reuses the sequence number.
  @ParameterizedTest
  @ValueSource(strings = {"key", "value", "header", "count"})
  void withoutANamesakeOtherRecordsAreStored(String difference) throws IOException {
    long end = log.logEndOffset();
    assertThat(send(() -> differingIn(difference)).baseOffset()).isEqualTo(end);
  }

  private static ByteBuffer differingIn(String difference) {
    ByteBuffer old = StandardCharsets.UTF_8.encode("old");
    ByteBuffer other = StandardCharsets.UTF_8.encode("new");
    RecordBatchBuilder builder = new RecordBatchBuilder().producer(9, (short) 0, 9);
    for (int i = difference.equals("count") ? 2 : 1; i > 0; i--) {
      builder.append(
          991,
          difference.equals("key") ? other : null,
          difference.equals("value") ? other : old.duplicate(),
          difference.equals("header") ? List.of(new RecordHeader("h", other)) : List.of());
    }
    return builder.build();
  }

  @Test
  void anEqualBatchZeroDoesNotHideTheOtherOnesOfARestart() throws IOException {
    var _ = send(() -> ofProducer(8, 0, "header"));
    var _ = send(() -> ofProducer(8, 1, "old"));
    log.beginLeading(RETURN_EPOCH + 1, false);
    log.noteUndeleted(RETURN_EPOCH + 1, 0);
    long end = log.logEndOffset();
    var _ = send(RETURN_EPOCH + 1, () -> ofProducer(8, 0, "header"));

    assertThat(send(RETURN_EPOCH + 1, () -> ofProducer(8, 1, "new")).baseOffset()).isEqualTo(end);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5})
  void withoutANamesakeNoBatchIsDroppedThatOvertakesBatchZero(int early) throws IOException {
    long end = log.logEndOffset();
    assertThatThrownBy(() -> log.append(batch(early, "new"), RETURN_EPOCH, AppendOrigin.CLIENT))
        .hasMessageContaining("a retry will be accepted");
    for (int sequence = 0; sequence <= early; sequence++) {
      assertThat(send(sequence, "new").baseOffset()).isEqualTo(end + sequence);
    }
  }

  /// No transaction was verified, so the log refuses batch 0.
  @Test
  void noBatchIsDroppedBehindABatchZeroThatWasRefused() throws IOException {
    ByteBuffer refused = Fixture.inTransaction(9, 0, 0, 1);
    assertThatThrownBy(() -> log.append(refused, RETURN_EPOCH, AppendOrigin.CLIENT))
        .hasMessageContaining("none was verified");

    assertThat(send(5, "new").duplicate()).isFalse();
  }

  private void assertRetries(int first, IntFunction<ByteBuffer> retries) throws IOException {
    long end = log.logEndOffset();
    for (int sequence = first; sequence < 10; sequence++) {
      int each = sequence;
      assertThat(send(() -> retries.apply(each)).duplicate()).as("sequence " + sequence).isTrue();
    }
    assertThat(send(10, "new").baseOffset()).isEqualTo(end);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 4, 5, 9})
  void afterANamesakeOtherRecordsWithTheSameTimestampsAreStored(int first) throws IOException {
    log.noteUndeleted(RETURN_EPOCH, RETURN_EPOCH);
    long end = log.logEndOffset();
    for (int sequence = first; sequence < 12; sequence++) {
      assertThat(send(sequence, "new").baseOffset()).isEqualTo(end + sequence - first);
    }
    assertThat(log.logEndOffset()).isEqualTo(end + 12 - first);
  }

  private AppendResult send(int sequence, String value) throws IOException {
    return send(() -> batch(sequence, value));
  }

  private AppendResult send(Supplier<ByteBuffer> batch) throws IOException {
    return send(RETURN_EPOCH, batch);
  }

  /// Retries once if the batch is held back, as clients do.
  private AppendResult send(int leaderEpoch, Supplier<ByteBuffer> batch) throws IOException {
    try {
      return log.append(batch.get(), leaderEpoch, AppendOrigin.CLIENT);
    } catch (InvalidBatchException e) {
      assertThat(e.errorCode()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
      return log.append(batch.get(), leaderEpoch, AppendOrigin.CLIENT);
    }
  }

  private static ByteBuffer batch(int sequence, String value) {
    return ofProducer(9, sequence, value);
  }

  private static ByteBuffer ofProducer(long producerId, int sequence, String value) {
    return new RecordBatchBuilder()
        .producer(producerId, (short) 0, sequence)
        .append(1000 - sequence, null, value.getBytes(StandardCharsets.UTF_8))
        .build();
  }

  private static ByteBuffer encodedAnew(int sequence, String value) {
    return compressed(sequence, value, 2000);
  }

  private static ByteBuffer compressed(int sequence, String value, long timestamp) {
    return new RecordBatchBuilder()
        .producer(9, (short) 0, sequence)
        .compression(Compression.GZIP)
        .append(timestamp, null, value.getBytes(StandardCharsets.UTF_8))
        .build();
  }
}
