package io.millrace.ops.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class JsonRecordsTest {
  @Test
  void aValueMayBeAsLongAsARecord() throws Exception {
    int length = 21_000_000;
    assertThat(
            JsonRecords.parse("{\"value\":\"" + "x".repeat(length) + "\"}", ZoneOffset.UTC)
                .record()
                .value())
        .hasSize(length);
  }

  @Test
  void whatIsNullIsLeftToTheClient() throws Exception {
    var record =
        JsonRecords.parse(
                "{\"value\":null,\"partition\":null,\"ts\":null,\"key\":null}", ZoneOffset.UTC)
            .record();
    assertThat(record.partition()).isNull();
    assertThat(record.time()).isNull();
    assertThat(record.key()).isNull();
    assertThat(record.value()).isNull();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"value\":1,\"partition\":\"first\"}",
        "{\"value\":1,\"partition\":{}}",
        "{\"value\":1,\"ts\":17660.5}",
        "{\"value\":1,\"ts\":true}"
      })
  void whatCannotBeMeantIsRefused(String line) {
    assertThatExceptionOfType(IOException.class)
        .isThrownBy(() -> JsonRecords.parse(line, ZoneOffset.UTC).record())
        .withMessageContaining("' is not a ");
  }
}
