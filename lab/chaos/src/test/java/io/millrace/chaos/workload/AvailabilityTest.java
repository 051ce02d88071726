package io.millrace.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AvailabilityTest {
  private static final long SECOND_NS = 1_000_000_000L;

  private final Availability availability = new Availability(2);

  @Test
  void aGapCountsWhereAPartOfItIs() {
    availability.acknowledged(0, SECOND_NS);
    availability.acknowledged(0, 3 * SECOND_NS);
    availability.acknowledged(0, 4 * SECOND_NS);
    assertThat(availability.longestNs(0, 2 * SECOND_NS, 10 * SECOND_NS)).isEqualTo(2 * SECOND_NS);
    assertThat(availability.longestNs(0, 3 * SECOND_NS, 10 * SECOND_NS)).isEqualTo(SECOND_NS);
    assertThat(availability.lastNs(0)).isEqualTo(4 * SECOND_NS);
  }

  @Test
  void thePaceOfTheProducersIsNoGap() {
    availability.acknowledged(0, SECOND_NS);
    availability.acknowledged(0, SECOND_NS + Availability.NOTED_NS);
    assertThat(availability.longestNs(0, 0, 2 * SECOND_NS)).isEqualTo(Availability.NOTED_NS);
    assertThat(availability.longestNs(1, 0, 2 * SECOND_NS)).isEqualTo(Availability.NOTED_NS);
  }
}
