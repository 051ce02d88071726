package io.millrace.observe.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ActivityTest {
  private static final History.Key BYTES = new History.Key(History.Kind.TOPIC, "t", -1, "bytes-in");

  private Activity activity = Activity.NONE;

  private Activity.Group step(long lag, double seconds, long members, Map<String, Long> committed) {
    GroupSamples.Sample sample = new GroupSamples.Sample();
    sample.lag = lag;
    sample.seconds = seconds;
    sample.members = members;
    sample.committed.putAll(committed);
    activity = activity.plus(Map.of(), Map.of("g", sample), 10, Map.of(), false);
    return Objects.requireNonNull(activity.groups().get("g"));
  }

  @ParameterizedTest
  @CsvSource({
    "10 30 20 50 40 60, 45, true",
    "10 30 20 50 40 60, 5, false",
    "10 30 20 50 40 60, -1, false",
    "10 20 30 40 50 60, -1, true",
    "10 20 30 40 50, 45, false",
    "50 50 50 50 50 50, 9000, false",
    "10 20 30 40 50 60 5, 45, false"
  })
  void aLagGrowsIfItHasRisenForAMinuteAndIsNotFresh(
      String lags, double seconds, boolean isGrowing) {
    List<Activity.Group> steps =
        Stream.of(lags.split(" ", -1))
            .map(lag -> step(Long.parseLong(lag), seconds, 1, Map.of()))
            .toList();
    assertThat(steps.getLast().isGrowing()).isEqualTo(isGrowing);
  }

  @Test
  void aNewTopicAndAResetToTheStartAreNoConsumption() {
    var _ = step(0, 0, 1, Map.of("a", 1000L, "b", 1000L));
    assertThat(step(0, 0, 1, Map.of("a", 1200L, "b", 0L, "c", 5000L)).consumed().mean())
        .isEqualTo(20);
  }

  @Test
  void aGroupThatCommitsWithoutMembersIsAttended() {
    assertThat(step(9, 0, 0, Map.of("a", 1L)).isUnattended()).isFalse();
    for (int i = 0; i < Minute.STEPS; i++) {
      assertThat(step(9, 0, 0, Map.of("a", 2L)).isUnattended()).isFalse();
    }
    assertThat(step(9, 0, 0, Map.of("a", 2L)).isUnattended()).isTrue();
    assertThat(step(9, 0, 1, Map.of("a", 2L)).isUnattended()).isFalse();
    assertThat(step(0, 0, 0, Map.of("a", 2L)).isUnattended()).isFalse();
  }

  @Test
  void aRateIsTheMeanOfAMinuteAndAnIdleTopicIsForgotten() {
    activity = activity.plus(Map.of(BYTES, 600.0), Map.of(), 10, Map.of(), false);
    for (int i = 1; i < Minute.STEPS; i++) {
      activity = activity.plus(Map.of(BYTES, 0.0), Map.of(), 10, Map.of(), false);
    }
    assertThat(activity.rate("t", "bytes-in")).isEqualTo(100);
    activity = activity.plus(Map.of(BYTES, 0.0), Map.of(), 10, Map.of(), false);
    assertThat(activity.rates()).isEmpty();
    assertThat(
            activity
                .plus(Map.of(BYTES, 600.0), Map.of(), 10, Map.of(), false)
                .rate("t", "bytes-in"))
        .isEqualTo(100);
  }
}
