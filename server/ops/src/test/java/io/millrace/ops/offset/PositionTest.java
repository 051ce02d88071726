package io.millrace.ops.offset;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PositionTest {
  private static final Instant NOW = Instant.parse("2026-12-24T18:00:00Z");
  private static final ZoneId ZONE = ZoneId.of("Europe/Berlin");

  @ParameterizedTest
  @CsvSource({
    "2026-12-18, 2026-12-17T23:00:00Z",
    "2026-12-18T02:00, 2026-12-18T01:00:00Z",
    "2026-12-18 02:00:01, 2026-12-18T01:00:01Z",
    "2026-12-18T02:00:00.5Z, 2026-12-18T02:00:00.5Z",
    "2026-12-18T02:00Z, 2026-12-18T02:00:00Z",
    "2026-12-18 02:00:00.123Z, 2026-12-18T02:00:00.123Z",
    "2026-12-18T02:00+05:30, 2026-12-17T20:30:00Z",
    "-90m, 2026-12-24T16:30:00Z",
    "1766000000000, 2025-12-17T19:33:20Z",
  })
  void timesAreReadAsPeopleWriteThem(String text, Instant time) {
    assertThat(Position.parse(text, NOW, ZONE)).isEqualTo(new Position.Since(time));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "tomorrow", "2026-13-01", "-1x", "+5", "18:00"})
  void whatIsNoPlaceIsRefused(String text) {
    assertThatIllegalArgumentException().isThrownBy(() -> Position.parse(text, NOW, ZONE));
  }

  @Test
  void refusesEpochSecondsThatNoPartitionReaches() {
    Position.At seconds = new Position.At(1_766_750_401);
    assertThatThrownBy(() -> seconds.refuseIfMistakenTime(List.of(0L, 40L)))
        .hasMessageContaining("for a time, write 2025-12-26T12:00:01Z");
    seconds.refuseIfMistakenTime(List.of(40L, 1_766_750_401L));
    new Position.At(2_000_000_000).refuseIfMistakenTime(List.of(40L));
    new Position.At(Integer.MAX_VALUE).refuseIfMistakenTime(List.of(40L));
  }
}
