package io.millrace.observe.history;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class SeriesTest {
  private static final long START = 6_000L * Series.COARSE_STEPS;

  private final Series series = new Series();

  @Test
  void skippedStepsAreGaps() {
    series.add(START, 1);
    series.add(START + 2, 3);
    assertThat(series.values(false, START + 3, 5))
        .containsExactly(Double.NaN, 1.0, Double.NaN, 3.0, Double.NaN);
  }

  @Test
  void theDayKeepsMeansOfWhatTheHourHasDropped() {
    series.add(START, 1);
    series.add(START + 1, 3);
    series.add(START + Series.FINE_SLOTS + 1, 7);
    assertThat(series.values(false, START + 1, 2)).containsExactly(Double.NaN, Double.NaN);
    assertThat(series.values(true, START / Series.COARSE_STEPS + 1, 2))
        .containsExactly(2.0, Double.NaN);
  }

  @Test
  void aClockThatJumpsBackShowsNoValueAtAnotherTime() {
    series.add(START, 1);
    long earlier = START - Series.FINE_SLOTS + 1;
    series.add(earlier, 2);
    assertThat(series.values(false, earlier, 2)).containsExactly(Double.NaN, 2.0);
  }
}
