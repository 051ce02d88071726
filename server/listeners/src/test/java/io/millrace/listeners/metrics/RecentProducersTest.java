package io.millrace.listeners.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class RecentProducersTest {
  private final RecentProducers producers = new RecentProducers();

  private void note(int client, long nowMs) {
    producers.note(new RecentProducers.Sender("ann", "client-" + client, "host"), 2, nowMs);
  }

  @Test
  void aFullListTakesANewClientOnlyInPlaceOfOneThatHasBeenSilentForAMinute() {
    for (int i = 0; i < RecentProducers.MAX_LISTED; i++) {
      note(i, i);
    }
    note(0, 59_000);
    note(99, 59_000);
    assertThat(producers.hasMore(59_000)).isTrue();
    assertThat(producers.all().getFirst().records()).isEqualTo(4);

    note(99, 60_001);

    assertThat(producers.all())
        .extracting(entry -> entry.sender().clientId())
        .hasSize(RecentProducers.MAX_LISTED)
        .contains("client-0", "client-99")
        .doesNotContain("client-1");
    assertThat(producers.hasMore(119_000)).isFalse();
  }
}
