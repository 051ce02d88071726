package io.millrace.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.group.OffsetsFile;
import io.millrace.ops.record.JsonRecords;
import io.millrace.ops.text.SettingUnits;
import io.millrace.protocol.TopicPartition;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The usual ways to write times, amounts and offsets.
final class SpellingsTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "1766000000",
        "1766000000.0",
        "1766000000000",
        "1766000000000000",
        "1766000000000000000",
        "'1766000000000'",
        "'2025-12-17T19:33:20Z'",
        "'2025-12-17t19:33:20z'",
        "'2025-12-17 19:33:20 UTC'",
        "'2025-12-17T20:33:20+0100'",
        "'2025-12-17 20:33:20,000 +01'",
        "'2025-12-17T20:33:20+01:00[Europe/Berlin]'",
        "'Wed, 17 Dec 2025 19:33:20 GMT'"
      })
  void timesOfJsonLines(String time) throws IOException {
    assertThat(
            JsonRecords.parse(
                    "{\"value\":1,\"time\":" + time.replace('\'', '"') + "}", ZoneOffset.UTC)
                .record()
                .time())
        .isEqualTo(Instant.parse("2025-12-17T19:33:20Z"));
  }

  @ParameterizedTest
  @CsvSource({
    "retention.ms, 7d, 604800000",
    "retention.ms, 1.5h, 5400000",
    "retention.ms, -1, -1",
    "retention.ms, 1GB, 1GB",
    "retention.ms, 1M, 1M",
    "retention.bytes, 1M, 1048576",
    "log.retention.hours, 2w, 336",
    "log.retention.hours, 90m, 90m",
    "retention.bytes, 1GB, 1073741824",
    "segment.bytes, 512 MiB, 536870912",
    "max.message.bytes, 2m, 2097152",
    "retention.bytes, 7d, 7d",
    "broker.rack, 1b, 1b"
  })
  void unitsOfSettings(String name, String typed, String sent) {
    assertThat(SettingUnits.plain(name, typed)).isEqualTo(sent);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a.b\t1\t20",
        " a.b 1 20 # note",
        "# note\n\na.b,1,20",
        "\"a.b\",\"1\",\"20\"",
        "topic;partition;offset\r\na.b;1;20\r\n",
        "\"x,y\",a.b,1,20\nother,a.b,1,99"
      })
  void filesOfOffsets(String text) {
    assertThat(OffsetsFile.parse("f", text, "x,y"))
        .isEqualTo(Map.of(new TopicPartition("a.b", 1), 20L));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a,1", "a 1 x", "a,99999999999,1"})
  void whatIsNoOffsetIsRefused(String line) {
    assertThatThrownBy(() -> OffsetsFile.parse("f", "#\n" + line, "g"))
        .hasMessageStartingWith("line 2 of f");
  }
}
