package io.millrace.protocol.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.protocol.QueueHeaders;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class QueueHeadersTest {
  private static final long NOW_MS = 1_800_000_000_000L;

  private static ByteBuffer utf8(String text) {
    return StandardCharsets.UTF_8.encode(text);
  }

  @ParameterizedTest
  @CsvSource({
    "1800000000000, 1800000000000",
    "2027-01-15T08:00:00Z, 1800000000000",
    "2027-01-15T09:00+01:00, 1800000000000",
    "2027-01-15T08:00:00.0001Z, 1800000000001",
    "2027-01-15T10:00:00+0200, 1800000000000",
    "2027-01-15T13:30:00+05:30, 1800000000000",
    "2027-02-30T08:00:00Z, -2",
    "2027-01-15T08:00:00, -2",
    "1800000000, -2",
    "1800000000000000, -2",
    "99999999999999999999, -2",
    "-1800000000000, -2",
    "' 1800000000000', -2",
    "+999999999-12-31T23:59:59Z, -2",
    "'', -2"
  })
  void aTimeIsMillisecondsOrIso8601(String text, long expected) {
    assertThat(QueueHeaders.parseTime(utf8(text))).isEqualTo(expected);
  }

  /// Compressed records pass through a window, whose edge may cut any field.
  @ParameterizedTest
  @EnumSource(Compression.class)
  void theScannerFindsKeysAndHeadersOfAnySize(Compression compression) {
    SplittableRandom random = new SplittableRandom(1);
    RecordBatchBuilder builder = new RecordBatchBuilder().compression(compression);
    List<String> keys = new ArrayList<>();
    for (int i = 0; i < 3_000; i++) {
      keys.add("k".repeat(i % 1_000 == 0 ? 100_000 : random.nextInt(30)));
      builder.append(
          0,
          utf8(keys.getLast()),
          null,
          List.of(
              new RecordHeader(QueueHeaders.DELIVER_AT, null),
              new RecordHeader(QueueHeaders.ONLY_GROUP, utf8("g" + i)),
              new RecordHeader(QueueHeaders.DELIVER_AT, utf8(Long.toString(NOW_MS + i))),
              new RecordHeader("millrace.deliver.AT", utf8("other"))));
    }
    try (RecordScanner scanner =
        BatchValidator.single(builder.build()).scan(DecompressionLimit.UNLIMITED)) {
      scanner.hashKeys();
      for (int i = 0; i < keys.size(); i++) {
        assertThat(scanner.next()).isTrue();
        assertThat(List.of(scanner.keyHash(), scanner.onlyGroupHash(), scanner.deliverAtMs()))
            .containsExactly(
                RecordScanner.hashOf(keys.get(i)), RecordScanner.hashOf("g" + i), NOW_MS + i);
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"NONE", "GZIP"})
  void onlyRecordsThatCannotBeDeliveredAreNamed(Compression compression) {
    RecordBatchBuilder builder = new RecordBatchBuilder().compression(compression);
    for (Object time : List.of(NOW_MS - 5_000, NOW_MS + 899, NOW_MS + 900, "soon")) {
      builder.append(
          NOW_MS - 100,
          null,
          null,
          List.of(new RecordHeader(QueueHeaders.DELIVER_AT, utf8(time.toString()))));
    }
    var rules =
        new BatchValidator.Rules(
            1 << 20,
            TimestampType.CREATE_TIME,
            1_000,
            1_000,
            false,
            DecompressionLimit.UNLIMITED,
            null,
            1_000);
    assertThatThrownBy(
            () -> BatchValidator.validate(BatchValidator.single(builder.build()), rules, NOW_MS))
        .isInstanceOfSatisfying(
            InvalidBatchException.class,
            e ->
                assertThat(e.badRecords())
                    .extracting(InvalidBatchException.BadRecord::index)
                    .containsExactly(2, 3));
  }

  @ParameterizedTest
  @EnumSource(Compression.class)
  void anExcerptKeepsOffsetsAndIsSmaller(Compression compression) {
    SplittableRandom random = new SplittableRandom(1);
    RecordBatchBuilder builder = new RecordBatchBuilder().compression(compression).baseOffset(100);
    for (int i = 0; i < 100; i++) {
      builder.append(NOW_MS + i, utf8("key " + i), utf8(Long.toString(random.nextLong())));
    }
    BatchCursor whole = BatchValidator.single(builder.build());
    BatchCursor excerpt =
        BatchValidator.single(BatchFilter.excerpt(whole, record -> record.offset() % 10 == 3, 115));
    BatchValidator.validateIntegrity(excerpt);
    List<String> records = new ArrayList<>();
    try (RecordCursor record = excerpt.records(DecompressionLimit.UNLIMITED)) {
      while (record.next()) {
        records.add(
            record.offset()
                + " "
                + (record.timestamp() - NOW_MS)
                + " "
                + StandardCharsets.UTF_8.decode(Objects.requireNonNull(record.key())));
      }
    }
    assertThat(records).containsExactly("103 3 key 3", "113 13 key 13");
    assertThat(BatchFilter.excerpt(whole, _ -> true, 199)).isEqualTo(whole.slice());
  }
}
