package io.millrace.listeners.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulator.Simulation;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MeterTest {
  private final Simulation simulation = new Simulation(1);
  private final Meter meter =
      new Meter(simulation.host("broker").clock(), 100, Duration.ofSeconds(1));

  @AfterEach
  void close() {
    simulation.close();
  }

  @Test
  void onlyTheBurstIsSavedUp() {
    simulation.runFor(Duration.ofSeconds(100));
    meter.take(100);
    assertThat(meter.debt()).isZero();
    meter.take(100);
    assertThat(meter.debt()).isEqualTo(Duration.ofSeconds(1));
  }

  @Test
  void debtIsNotForgiven() {
    meter.take(100_100);
    simulation.runFor(Duration.ofSeconds(400));
    assertThat(meter.debt()).isEqualTo(Duration.ofMinutes(10));
    meter.take(Double.MAX_VALUE);
    meter.take(Double.MAX_VALUE);
    assertThat(meter.debt()).isGreaterThan(Duration.ofDays(365));
  }

  @Test
  void whatIsRefusedOrGivenBackDoesNotCount() {
    assertThat(meter.tryTake(600, Duration.ZERO)).hasValue(Duration.ZERO);
    assertThat(meter.tryTake(100, Duration.ofSeconds(4))).isEmpty();
    assertThat(meter.tryTake(100, Duration.ofSeconds(5))).hasValue(Duration.ofSeconds(5));
    meter.take(-10_000);
    assertThat(meter.isFull()).isTrue();
    meter.take(200);
    assertThat(meter.debt()).isEqualTo(Duration.ofSeconds(1));
  }
}
